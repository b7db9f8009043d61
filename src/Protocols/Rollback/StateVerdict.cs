namespace QuilActors.Protocols.Rollback;

/// <summary>The parts of a node that make promises to other members and must remember them.</summary>
[Flags]
enum StateParts : byte
{
    None = 0,
    Shards = 1,
    Table = 2,
    Finality = 4,
    Chat = 8,
    All = Shards | Table | Finality | Chat,
}

/// <summary>How far a node has got in checking that its stored state is the newest it ever had.</summary>
enum StateCheck : byte
{
    /// <summary>The local records have not been read yet.</summary>
    Pending = 0,

    /// <summary>The local records were checked. A majority of the members has not answered yet.</summary>
    Local = 1,

    /// <summary>A majority of the members, this node included, has compared its records too.</summary>
    Confirmed = 2,
}

/// <summary>Whether a node may rely on its stored state. A part whose state is missing or rolled back is a learner: it
/// receives data, and does not vote or count in quorums until it has caught up.</summary>
/// <param name="Learners">Stored, so that a restart does not end the catch-up.</param>
/// <param name="Episode">A random number that identifies the newest detected loss; 0 if there was none.</param>
/// <param name="Reason">Why there are learners, for the operator; empty if there are none.</param>
sealed record StateVerdict(StateCheck Check, StateParts Learners = StateParts.None, ulong Episode = 0,
    string Reason = "")
{
    public static readonly StateVerdict Intact = new(StateCheck.Confirmed);

    public bool IsLearner(StateParts part) => (Learners & part) != 0;

    /// <summary>The part may vote and count in quorums.</summary>
    public bool IsTrusted(StateParts part) => Check == StateCheck.Confirmed && !IsLearner(part);
}
