namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Who adds and removes members. Anyone may leave.</summary>
enum GroupPolicy : byte
{
    /// <summary>The member that has been there longest.</summary>
    Admin,

    /// <summary>More than half of the members, who vote and then sign with the group's key.</summary>
    Majority,
}

/// <summary>Timeouts and limits of a node's groups. They may differ between members.</summary>
sealed record GroupSettings
{
    /// <summary>The protocol's limit on the group size.</summary>
    public const int MembersLimit = 128;

    public const int NameBytesMax = 128;

    public int GroupsMax { get; init; } = 256;

    /// <summary>Stops one inviter from using up <see cref="GroupsMax"/>.</summary>
    public int GroupsPerInviterMax { get; init; } = 64;

    /// <summary>How long a silent member is waited for.</summary>
    public TimeSpan MeshPhase { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan MixPhase { get; init; } = TimeSpan.FromSeconds(60);

    public TimeSpan UpdateAfter { get; init; } = TimeSpan.FromHours(24);

    /// <summary>A member starts a new epoch after sending this many messages.</summary>
    public int UpdateAfterMessages { get; init; } = 1_000;

    public TimeSpan NewKeyAfter { get; init; } = TimeSpan.FromDays(7);

    /// <summary>How long a former member reads late messages before it erases the group.</summary>
    public TimeSpan ForgetAfter { get; init; } = TimeSpan.FromDays(7);

    /// <summary>The number of old epochs kept, in which an offline member may still have written.</summary>
    public int EpochsKept { get; init; } = 128;

    /// <summary>Bounds each queue of messages that wait for a key, a working session, or the reader.</summary>
    public int QueueBytesMax { get; init; } = 512 * 1024;

    /// <summary>Bounds the backlog for members whose sessions are full. Beyond it they miss messages.</summary>
    public int OutboxBytesMax { get; init; } = 2 * 1024 * 1024;

    /// <summary>Without signatures only the pairwise session vouches for the sender.</summary>
    public bool SignsMessages { get; init; } = true;

    public TimeSpan PhaseOf(Route route) => route == Route.Mix ? MixPhase : MeshPhase;
}
