using Akka.Actor;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Chain;

/// <summary>Journal of the master clock: the next pulse.</summary>
sealed record MasterAppended(MasterFrame Frame) : ICanonical<MasterAppended>
{
    public void Write(CanonicalWriter writer) => Frame.Write(writer);

    public static MasterAppended Read(ref CanonicalReader reader) => new(MasterFrame.Read(ref reader));
}

/// <summary>Journal of the chain: this node made a frame. Stored before it is sent, so no crash lets it make two on one
/// parent.</summary>
sealed record FrameProposed(Frame Frame) : ICanonical<FrameProposed>
{
    public void Write(CanonicalWriter writer) => Frame.Write(writer);

    public static FrameProposed Read(ref CanonicalReader reader) => new(Frame.Read(ref reader));
}

/// <summary>Journal of the chain: it goes on from here, whatever there was before.</summary>
/// <param name="Fork">Frames of this node with a higher number were on another branch.</param>
sealed record ChainBegun(ChainStart Start, ulong Fork) : ICanonical<ChainBegun>
{
    public void Write(CanonicalWriter writer)
    {
        Start.Write(writer);
        writer.U64(Fork);
    }

    public static ChainBegun Read(ref CanonicalReader reader) => new(ChainStart.Read(ref reader), reader.U64());

    /// <summary>Version 1 was only for who had missed frames.</summary>
    public static ChainBegun ReadFirst(ref CanonicalReader reader)
        => new(ChainStart.Read(ref reader), ulong.MaxValue);
}

/// <summary>Journal of the master clock: it goes on from this pulse, whatever there was before.</summary>
sealed record MasterBegun(MasterFrame Pulse) : ICanonical<MasterBegun>
{
    public void Write(CanonicalWriter writer) => Pulse.Write(writer);

    public static MasterBegun Read(ref CanonicalReader reader) => new(MasterFrame.Read(ref reader));
}

/// <summary>Snapshot of the master clock: it goes on from this pulse.</summary>
/// <param name="First">Pulse 0.</param>
sealed record MasterSnapshot(MasterFrame First, MasterFrame Oldest) : ICanonical<MasterSnapshot>
{
    public void Write(CanonicalWriter writer)
    {
        First.Write(writer);
        Oldest.Write(writer);
    }

    public static MasterSnapshot Read(ref CanonicalReader reader)
        => new(MasterFrame.Read(ref reader), MasterFrame.Read(ref reader));
}

/// <summary>Journal of the chain: a valid frame joined the reel.</summary>
/// <param name="Pulses">Those that it needed; none in the first version of this event.</param>
/// <param name="IsHead">The head changed to it from its parent.</param>
sealed record FrameAppended(Frame Frame, FramePulses Pulses, bool IsHead) : ICanonical<FrameAppended>
{
    public void Write(CanonicalWriter writer)
    {
        Frame.Write(writer);
        Pulses.Write(writer);
        writer.Flag(IsHead);
    }

    public static FrameAppended Read(ref CanonicalReader reader)
        => new(Frame.Read(ref reader), FramePulses.Read(ref reader), reader.Flag());

    public static FrameAppended ReadFirst(ref CanonicalReader reader)
        => new(Frame.Read(ref reader), FramePulses.None, IsHead: false);

    /// <summary>Version 2 told every change of the head by an event of its own.</summary>
    public static FrameAppended ReadSecond(ref CanonicalReader reader)
        => new(Frame.Read(ref reader), FramePulses.Read(ref reader), IsHead: false);
}

/// <summary>Journal of the chain: an own frame joined the reel, which is in the journal as <see cref="FrameProposed"/>.
/// </summary>
/// <param name="Parent">Selector of its parent.</param>
/// <param name="Row">Number of that event.</param>
/// <param name="Pulses">Those that it needed.</param>
/// <param name="IsHead">The head changed to it from its parent.</param>
sealed record ProposalAppended(Bytes32 Parent, long Row, FramePulses Pulses, bool IsHead) : ICanonical<ProposalAppended>
{
    public void Write(CanonicalWriter writer)
    {
        writer.B32(Parent);
        writer.I64(Row);
        Pulses.Write(writer);
        writer.Flag(IsHead);
    }

    public static ProposalAppended Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.I64(), FramePulses.Read(ref reader), reader.Flag());
}

