using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>Mix statistics since the node started, and the outcome of the latest batch.</summary>
sealed record MixTally
{
    public long Mixed { get; init; }

    public long Aborted { get; init; }

    public long Blamed { get; init; }

    /// <summary>Boxes dropped because the outbox was full or no batch ran.</summary>
    public long Dropped { get; init; }

    /// <summary>The latest batch, without its boxes.</summary>
    public BatchEnded? Last { get; init; }

    public MixAbort? LastAbort { get; init; }

    public int FilledSlots { get; init; }

    /// <summary>The senders of the latest batch. A sender's further slots add nothing to its anonymity.</summary>
    public int AnonymitySet { get; init; }

    public IReadOnlyList<Bytes32> Missing { get; init; } = [];

    /// <summary>Members with different rules or a different view of the membership.</summary>
    public IReadOnlyList<Bytes32> Differing { get; init; } = [];

    /// <summary>The newest ones, oldest first.</summary>
    public IReadOnlyList<MemberBlamed> Blames { get; init; } = [];

    internal MixTally After(BatchEnded batch, int slotsEach) => this with
    {
        Mixed = Mixed + (batch.Abort is null ? 1 : 0),
        Aborted = Aborted + (batch.Abort is null ? 0 : 1),
        Last = batch with { Boxes = [] },
        LastAbort = batch.Abort ?? LastAbort,
        FilledSlots = batch.Boxes.Count,
        AnonymitySet = batch.Boxes.Count / slotsEach,
    };
}
