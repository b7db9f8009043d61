namespace QuilActors.Protocols.Os.Mqtt;

/// <summary>The keys of the broker's rows. Numbers are those of <see cref="Broker.Next"/>, and never used again.
/// </summary>
static class BrokerRows
{
    public const string Counter = "mqtt/counter", News = "mqtt/news";
    public const string Clients = "mqtt/client/", Retained = "mqtt/retained/", Jobs = "mqtt/job/";
    public const string AllFlying = "mqtt/flying/", AllWaiting = "mqtt/waiting/";

    /// <summary>The names of alarms, which are stored.</summary>
    public const string HubAlarm = "Hub", SessionAlarm = "Session", RetainedAlarm = "Retained", JobsAlarm = "Jobs";

    /// <summary>Then the filter, a zero, and the session's number or the group's name.</summary>
    public const string Filters = "mqtt/filter/";

    public static string Hub(long hub) => $"mqtt/hub/{hub:x12}";

    public static string Links(long hub) => $"mqtt/link/{hub:x12}/";

    public static string Notices(long hub) => $"mqtt/notice/{hub:x12}/";

    public static string Session(long session) => $"mqtt/session/{session:x12}";

    /// <summary>The sessions of a user. One that an earlier release stored is added when it reconnects.</summary>
    public static string SessionsOf(string user) => $"mqtt/user/{user}/";

    public static string Will(long session) => $"mqtt/will/{session:x12}";

    public static string Subscriptions(long session) => $"mqtt/own/{session:x12}/";

    /// <summary>Packet ids of QoS 2 that the client has not released yet.</summary>
    public static string Unreleased(long session) => $"mqtt/got/{session:x12}/";

    public static string Flying(long session) => $"{AllFlying}{session:x12}/";

    /// <summary>The members of a group that are connected.</summary>
    public static string Live(long group) => $"mqtt/live/{group:x12}/";

    public static string Backlog(long owner) => $"mqtt/backlog/{owner:x12}";

    public static string Waiting(long owner) => $"{AllWaiting}{owner:x12}/";

    public static string Body(long body) => $"mqtt/body/{body:x12}";

    public static string Uses(long body) => $"mqtt/uses/{body:x12}";
}

/// <param name="Began">Milliseconds into the leader's term when it was last heard.</param>
sealed record HubRow(long Batch, Receipt Last, long Term, long Began);

/// <summary>What a hub is to fetch: some deliveries of a session, or that a connection must end.</summary>
sealed record Notice(long Link, long Session, long From, Reason End = Reason.Success, bool IsAgain = false)
{
    /// <summary>The first that is not meant.</summary>
    public long To { get; set; }
}

sealed record Session(long Id, string ClientId, string User, long UserSerial = 0)
{
    /// <summary>0 while the client is away.</summary>
    public long Hub { get; set; }

    public long Link { get; set; }

    /// <summary>When it connected, or went away.</summary>
    public long Since { get; set; }

    public uint ExpirySeconds { get; set; }

    public uint WillDelaySeconds { get; set; }

    public int ReceiveMax { get; set; }

    /// <summary>When its alarm stands.</summary>
    public long Due { get; set; }

    /// <summary>The number of the next delivery.</summary>
    public long Handed { get; set; }

    /// <summary>No delivery before this one is in flight.</summary>
    public long Oldest { get; set; }

    public int Flying { get; set; }

    public int FlyingBytes { get; set; }

    /// <summary>Its subscriptions that are shared.</summary>
    public int Shares { get; set; }

    public bool IsOnline => Hub != 0;
}

/// <summary>The sums of what waits for a session or for a group.</summary>
sealed record Backlog
{
    public int Count { get; set; }

    public long Bytes { get; set; }

    public long Dropped { get; set; }

    public int Members { get; set; }

    /// <summary>The member that had the last turn.</summary>
    public long Served { get; set; }
}

/// <param name="Retained">0: sent at every subscription; 1: at a new one; 2: never.</param>
/// <param name="Id">The client's identifier of it; 0 for none.</param>
sealed record Subscription(byte Qos, bool NoLocal = false, bool KeepsRetain = false, byte Retained = 0, uint Id = 0)
{
    public long Session { get; init; }

    /// <summary>0 unless it is shared.</summary>
    public long Group { get; init; }

    /// <summary>It gets no messages until the user's policies allow it again.</summary>
    public bool IsSuspended { get; init; }
}

/// <summary>A message at one place: retained, waiting or in flight.</summary>
/// <param name="Bytes">A short <see cref="Publication"/>; a long one is stored once, as <paramref name="Body"/>.
/// </param>
/// <param name="Expires">0 for never.</param>
sealed record Post(byte[]? Bytes, long Body, int Size, long Expires, byte Qos, bool Retain)
{
    /// <summary>Its place among those that wait.</summary>
    public long Number { get; init; }

    public uint Id { get; init; }

    /// <summary>The group that it was for.</summary>
    public long Group { get; init; }

    public bool IsReleased { get; init; }

    public bool HasExpired(long now) => Expires != 0 && Expires <= now;
}

enum JobKind
{
    /// <summary>Gives a message to all who want it.</summary>
    Spread,

    /// <summary>Gives the retained messages to a new subscription.</summary>
    Replay,

    /// <summary>Fills a session's window.</summary>
    Pump,

    /// <summary>Removes what waited for a session or group that is gone.</summary>
    Purge,

    /// <summary>Ends the connections of a hub that fell silent.</summary>
    Bury,

    /// <summary>Applies the current rights of a user to the user's sessions.</summary>
    Review,
}

/// <summary>Work that may be too much for one turn.</summary>
/// <param name="Subject">The publisher's session, the subscriber's, the backlog's owner, or the hub.</param>
/// <param name="Text">The topic, the filter or the user.</param>
/// <param name="From">The key at which it goes on.</param>
sealed record Job(JobKind Kind, long Subject, string? Text = null, Post? Post = null, string? From = null);