/// <summary>Journal of the chain: the head changed to another branch.</summary>
/// <param name="To">Selector of the new head.</param>
/// <param name="Undone">Newest first.</param>
/// <param name="Applied">Oldest first.</param>
sealed record HeadChangeStored(Bytes32 To, IReadOnlyList<Bytes32> Undone, IReadOnlyList<Bytes32> Applied)
    : ICanonical<HeadChangeStored>
{
    /// <summary>From a frame to its child.</summary>
    public static HeadChangeStored ToChild(FrameNode child) => new(child.Selector, [], [child.Selector]);

    public static HeadChangeStored Of(HeadChange change) => new(
        change.To.Selector, [.. change.Undone.Select(node => node.Selector)],
        [.. change.Applied.Select(node => node.Selector)]);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(To);
        WriteAll(writer, Undone);
        WriteAll(writer, Applied);
    }

    public static HeadChangeStored Read(ref CanonicalReader reader)
        => new(reader.B32(), ReadAll(ref reader), ReadAll(ref reader));

    static void WriteAll(CanonicalWriter writer, IReadOnlyList<Bytes32> items)
    {
        writer.Count(items.Count);
        foreach (var item in items)
            writer.B32(item);
    }

    static Bytes32[] ReadAll(ref CanonicalReader reader)
        => reader.List(2 * ConsensusLimits.ReelFrames, Bytes32.Length, static (ref r) => r.B32());
}

/// <summary>Journal of the branch: where frames lie that no reorg can undo any more.</summary>
/// <param name="First">Number of the first one; the others follow.</param>
/// <param name="BytesBefore">That all frames before the first one took in the journal, about.</param>
/// <param name="Bytes">That these ones take.</param>
sealed record BranchPart(ulong First, IReadOnlyList<BranchEntry> Entries, long BytesBefore, long Bytes)
    : ICanonical<BranchPart>
{
    /// <summary>What the first release stored for a frame of a network with a few objects.</summary>
    const long FirstFrameBytes = 7_000;

    public BranchEntry this[ulong number] => Entries[(int)(number - First)];

    public void Write(CanonicalWriter writer)
    {
        writer.U64(First);
        writer.Count(Entries.Count);
        foreach (var entry in Entries)
            entry.Write(writer);
        writer.I64(BytesBefore);
        writer.I64(Bytes);
    }

    public static BranchPart Read(ref CanonicalReader reader)
        => ReadFirst(ref reader) with { BytesBefore = reader.I64(), Bytes = reader.I64() };

    /// <summary>Version 1 knew nothing of bytes.</summary>
    public static BranchPart ReadFirst(ref CanonicalReader reader)
    {
        var first = reader.U64();
        var entries = reader.List(ConsensusLimits.SnapshotFrames, BranchEntry.BytesExact, static (ref r)
            => new BranchEntry(r.B32(), r.I64()));
        return new BranchPart(first, entries, (long)first * FirstFrameBytes, entries.Length * FirstFrameBytes);
    }
}

/// <summary>Where a frame of the head's branch lies.</summary>
/// <param name="Selector">Its selector.</param>
/// <param name="Row">Number of the event in the chain's journal that has the frame; 0 for frame 0.</param>
readonly record struct BranchEntry(Bytes32 Selector, long Row)
{
    public const int BytesExact = Bytes32.Length + 8;

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Selector);
        writer.I64(Row);
    }
}

/// <summary>Registers the codecs of the chain's events, once per system.</summary>
sealed class ChainCodecs : IExtension
{
    public static void Register(ActorSystem system) => new Provider().Apply(system);

