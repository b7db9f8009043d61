using System.Net;
using System.Net.Sockets;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Spaces;

/// <summary>Limits what each client of a node's relays may ask. A client is an IPv4 address or an IPv6 /48, which
/// anybody can get for free. The rest of a shared limit goes only to clients that have little of it, so a few cannot
/// take it all. Times are monotonic. Not thread-safe.</summary>
sealed class AddressLimits
{
    public const int OpenPerClientMax = 256, OpenMax = 4096, ClientsMax = 65_536;

    /// <summary>What a client may have open once half of <see cref="OpenMax"/> is taken.</summary>
    public const int OpenWhenCrowdedMax = 16;

    /// <summary>A space is crowded with this many waiting reads, or other requests.</summary>
    public const int WaitingCrowd = 128, OtherCrowd = 64;

    /// <summary>What a client may have open in a crowded space.</summary>
    public const int InCrowdMax = 4;

    /// <summary>The bodies of open requests and of their responses.</summary>
    public const long HeldPerClientMax = 16 << 20, HeldMax = 256 << 20;

    /// <summary>Bodies up to this size pass even while slow clients hold all other memory.</summary>
    public const int SmallBytes = 16 << 10;

    public const int RequestsPerSecond = 200, RequestBurst = 2_000;
    public const long UploadPerSecond = 256 << 10, UploadBurst = 512 << 20;
    public const long DownloadPerSecond = 8 << 20, DownloadBurst = 1 << 30;

    /// <summary>Even the smallest change rewrites the head of its space.</summary>
    public const int UploadBytesMin = SpaceHead.TailBytes;

    const int SiteBytes = 48 / 8;

    static readonly TimeSpan Moment = TimeSpan.FromSeconds(1), Hour = TimeSpan.FromHours(1);

    readonly Dictionary<IPAddress, Client> _clients = [];

    /// <summary>The open requests of each client, and under null those of all.</summary>
    readonly Dictionary<(Target Target, Client? Client), int> _targets = [];

    /// <summary>Shared by the clients that find the table full, and those without an address.</summary>
    readonly Client _others = new();
    TimeSpan _nextCleanup;
    long _held;

    public int Open { get; private set; }

    public int Count => _clients.Count;

    /// <summary>How long a body may take: a line of 30 kbit/s is fast enough.</summary>
    public static TimeSpan TransferMax(int bytes) => Moment * (15 + (bytes / 3_750));

    public Client ClientOf(IPAddress? address, TimeSpan now)
    {
        if (address is null)
            return _others;
        Forget(now);
        var host = NetOf(IpReach.Plain(address));
        if (!_clients.TryGetValue(host, out var client) && _clients.Count < ClientsMax)
            _clients.Add(host, client = new Client());
        return client ?? _others;
    }

    /// <summary>Opens a request, which must end with <see cref="Close"/>.</summary>
    /// <returns>How long the client must wait; null if it may go on.</returns>
    public TimeSpan? TryOpen(Client client, TimeSpan now)
    {
        if (client.Open >= (Open < OpenMax / 2 ? OpenPerClientMax : OpenWhenCrowdedMax) || Open >= OpenMax)
            return Moment;
        if (Take(client.Requests, TicksOf(1, RequestsPerSecond), now) is { } wait)
            return wait;
        client.Open++;
        Open++;
        return null;
    }

    /// <summary>Lets an open request reach its space, which must end with <see cref="Leave"/>. Whoever knows an id
    /// gets this far, including former members.</summary>
    /// <inheritdoc cref="TryOpen" path="/returns"/>
    public TimeSpan? TryEnter(Client client, Target target)
    {
        if (_targets.GetValueOrDefault((target, null)) >= (target.IsWaiting ? WaitingCrowd : OtherCrowd)
            && _targets.GetValueOrDefault((target, client)) >= InCrowdMax)
            return Moment;
        CountRequests(client, target, 1);
        return null;
    }

    public void Leave(Client client, Target target) => CountRequests(client, target, -1);

    /// <summary>Takes the memory and the bandwidth for a body.</summary>
    /// <inheritdoc cref="TryOpen" path="/returns"/>
    public TimeSpan? TryHold(Client client, int bytes, bool isUpload, TimeSpan now)
    {
        var heldMax = client.Held > SmallBytes ? HeldMax / 2 : HeldMax;
        if (client.Held + bytes > HeldPerClientMax || (bytes > SmallBytes && _held + bytes > heldMax))
            return Moment;
        var wait = isUpload
            ? Take(client.Uploads, TicksOf(Math.Max(bytes, UploadBytesMin), UploadPerSecond), now)
            : Take(client.Downloads, TicksOf(bytes, DownloadPerSecond), now);
        if (wait is null)
            (client.Held, _held) = (client.Held + bytes, _held + bytes);
        return wait;
    }

    /// <inheritdoc cref="TryOpen" path="/returns"/>
    public static TimeSpan? TryCreate(Client client, string bucket, int perHour, TimeSpan now)
    {
        (client.Creations ??= []).TryAdd(bucket, TokenBucket.OfTicks(Hour));
        return Take(client.Creations[bucket], Hour.Ticks / perHour, now);
    }

    /// <param name="heldBytes">The sum of the request's bodies.</param>
    public void Close(Client client, long heldBytes)
    {
        (client.Open, client.Held) = (client.Open - 1, client.Held - heldBytes);
        (Open, _held) = (Open - 1, _held - heldBytes);
    }

    static IPAddress NetOf(IPAddress address)
    {
        if (address.AddressFamily != AddressFamily.InterNetworkV6)
            return address;
        var bytes = address.GetAddressBytes();
        bytes.AsSpan(SiteBytes).Clear();
        return new IPAddress(bytes);
    }

    static long TicksOf(long units, long perSecond) => (Moment * units / perSecond).Ticks;

    static TokenBucket BucketOf(long burst, long perSecond) => TokenBucket.OfTicks(new(TicksOf(burst, perSecond)));

    static TimeSpan? Take(TokenBucket bucket, long ticks, TimeSpan now)
        => bucket.TryTake(ticks, now) ? null : bucket.TimeUntil(ticks);

    void CountRequests(Client client, Target target, int more)
    {
        foreach (var whose in (Client?[])[client, null])
        {
            if ((_targets[(target, whose)] = _targets.GetValueOrDefault((target, whose)) + more) == 0)
                _targets.Remove((target, whose));
        }
    }

    /// <summary>Drops the clients that are no different from new ones.</summary>
    void Forget(TimeSpan now)
    {
        if (now < _nextCleanup)
            return;
        _nextCleanup = now + (10 * Moment);
        foreach (var (host, client) in _clients)
        {
            if (client.Open == 0 && client.Requests.IsFull(now) && client.Uploads.IsFull(now)
                && client.Downloads.IsFull(now) && client.Creations?.Values.All(one => one.IsFull(now)) != false)
                _clients.Remove(host);
        }
    }

    /// <param name="Name">The id of a space, or the name of a welcome.</param>
    public readonly record struct Target(string Bucket, string Name, bool IsWaiting);

    public sealed class Client
    {
        internal int Open;
        internal long Held;
        internal readonly TokenBucket Requests = BucketOf(RequestBurst, RequestsPerSecond);
        internal readonly TokenBucket Uploads = BucketOf(UploadBurst, UploadPerSecond);
        internal readonly TokenBucket Downloads = BucketOf(DownloadBurst, DownloadPerSecond);

        /// <summary>By bucket, since each relay has its own rate.</summary>
        internal Dictionary<string, TokenBucket>? Creations;
    }
}
