using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>Messages of <c>/quilactors/sync/1</c>: u8 kind, then the canonical record. A request has an odd kind, its
/// reply the next even one. A holder that lacks something answers with fewer items, or with <see cref="NotKept"/>.
/// </summary>
abstract record SyncMessage
{
    public const string ProtocolId = "/quilactors/sync/1";

    internal abstract byte Kind { get; }

    internal abstract void WriteContent(CanonicalWriter writer);

    public byte[] ToArray()
    {
        var output = Scratch.Rent();
        var writer = new CanonicalWriter(output);
        writer.U8(Kind);
        WriteContent(writer);
        return Scratch.Finish(output);
    }

    /// <summary>Decodes a message from exactly these bytes; null if they are malformed.</summary>
    public static SyncMessage? TryRead(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        SyncMessage? message = reader.U8() switch
        {
            1 => new StatusRequest(SyncStatus.Read(ref reader)),
            2 => new StatusReply(SyncStatus.Read(ref reader)),
            3 => GetSelectors.Read(ref reader),
            4 => new SelectorsReply(Canonical.ReadHashes(ref reader, FrameLimits.SyncSelectorsMax)),
            5 => GetFrames.Read(ref reader),
            6 => new FramesReply(
                Canonical.ReadList<Frame>(ref reader, FrameLimits.SyncFramesMax, Frame.BytesMin)),
            7 => new GetWork(reader.B32()),
            8 => WorkReply.Read(ref reader),
            9 => new GetMasters(reader.U64(), BoundedCount(ref reader)),
            10 => new MastersReply(
                Canonical.ReadList<MasterFrame>(ref reader, FrameLimits.SyncFramesMax, MasterFrame.BytesMin)),
            12 => new NotKept(reader.Flag(), reader.U64()),
            13 => new GetStart(reader.B32(), reader.U32()),
            14 => StartPart.Read(ref reader),
            15 => new GetVotes(reader.B32(), reader.B32()),
            16 => VotesReply.Read(ref reader),
            _ => null,
        };
        return message is not null && reader.Complete ? message : null;
    }

    internal static int BoundedCount(ref CanonicalReader reader)
    {
        var count = reader.U64();
        if (count is 0 or > FrameLimits.SyncFramesMax)
            reader.Fail();
        return reader.Failed ? 0 : (int)count;
    }
}

/// <summary>A node's position on a chain, as exchanged by sync.</summary>
/// <param name="FinalSelector">The genesis selector while the final number is 0, which shows whether two nodes share a
/// genesis.</param>
/// <param name="MmrRoot">Of the head's header.</param>
sealed record SyncStatus(
    Bytes32 Filter, ulong FinalNumber, Bytes32 FinalSelector, ulong HeadNumber, Bytes32 HeadSelector, Bytes32 MmrRoot,
    ulong MasterNumber)
{
    internal void Write(CanonicalWriter writer)
    {
        writer.B32(Filter);
        writer.U64(FinalNumber);
        writer.B32(FinalSelector);
        writer.U64(HeadNumber);
        writer.B32(HeadSelector);
        writer.B32(MmrRoot);
        writer.U64(MasterNumber);
    }

    internal static SyncStatus Read(ref CanonicalReader reader) => new(
        reader.B32(), reader.U64(), reader.B32(), reader.U64(), reader.B32(), reader.B32(), reader.U64());
}

/// <summary>Sends this node's status and asks for the peer's.</summary>
sealed record StatusRequest(SyncStatus Status) : SyncMessage
{
    internal override byte Kind => 1;

    internal override void WriteContent(CanonicalWriter writer) => Status.Write(writer);
}

sealed record StatusReply(SyncStatus Status) : SyncMessage
{
    internal override byte Kind => 2;

    internal override void WriteContent(CanonicalWriter writer) => Status.Write(writer);
}

/// <summary>Asks for the selectors of the head's branch at these numbers (at most 64).</summary>
sealed record GetSelectors(Bytes32 Filter, IReadOnlyList<ulong> Numbers) : SyncMessage
{
    internal override byte Kind => 3;

    internal override void WriteContent(CanonicalWriter writer)
    {
        writer.B32(Filter);
        writer.Count(Numbers.Count);
        foreach (var number in Numbers)
            writer.U64(number);
    }

    internal static GetSelectors Read(ref CanonicalReader reader)
    {
        var filter = reader.B32();
        var numbers = reader.List(FrameLimits.SyncSelectorsMax, 8, static (ref r) => r.U64());
        return new GetSelectors(filter, numbers);
    }
}

/// <summary>The selectors in the requested order; zero where the branch has no such frame.</summary>
sealed record SelectorsReply(IReadOnlyList<Bytes32> Selectors) : SyncMessage
{
    internal override byte Kind => 4;

    internal override void WriteContent(CanonicalWriter writer) => Canonical.WriteHashes(writer, Selectors);
}

/// <summary>Asks for frames of the head's branch.</summary>
/// <param name="Filter">The chain.</param>
/// <param name="From">The first number.</param>
/// <param name="Count">1 to 256.</param>
/// <param name="BytesMax">The limit on their total size, at most 4 MiB. The first frame is sent regardless.</param>
sealed record GetFrames(Bytes32 Filter, ulong From, int Count, int BytesMax) : SyncMessage
{
    internal override byte Kind => 5;