    sealed class Provider : ExtensionIdProvider<ChainCodecs>
    {
        public override ChainCodecs CreateExtension(ExtendedActorSystem system)
        {
            var persistence = system.Events();
            persistence.Register(new CanonicalCodec<MasterAppended>("qa.master.appended/1"));
            persistence.Register(new CanonicalCodec<MasterBegun>("qa.master.begun/1"));
            persistence.Register(new CanonicalCodec<MasterSnapshot>("qa.master.snapshot/1"));
            persistence.Register(new PackedCodec<ChainBegun>("qa.chain.begun/2"));
            persistence.Register(new PackedCodec<ChainBegun>("qa.chain.begun/1", ChainBegun.ReadFirst));
            persistence.Register(new PackedCodec<AnchorKept>("qa.anchor.kept/1"));
            persistence.Register(new PackedCodec<FrameProposed>("qa.frame.proposed/2"));
            persistence.Register(new OldCodec<FrameProposed>("qa.frame.proposed/1", FrameProposed.Read));
            persistence.Register(new PackedCodec<FrameAppended>("qa.frame.appended/3"));
            persistence.Register(new OldCodec<FrameAppended>("qa.frame.appended/2", FrameAppended.ReadSecond));
            persistence.Register(new OldCodec<FrameAppended>("qa.frame.appended/1", FrameAppended.ReadFirst));
            persistence.Register(new CanonicalCodec<ProposalAppended>("qa.proposal.appended/1"));
            persistence.Register(new CanonicalCodec<HeadChangeStored>("qa.head.moved/1"));
            persistence.Register(new CanonicalCodec<BranchPart>("qa.branch.part/2"));
            persistence.Register(new OldCodec<BranchPart>("qa.branch.part/1", BranchPart.ReadFirst));
            persistence.Register(new ChainSnapshotCodec());
            persistence.Register(new CanonicalCodec<Vote>("qa.vote.cast/1"));
            persistence.Register(new CanonicalCodec<FinalityCertificate>("qa.checkpoint.justified/1"));
            persistence.Register(new CanonicalCodec<Evidence>("qa.breach.seen/1"));
            persistence.Register(new CanonicalCodec<VoteFloor>("qa.vote.floor/1"));
            persistence.Register(new CanonicalCodec<FinalitySnapshot>("qa.finality.snapshot/1"));
            persistence.Register(new PackedCodec<VoterTrail>("qa.voters.trail/1"));
            persistence.Register(new CanonicalCodec<AimChanged>("qa.aim.changed/1"));
            persistence.Register(new PackedCodec<Ledger.ScoresClosed>("qa.scores.closed/2"));
            persistence.Register(new OldCodec<Ledger.ScoresClosed>("qa.scores.closed/1", Ledger.ScoresClosed.Read));
            persistence.Register(new CanonicalCodec<Ledger.ScoresUndone>("qa.scores.undone/1"));
            persistence.Register(new PackedCodec<Ledger.FramePaid>("qa.frame.paid/1"));
            persistence.Register(new PackedCodec<Ledger.EmissionComputed>("qa.emission.computed/3"));
            persistence.Register(new CanonicalCodec<Ledger.RewardReverted>("qa.reward.reverted/2"));
            persistence.Register(new OldCodec<Ledger.EmissionComputed>(
                "qa.emission.computed/2", Ledger.EmissionComputed.Read));
            persistence.Register(new OldCodec<Ledger.EmissionComputed>(
                "qa.emission.computed/1", Ledger.EmissionComputed.ReadFirst));
            persistence.Register(new OldCodec<Ledger.RewardReverted>(
                "qa.reward.reverted/1", Ledger.RewardReverted.ReadFirst));
            persistence.Register(new CanonicalCodec<Ledger.RewardsConfirmed>("qa.rewards.confirmed/2"));
            persistence.Register(new OldCodec<Ledger.RewardsConfirmed>(
                "qa.rewards.confirmed/1", Ledger.RewardsConfirmed.ReadFirst));
            persistence.Register(new CanonicalCodec<Ledger.LedgerSnapshot>("qa.ledger.snapshot/3"));
            persistence.Register(new OldCodec<Ledger.LedgerSnapshot>(
                "qa.ledger.snapshot/2", Ledger.LedgerSnapshot.ReadSecond));
            persistence.Register(new OldCodec<Ledger.LedgerSnapshot>(
                "qa.ledger.snapshot/1", Ledger.LedgerSnapshot.ReadFirst));
            persistence.Register(new CanonicalCodec<Ledger.LedgerBegun>("qa.ledger.begun/2"));
            persistence.Register(new OldCodec<Ledger.LedgerBegun>(
                "qa.ledger.begun/1", Ledger.LedgerBegun.ReadFirst));
            persistence.Register(new CanonicalCodec<Ledger.ScoresBegun>("qa.scores.begun/1"));
            persistence.Register(new CanonicalCodec<Ledger.ScoresSnapshot>("qa.scores.snapshot/2"));
            persistence.Register(new OldCodec<Ledger.ScoresSnapshot>(
                "qa.scores.snapshot/1", Ledger.ScoresSnapshot.ReadFirst));
            return new ChainCodecs();
        }
    }
}
