using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>What one member grants to hosts. Each limit of a host is well below that of its pool, and that is below the
/// total, so that neither a frozen host nor a hostile pool can use up what others need.</summary>
static class HostLimits
{
    /// <summary>The largest frames of a stream's first request, of a host's calls, and of a member.</summary>
    public const int RequestBytesMax = 16 << 10, HostFrameBytesMax = 1 << 20;
    public const int MemberFrameBytesMax = DatabaseLimits.ObjectBytesMax;

    /// <summary>Of one host. A new connection replaces the oldest, which NAT may have dropped.</summary>
    public const int ConnectionsMax = 2, ContentStreamsMax = 128, AwsStreamsMax = 256, TunnelsMax = 1_024;

    /// <summary>The connections of keys that are not those of hosts, and their share for one address.</summary>
    public const int StrangersMax = 64, StrangersPerAddressMax = 16;

    /// <summary>The rate at which one token may be presented, after a burst that suffices for all hosts.</summary>
    public const int JoinsPerSecond = 2;

    /// <summary>What a host's calls may take while they wait, and the frames for it that it has not read.</summary>
    public const int WaitingBytesMax = 4 << 20, UnsentBytesMax = 16 << 20;

    /// <summary>The rate of a host's frames. A request counts as at least <see cref="RequestCostMin"/> bytes, and
    /// another frame as <see cref="FrameCostMin"/>.</summary>
    public const int FrameBytesPerSecond = 32 << 20, RequestCostMin = 4 << 10, FrameCostMin = 1 << 10;

    /// <summary>The rates of a host's reports, and of its other calls besides those that append to or read a log.
    /// </summary>
    public const int ReportsPerSecond = 25, OtherCallsPerSecond = 100;

    /// <summary>The rate of a host's objects and archives. A stream counts as at least the minimum.</summary>
    public const int ContentBytesPerSecond = 256 << 20, StreamCostMin = 128 << 10, PutCostMin = 1 << 20;

    /// <summary>An app's lines may have the rate of this many processes, and those of a host four times that.</summary>
    public const int LoggingProcessesMax = 4;

    /// <summary>The running calls of a host by their kind, and those of all hosts by pool.</summary>
    public static readonly SlotLimits CallsOfHost = new(32, 24, 8 << 20), Calls = new(256, 128, 128 << 20)
    {
        Waiting = 4_096,
    };

    /// <summary>The same for those other calls. Some scan a history, and the leader runs them one after another.
    /// </summary>
    public static readonly SlotLimits ScansOfHost = new(4, 3), Scans = new(32, 16) { Waiting = 4_096 };

    /// <summary>The running transfers of a host by their kind, and those of all hosts by pool and kind.</summary>
    public static readonly SlotLimits TransfersOfHost = new(16, 6, 64 << 20), Transfers = new(128, 16, 768 << 20)
    {
        Waiting = 1_024,
    };

    /// <summary>The running AWS requests of a host, and those of all hosts by pool.</summary>
    public static readonly SlotLimits AwsOfHost = new(64, 64) { Waiting = 4_096 };
    public static readonly SlotLimits Aws = new(256, 128) { Waiting = 4_096 };

    /// <summary>An AWS request gives up its slot after this time, since it may be a long poll.</summary>
    public static readonly TimeSpan AwsSlotMax = TimeSpan.FromMilliseconds(250);

    /// <summary>A reservation of room for a snapshot ends after this time without uploads.</summary>
    public static readonly TimeSpan RoomIdleMax = TimeSpan.FromMinutes(1);

    public static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(2);

    /// <summary>After the first time of silence an end gets no more requests, and after the second it is disconnected.
    /// </summary>
    public static readonly TimeSpan Responsive = TimeSpan.FromSeconds(5), SilenceMax = TimeSpan.FromSeconds(8);

    /// <summary>For the first frame of a stream.</summary>
    public static readonly TimeSpan RequestWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>How long a transfer of this size may take.</summary>
    public static TimeSpan TransferMax(long bytes) => TimeSpan.FromSeconds(15 + (bytes / (32 << 10)));
}