    internal override void WriteContent(CanonicalWriter writer)
    {
        writer.B32(Filter);
        writer.U64(From);
        writer.U64((ulong)Count);
        writer.U64((ulong)BytesMax);
    }

    internal static GetFrames Read(ref CanonicalReader reader)
    {
        var filter = reader.B32();
        var from = reader.U64();
        var count = BoundedCount(ref reader);
        var bytesMax = reader.U64();
        if (bytesMax > FrameLimits.SyncBytesMax)
            reader.Fail();
        return new GetFrames(filter, from, count, reader.Failed ? 0 : (int)bytesMax);
    }
}

/// <summary>Consecutive frames from the asked number on.</summary>
sealed record FramesReply(IReadOnlyList<Frame> Frames) : SyncMessage
{
    internal override byte Kind => 6;

    internal override void WriteContent(CanonicalWriter writer) => Canonical.WriteList(writer, Frames);
}

/// <summary>Asks for a work proof by the body digest in its summary.</summary>
sealed record GetWork(Bytes32 BodyDigest) : SyncMessage
{
    internal override byte Kind => 7;

    internal override void WriteContent(CanonicalWriter writer) => writer.B32(BodyDigest);
}

/// <summary>The proof, or nothing where it is not held.</summary>
sealed record WorkReply(WorkProof? Proof) : SyncMessage
{
    internal override byte Kind => 8;

    internal override void WriteContent(CanonicalWriter writer)
    {
        writer.Flag(Proof is not null);
        Proof?.Write(writer);
    }

    internal static WorkReply Read(ref CanonicalReader reader)
        => new(reader.Flag() ? WorkProof.Read(ref reader) : null);
}

/// <summary>Asks for pulses of the master clock.</summary>
/// <param name="From">The first number.</param>
/// <param name="Count">1 to 256.</param>
sealed record GetMasters(ulong From, int Count) : SyncMessage
{
    internal override byte Kind => 9;

    internal override void WriteContent(CanonicalWriter writer)
    {
        writer.U64(From);
        writer.U64((ulong)Count);
    }
}

/// <summary>Consecutive pulses from the asked number on.</summary>
sealed record MastersReply(IReadOnlyList<MasterFrame> Masters) : SyncMessage
{
    internal override byte Kind => 10;

    internal override void WriteContent(CanonicalWriter writer) => Canonical.WriteList(writer, Masters);
}

/// <summary>The requested frames, selectors or pulses have been pruned.</summary>
/// <param name="IsOfPulses">True for pulses, false for frames.</param>
/// <param name="From">The first number that it still has.</param>
sealed record NotKept(bool IsOfPulses, ulong From) : SyncMessage
{
    internal override byte Kind => 12;

    internal override void WriteContent(CanonicalWriter writer)
    {
        writer.Flag(IsOfPulses);
        writer.U64(From);
    }
}

/// <summary>Asks what a peer knows of the votes of a member that has lost its own record.</summary>
sealed record GetVotes(Bytes32 Filter, Bytes32 Voter) : SyncMessage
{
    internal override byte Kind => 15;

    internal override void WriteContent(CanonicalWriter writer)
    {
        writer.B32(Filter);
        writer.B32(Voter);
    }
}

/// <param name="Head">The peer's head; all zero while it reads its journal.</param>
/// <param name="Proof">Of its highest justified checkpoint.</param>
/// <param name="Vote">The newest vote of that member that it holds.</param>
sealed record VotesReply(Checkpoint Head, FinalityCertificate? Proof, Vote? Vote) : SyncMessage
{
    internal override byte Kind => 16;

    internal override void WriteContent(CanonicalWriter writer)
    {
        Head.Write(writer);
        writer.Flag(Proof is not null);
        Proof?.Write(writer);
        writer.Flag(Vote is not null);
        Vote?.Write(writer);
    }

    internal static VotesReply Read(ref CanonicalReader reader) => new(Checkpoint.Read(ref reader),
        reader.Flag() ? FinalityCertificate.Read(ref reader) : null, reader.Flag() ? Vote.Read(ref reader) : null);
}

/// <summary>Asks for a part of the peer's newest state snapshot.</summary>
/// <param name="Offset">The byte offset of the part.</param>
sealed record GetStart(Bytes32 Filter, uint Offset) : SyncMessage
{
    internal override byte Kind => 13;

    internal override void WriteContent(CanonicalWriter writer)
    {
        writer.B32(Filter);
        writer.U32(Offset);
    }
}

/// <summary>A part of the peer's newest state snapshot.</summary>
/// <param name="Number">The snapshot's frame number.</param>
/// <param name="Digest">The SHA-256 of the whole snapshot.</param>
/// <param name="BytesTotal">The size of the whole snapshot.</param>
/// <param name="Offset">As asked.</param>
/// <param name="Bytes">At most 4 MiB; empty past the end.</param>
sealed record StartPart(
    ulong Number, Bytes32 Digest, uint BytesTotal, uint Offset, ReadOnlyMemory<byte> Bytes) : SyncMessage
{
    internal override byte Kind => 14;

    internal override void WriteContent(CanonicalWriter writer)
    {
        writer.U64(Number);
        writer.B32(Digest);
        writer.U32(BytesTotal);
        writer.U32(Offset);
        writer.Bytes(Bytes.Span);
    }

    internal static StartPart Read(ref CanonicalReader reader) => new(
        reader.U64(), reader.B32(), reader.U32(), reader.U32(), reader.Bytes(FrameLimits.SyncBytesMax).ToArray());
}
