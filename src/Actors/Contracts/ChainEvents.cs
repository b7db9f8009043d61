using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Contracts;

/// <summary>Master clock event: the next pulse.</summary>
sealed record MasterAppended(MasterFrame Frame) : ICanonical<MasterAppended>, IRecomputable
{
    public void Write(CanonicalWriter writer) => Frame.Write(writer);

    public static MasterAppended Read(ref CanonicalReader reader) => new(MasterFrame.Read(ref reader));
}

/// <summary>Chain event: this node signed a frame. It is stored before it is sent, so a crash cannot make the node sign
/// two frames on one parent.</summary>
sealed record FrameProposed(Frame Frame) : ICanonical<FrameProposed>
{
    public void Write(CanonicalWriter writer) => Frame.Write(writer);

    public static FrameProposed Read(ref CanonicalReader reader) => new(Frame.Read(ref reader));
}

/// <summary>Chain event: a snapshot was installed, replacing all earlier state.</summary>
/// <param name="Fork">Frames of this node with a higher number were on another branch.</param>
sealed record ChainBegun(ChainStart Start, ulong Fork) : ICanonical<ChainBegun>
{
    public void Write(CanonicalWriter writer)
    {
        Start.Write(writer);
        writer.U64(Fork);
    }

    public static ChainBegun Read(ref CanonicalReader reader) => new(ChainStart.Read(ref reader), reader.U64());
}

/// <summary>Master clock event: the clock skips to this pulse.</summary>
sealed record MasterBegun(MasterFrame Pulse) : ICanonical<MasterBegun>
{
    public void Write(CanonicalWriter writer) => Pulse.Write(writer);

    public static MasterBegun Read(ref CanonicalReader reader) => new(MasterFrame.Read(ref reader));
}

/// <summary>The master clock's snapshot: the pulse from which replay starts.</summary>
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

/// <summary>Chain event: a valid frame was added to the reel.</summary>
/// <param name="Pulses">The pulses needed to execute it; empty in version 1.</param>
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
}

/// <summary>Chain event: this node's frame, already stored as <see cref="FrameProposed"/>, was added to the
/// reel.</summary>
/// <param name="Parent">Selector of its parent.</param>
/// <param name="Row">Number of that event.</param>
/// <param name="Pulses">The pulses needed to execute it.</param>
/// <param name="IsHead">The head changed to it from its parent.</param>
sealed record ProposalAppended(Bytes32 Parent, long Row, FramePulses Pulses, bool IsHead)
    : ICanonical<ProposalAppended>, IRecomputable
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

/// <summary>Chain event: the head changed to another branch.</summary>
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

/// <summary>Branch log event: the index entries of consecutive frames that no reorg can undo.</summary>
/// <param name="First">Number of the first frame.</param>
/// <param name="BytesBefore">The estimated journal size of all earlier frames.</param>
/// <param name="Bytes">The estimated journal size of these frames.</param>
sealed record BranchPart(ulong First, IReadOnlyList<BranchEntry> Entries, long BytesBefore, long Bytes)
    : ICanonical<BranchPart>
{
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
        => new(reader.U64(), ReadEntries(ref reader), reader.I64(), reader.I64());

    public static BranchEntry[] ReadEntries(ref CanonicalReader reader) => reader.List(
        ConsensusLimits.SnapshotFrames, BranchEntry.BytesExact, static (ref r) => new BranchEntry(r.B32(), r.I64()));
}

/// <summary>The journal location of a frame of the head's branch.</summary>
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
