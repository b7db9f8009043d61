namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The keys of the broker's rows. Numbers are those of <see cref="Broker.Next"/>, and never used again.
/// </summary>
static class BrokerRows
{
    public const string Counter = "mqtt/counter", News = "mqtt/news", Hubs = "mqtt/hub/";
    public const string Clients = "mqtt/client/", Retained = "mqtt/retained/", Jobs = "mqtt/job/";
    public const string AllFlying = "mqtt/flying/", AllWaiting = "mqtt/waiting/";

    /// <summary>The names of alarms, which are stored.</summary>
    public const string HubAlarm = "Hub", SessionAlarm = "Session", RetainedAlarm = "Retained", JobsAlarm = "Jobs";

    /// <summary>Followed by the filter, a NUL, and the session's number or the name of a group or queue.</summary>
    public const string Filters = "mqtt/filter/";

    public static string Hub(long hub) => $"{Hubs}{hub:x12}";

    public static string Links(long hub) => $"mqtt/link/{hub:x12}/";

    public static string Notices(long hub) => $"mqtt/notice/{hub:x12}/";

    public static string Session(long session) => $"mqtt/session/{session:x12}";

    /// <summary>The sessions of a user. A stored session that is missing here is added when it reconnects.</summary>
    /// <param name="user">A user, a role, one session of a role, or null for all.</param>
    public static string SessionsOf(string? user) => user is null ? "mqtt/user/" : $"mqtt/user/{user}/";

    public static string Will(long session) => $"mqtt/will/{session:x12}";

    public static string Subscriptions(long session) => $"mqtt/own/{session:x12}/";

    /// <summary>Packet ids of QoS 2 that the client has not released yet.</summary>
    public static string Unreleased(long session) => $"mqtt/got/{session:x12}/";

    public static string Flying(long session) => $"{AllFlying}{session:x12}/";

    /// <summary>The members of a group that are connected.</summary>
    public static string Live(long group) => $"mqtt/live/{group:x12}/";

    /// <summary>The <see cref="GroupCursor"/> of a connected member.</summary>
    public static string Cursor(long group, long session) => $"mqtt/cursor/{group:x12}/{session:x12}";

    public static string Backlog(long owner) => $"mqtt/backlog/{owner:x12}";

    public static string Waiting(long owner) => $"{AllWaiting}{owner:x12}/";

    public static string Body(long body) => $"mqtt/body/{body:x12}";

    public static string Uses(long body) => $"mqtt/uses/{body:x12}";
}

/// <param name="Began">Milliseconds into the leader's term at the hub's last batch.</param>
sealed record HubRow(long Batch, Receipt Last, long Term, long Began);

/// <summary>A notification for a hub: a range of a session's deliveries, or a connection to close.</summary>
sealed record Notice(long Link, long Session, long From, Reason End = Reason.Success, bool IsAgain = false)
{
    /// <summary>The exclusive end of the range.</summary>
    public long To { get; set; }
}

sealed record Session(long Id, string ClientId, string User, long UserSerial = 0)
{
    /// <summary>0 while the client is offline.</summary>
    public long Hub { get; set; }

    public long Link { get; set; }

    /// <summary>When it connected or disconnected.</summary>
    public long Since { get; set; }

    public uint ExpirySeconds { get; set; }

    public uint WillDelaySeconds { get; set; }

    public int ReceiveMax { get; set; }

    /// <summary>That of its latest connection.</summary>
    public RequestContext? Origin { get; set; }

    /// <summary>The time of its alarm.</summary>
    public long Due { get; set; }

    /// <summary>The number of the next delivery.</summary>
    public long Handed { get; set; }

    /// <summary>No delivery before this one is in flight.</summary>
    public long Oldest { get; set; }

    public int Flying { get; set; }

    public int FlyingBytes { get; set; }

    /// <summary>The number of its shared subscriptions.</summary>
    public int Shares { get; set; }

    public bool IsOnline => Hub != 0;
}

/// <summary>Counters for the messages queued for a session or a shared subscription group.</summary>
sealed record Backlog
{
    public int Count { get; set; }

    public long Bytes { get; set; }

    public long Dropped { get; set; }

    public int Members { get; set; }

    /// <summary>The member that was served last, for round robin.</summary>
    public long Served { get; set; }

    /// <summary>A member has skipped a queued message, so it may be idle although messages are queued.</summary>
    public bool HasSkips { get; set; }

    /// <summary>Counts the messages that returned to their earlier place.</summary>
    public long Returns { get; set; }
}

/// <summary>A member may receive no queued message of its group before the number <paramref name="From"/>. This holds
/// until rights change or a message returns.</summary>
sealed record GroupCursor(long From, long Access, long Returns);

/// <param name="Retained">0: sent at every subscription; 1: at a new one; 2: never.</param>
/// <param name="Id">The client's identifier of it; 0 for none.</param>
sealed record Subscription(byte Qos, bool NoLocal = false, bool KeepsRetain = false, byte Retained = 0, uint Id = 0)
{
    public long Session { get; init; }

    /// <summary>0 unless it is shared.</summary>
    public long Group { get; init; }

    /// <summary>It gets no messages until the user's policies allow it again.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>Set if the subscriber is a queue instead of a session.</summary>
    public QueueSubscriber? Queue { get; init; }
}

/// <summary>A stored reference to a message: retained, queued or in flight.</summary>
/// <param name="Bytes">A short <see cref="Publication"/>; a long one is stored once, as <paramref name="Body"/>.
/// </param>
/// <param name="Expires">0 for never.</param>
sealed record StoredPublication(byte[]? Bytes, long Body, int Size, long Expires, byte Qos, bool Retain)
{
    /// <summary>Its position in the backlog.</summary>
    public long Number { get; init; }

    public uint Id { get; init; }

    /// <summary>The group that it was for.</summary>
    public long Group { get; init; }

    public bool IsReleased { get; init; }

    public bool HasExpired(long now) => Expires != 0 && Expires <= now;
}

enum JobKind
{
    /// <summary>Fans a message out to its subscribers.</summary>
    Spread,

    /// <summary>Gives the retained messages to a new subscription.</summary>
    Replay,

    /// <summary>Fills a session's window.</summary>
    Pump,

    /// <summary>Removes the backlog of a deleted session or group.</summary>
    Purge,

    /// <summary>Disconnects the sessions of a hub whose lease has expired.</summary>
    Bury,

    /// <summary>Applies the current rights of a user to the user's sessions.</summary>
    Review,

    /// <summary>Applies the current rights to the subscriptions of one session.</summary>
    Reauthorize,

    /// <summary>Removes the subscriptions of a deleted session.</summary>
    Unsubscribe,
}

/// <summary>Resumable work that may not fit into one transaction.</summary>
/// <param name="Subject">The publisher's session, the subscriber's, the backlog's owner, or the hub.</param>
/// <param name="Text">The topic, the filter or the user.</param>
/// <param name="From">The row key at which to resume.</param>
/// <param name="Hops">The hop count of a message that an app published.</param>
/// <param name="SkipsQueues">The message was accepted without space, as any number of wills may be. Queues that are
/// full do not get it.</param>
/// <param name="Filter">The subscription at which to resume.</param>
sealed record Job(
    JobKind Kind, long Subject, string? Text = null, StoredPublication? Post = null, string? From = null, int Hops = 0,
    bool SkipsQueues = false, string? Filter = null);
