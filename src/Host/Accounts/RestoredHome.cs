using System.Text;
using QuilActors.Actors;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Accounts;

/// <summary>The home of one member that a restore is creating. A locked marker in its data folder becomes the genesis
/// in the last step. Until then no node can start there, and the next restore discards what it finds.</summary>
sealed class RestoredHome : IAsyncDisposable
{
    const string MarkerFile = "genesis.restoring";

    readonly DevnetLayout _layout;
    readonly FileStream _marker;
    SqliteStore? _store;

    public RestoredHome(string home)
    {
        RequireUnused(home);
        _layout = HomeKeys.Widest(home);
        OwnerOnly.MakeFolder(home);
        OwnerOnly.MakeFolder(_layout.Nodes[0].Folder);
        DataFolder.Make(DataOf(_layout));
        _marker = File.Open(MarkerOf(_layout), FileMode.Create, FileAccess.Write, FileShare.None);
        SecretFile.SyncName(MarkerOf(_layout));
        File.Delete(Path.Combine(home, ServerSettings.RestoredName));
    }

    /// <exception cref="SetupException">The folder has files of a network's members.</exception>
    public static void RequireUnused(string home)
    {
        var layout = HomeKeys.Widest(home);
        string[] paths = File.Exists(MarkerOf(layout)) ? [layout.GenesisFile] :
        [
            layout.GenesisFile, layout.KeysFolder, .. layout.Nodes.Select(static node => node.Folder),
            .. ((string[])["devnet.json", "roster.json", GenesisSetup.RecoveryFile, RequiredKeys.FingerprintFile])
                .Select(name => Path.Combine(home, name)),
        ];
        if ((File.Exists(home) ? home : Array.Find(paths, HasFiles)) is { } used)
        {
            throw new SetupException($"{used} exists, and a restore never overwrites a network's files",
                "name a new folder with --home", SetupFault.Conflict);
        }
    }

    /// <summary>Opens an empty journal, discarding any earlier one.</summary>
    public async Task<IJournal> NewJournalAsync(NodeIdentity member)
    {
        await DeleteJournalAsync();
        _store = SqliteStore.Open(Path.Combine(DataOf(_layout), DataFolder.JournalFile));
        await StorageEncryption.BeginAsync(_store.Database, member.Seed);
        return _store.Journal;
    }

    /// <summary>Opens an empty blob store, discarding any earlier one. Dispose it before the last step.</summary>
    public BlobFolder NewBlobs()
    {
        if (new DirectoryInfo(DataFolder.BlobsOf(DataOf(_layout))) is { Exists: true } earlier)
            earlier.Delete(recursive: true);
        var blobs = DataFolder.OpenBlobs(DataOf(_layout));
        blobs.UseSegments();
        return blobs;
    }

    public async Task CompleteAsync(Genesis genesis, NodeIdentity member, KeyRing keys, RecoveryHeader header)
    {
        await CloseJournalAsync();
        SecretFile.WriteKey(_layout.Nodes[0].KeyFile, member.Seed.Span);
        SecretFile.WriteKey(_layout.ClusterKeyFile, keys.KeyOf(0).Span);
        SecretFile.WriteKeyFile(_layout.AccessKeyFile, header.RootAccessKey.Span);
        StorageEncryption.SetDefault(_layout.Home, isOn: true);
        // The root key of a recovery point from before a theft is replaced at the first start.
        if (keys.Epoch > 0)
            NodeCredentials.WriteEpoch(Path.Combine(_layout.KeysFolder, NodeCredentials.EpochFile), header.KeyEpoch);
        WriteGenesis(genesis);
    }

    /// <summary>Removes the files of an incomplete restore.</summary>
    public async ValueTask DisposeAsync()
    {
        await using var marker = _marker;
        if (File.Exists(_layout.GenesisFile))
            return;
        await DeleteJournalAsync();
        // Keys without the marker would look like an existing network.
        if (!HasFiles(_layout.KeysFolder))
            Directory.Delete(_layout.Nodes[0].Folder, recursive: true);
    }

    static string DataOf(DevnetLayout layout) => Path.Combine(layout.Nodes[0].Folder, "data");

    static string MarkerOf(DevnetLayout layout) => Path.Combine(DataOf(layout), MarkerFile);

    static bool HasFiles(string path) => File.Exists(path)
        || (Directory.Exists(path) && Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories).Any());

    void WriteGenesis(Genesis genesis)
    {
        _marker.Write(Encoding.UTF8.GetBytes(GenesisFile.ToJson(genesis)));
        _marker.Flush(flushToDisk: true);
        File.Move(MarkerOf(_layout), _layout.GenesisFile);
        SecretFile.SyncName(_layout.GenesisFile);
    }

    async Task CloseJournalAsync()
    {
        if (_store is not null)
            await _store.DisposeAsync();
        _store = null;
    }

    async Task DeleteJournalAsync()
    {
        await CloseJournalAsync();
        foreach (var file in Directory.GetFiles(DataOf(_layout), DataFolder.JournalFile + "*"))
            File.Delete(file);
    }
}
