using System.Collections.Concurrent;
using QuilActors.Client.Private;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Private;

/// <summary>Devices around a <see cref="MemoryRelay"/>, with seeded keys, a clock that tests advance, and no pauses.
/// </summary>
sealed class PrivateWorld : IAsyncDisposable
{
    public static readonly Uri Url = new("https://relay.test/notes");

    /// <summary>Syncing files would take most of the time on a disk.</summary>
    readonly string _root = Path.Combine(
        Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath(), $"quil-private-{Guid.NewGuid():N}");
    readonly ConcurrentBag<PrivateClient> _clients = [];
    readonly SeededBytes _bytes;

    public PrivateWorld(int seed)
    {
        (_bytes, Random) = (new(seed), new(~seed));
        Relay = new(Clock);
    }

    public SteppedClock Clock { get; } = new();

    public MemoryRelay Relay { get; }

    public Random Random { get; }

    /// <summary>The errors of the devices' clocks, by name.</summary>
    public ConcurrentDictionary<string, TimeSpan> Skews { get; } = [];

    public ConcurrentQueue<string> Notices { get; } = [];

    public static async Task<PrivateException> FailsAsync(PrivateError error, Func<Task> call)
    {
        var failure = await Assert.ThrowsAsync<PrivateException>(call);
        Assert.True(failure.Error == error, $"expected {error}, but got {failure.Error}: {failure.Message}");
        return failure;
    }

    public static async Task<List<string?>> TextsAsync(PrivateChat chat)
        => await chat.ReadAsync().Select(message => message.Text).ToListAsync();

    public string FolderOf(string name) => Path.Combine(_root, name);

    public PrivateOptions OptionsOf(string name) => new()
    {
        DeviceName = name,
        UserName = name,
        OnNotice = Notices.Enqueue,
        Timeout = Hang.Limit,
        Time = new SkewedClock(this, name),
        Entropy = count =>
        {
            lock (_bytes)
                return _bytes.Next(count);
        },
        Pause = async (_, cancel) =>
        {
            await Task.Yield();
            cancel.ThrowIfCancellationRequested();
        },
        Handler = Relay,
    };

    /// <summary>Opens a folder, or sets it up. Each call is like another process.</summary>
    public async Task<PrivateClient> UserAsync(string name)
        => Own(await PrivateClient.OpenAsync(FolderOf(name), Url, OptionsOf(name)));

    public async Task<PrivateClient> DeviceAsync(PrivateClient user, string name)
        => Own(await PrivateClient.LinkAsync(FolderOf(name), await user.AddDeviceAsync(name), OptionsOf(name)));

    public async Task<PrivateClient> RecoverAsync(byte[] key, string name)
        => Own(await PrivateClient.RecoverAsync(FolderOf(name), Url, key, OptionsOf(name)));

    /// <summary>Invites a user, who joins.</summary>
    public async Task<PrivateChat> GuestAsync(PrivateChat chat, string name, bool isAdmin = false)
        => (PrivateChat)await (await UserAsync(name)).JoinAsync(await chat.InviteAsync(name, isAdmin));

    /// <summary>Opens a chat as a new process would.</summary>
    public async Task<PrivateChat> ChatAsync(string device, string name = "club")
        => await (await UserAsync(device)).GetChatAsync(name);

    public void Copy(string device, string copy)
    {
        foreach (var file in Directory.GetFiles(FolderOf(device), "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(FolderOf(copy), Path.GetRelativePath(FolderOf(device), file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients)
            await client.DisposeAsync();
        Relay.Dispose();
        if (Directory.Exists(_root))
            Directory.Delete(_root, recursive: true);
    }

    PrivateClient Own(PrivateClient client)
    {
        _clients.Add(client);
        return client;
    }

    sealed class SkewedClock(PrivateWorld world, string name) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => world.Clock.GetUtcNow() + world.Skews.GetValueOrDefault(name);
    }

    internal sealed class SteppedClock : TimeProvider
    {
        DateTimeOffset _now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => _now;

        public void Advance(TimeSpan span) => _now += span;
    }
}
