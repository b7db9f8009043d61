namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>MQTT limits and timeouts; see docs/guides/services/mqtt.md.</summary>
static class MqttLimits
{
    public const int PacketBytesMax = 1 << 20;

    /// <summary>The packet limit before authentication; large enough for the largest will.</summary>
    public const int ConnectBytesMax = 80 << 10;

    public const int TopicBytesMax = 1_024, LevelsMax = 32, ClientIdBytesMax = 256;
    public const int ReceiveMax = 64, AliasesMax = 16, FiltersPerPacketMax = 10_000;

    /// <summary>The default limit of a session's subscriptions.</summary>
    public const int SubscriptionsMax = 10_000;

    /// <summary>This many subscriptions of a session can always change in one transaction, as shared ones must.
    /// </summary>
    internal const int AtomicSubscriptionsMax = 100;

    public const uint ExpirySecondsMax = 7 * 86_400;
    public const int SessionsMax = 100_000, RetainedMax = 100_000;

    /// <summary>Connections per node: in total, and not yet accepted.</summary>
    public const int ConnectionsMax = 10_000, StrangersMax = 1_024;

    /// <summary>The backlog limits of an offline client; beyond them the oldest message is dropped.</summary>
    public const int OfflineMax = 1_000, OfflineBytesMax = 8 << 20;

    /// <summary>The backlog limits of a connected client.</summary>
    public const int OnlineMax = 100_000, OnlineBytesMax = 64 << 20;

    /// <summary>The window of unacknowledged deliveries per session.</summary>
    public const int WindowMax = 256, WindowBytesMax = 512 << 10;

    /// <summary>A hub's connections count as lost after this long without contact with the leader.</summary>
    public const int HubLeaseMs = 15_000;

    /// <summary>A hub measures timeouts in ticks, so time in which it was paused does not count.</summary>
    public const int TicksPerSecond = 4, RenewTicks = 2 * TicksPerSecond, PatienceTicks = 10 * TicksPerSecond;

    public static readonly TimeSpan Tick = TimeSpan.FromSeconds(1.0 / TicksPerSecond);
}

/// <summary>The MQTT 5 reason codes that this broker uses.</summary>
enum Reason : byte
{
    Success = 0,
    QosOne = 1,
    QosTwo = 2,
    NoSubscription = 0x11,
    Failed = 0x80,
    Malformed = 0x81,
    ProtocolError = 0x82,
    NoMajority = 0x83,
    BadVersion = 0x84,
    BadClientId = 0x85,
    BadPassword = 0x86,
    NotAllowed = 0x87,
    Unavailable = 0x88,
    ShuttingDown = 0x8B,
    BadMethod = 0x8C,
    Silent = 0x8D,
    TakenOver = 0x8E,
    BadFilter = 0x8F,
    BadTopic = 0x90,
    UnknownPacketId = 0x92,
    BadAlias = 0x94,
    TooLarge = 0x95,
    OverQuota = 0x97,
    Removed = 0x98,
}
