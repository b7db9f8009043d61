using System.Security.Cryptography;
using QuilActors.Host.Backup;
using QuilActors.Host.Cluster;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Tests.Backup;

/// <summary>A home of two nodes whose stores are opened as a node opens them, without actors or a network.</summary>
public abstract class BackupFixture : IAsyncLifetime
{
    private protected static readonly byte[] Small = Bytes(1, 1_000), Large = Bytes(2, 100_000);

    readonly Stack<Func<ValueTask>> _ends = [];

    private protected string Root { get; } = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public Task InitializeAsync()
    {
        DevnetSetup.Prepare(new DevnetLayout(At("home"), 2, DevnetLayout.DefaultBasePort));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await CloseAsync();
        Directory.Delete(Root, recursive: true);
    }

    private protected string At(string path) => Path.Combine(Root, path);

    private protected string[] Tree(string path)
        => [.. Directory.GetFileSystemEntries(At(path), "*", SearchOption.AllDirectories).Order()];

    private protected List<BackupSource> Sources(params string[] sets)
        => BackupSource.In(At("home"), sets, _ => null);

    private protected Task<BackupManifest> CreateAsync(params string[] sets)
        => new BackupCreation(Sources(sets), _ => { }).RunAsync(At("backup"), default);

    private protected Task<long> RestoreAsync(string home, string? node = null, params string[] sets)
        => new BackupRestore(new(At("backup")), At(home), _ => { }) { Node = node, Sets = sets }.RunAsync(default);

    private protected NodeSettings SettingsOf(string node, params string[] sets)
        => SettingsLoader.Read(SettingsLoader.LoadTree([At($"{node}/node.conf")], sets, _ => null));

    private protected async Task AssertConflictAsync(string home, string? node)
    {
        var before = Tree(home);
        var refused = await Assert.ThrowsAsync<SetupException>(() => RestoreAsync(home, node));
        Assert.Equal(SetupFault.Conflict, refused.Fault);
        Assert.Equal(before, Tree(home));
    }

    private protected async Task<Stores> AssertRestoredAsync(string node, params string[] sets)
    {
        var stores = await OpenAsync(node, sets);
        Assert.True((await StateMarkerFile.OpenAsync(At($"{node}/node.key"), null, stores.Setup.KeySlots)).IsRestored);
        Assert.Equal([1], (await stores.Journal.Replay("stream", 1, 99, 99).SingleAsync()).Message);
        Assert.Equal([1], await stores.Setup.KeySlots.Read("stream") ?? []);
        var snapshot = await stores.Database.Snapshots.Load(
            "stream", Akka.Persistence.SnapshotSelectionCriteria.Latest);
        Assert.Equal([1], snapshot!.Snapshot);
        Assert.Equal(Small, await stores.Blobs.GetAsync(Hash(Small)));
        Assert.Equal(Large, await stores.Blobs.GetAsync(Hash(Large)));
        await stores.WriteAsync(2);
        Assert.Equal(2, await stores.Journal.Highest("stream"));
        return stores;
    }

    private protected async Task<Stores> FillAsync(string node, params string[] sets)
    {
        var stores = await OpenAsync($"home/{node}", sets);
        await stores.WriteAsync(1);
        await stores.Blobs.PutAsync(Hash(Small), Small);
        await stores.Blobs.PutAsync(Hash(Large), Large);
        return stores;
    }

    private protected async Task<Stores> OpenAsync(string node, params string[] sets)
    {
        var settings = SettingsOf(node, sets);
        PendingRestore.CheckDataFolder(settings);
        var blobs = DataFolder.OpenBlobs(settings.Node.Data);
        _ends.Push(() =>
        {
            blobs.Dispose();
            return ValueTask.CompletedTask;
        });
        RequiredKeys.Check(settings.Node);
        var stores = await StoreSetup.OpenAsync(
            settings, NodeKeys.Read(node, settings.Node.KeyFile), _ends.Push, _ => { }, waits: false, default);
        await PendingRestore.CompleteAsync(settings, stores.KeySlots);
        return new Stores(stores, blobs);
    }

    private protected async Task CloseAsync()
    {
        while (_ends.TryPop(out var end))
            await end();
    }

    private protected static byte[] Bytes(int value, int length) => [.. Enumerable.Repeat((byte)value, length)];

    private protected static Bytes32 Hash(byte[] data) => new(SHA256.HashData(data));

    private protected static void Flip(string file, int offset)
    {
        var bytes = File.ReadAllBytes(file);
        bytes[offset % bytes.Length] ^= 1;
        File.WriteAllBytes(file, bytes);
    }

    private protected sealed record Stores(StoreSetup Setup, BlobFolder Blobs)
    {
        public JournalDatabase Database => Setup.Actors.Database!;

        public IJournal Journal => Database.Journal;

        public async Task WriteAsync(byte number)
        {
            await Journal.Write([new("stream", [new(number, 1, [number], 1001, "m", "w", ["tag"])], null, 0)]);
            await Database.Snapshots.Save(new("stream", number, 1, [number], 1001, "m"));
            await Setup.KeySlots.Write("stream", [number]);
        }
    }
}
