using Akka.Actor;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Machines;

/// <summary>Asks a machine to run a shard. Its end of the line answers with <see cref="ShardTaken"/>, or
/// <see cref="LineClosed"/>.</summary>
/// <param name="Shard">Its number.</param>
/// <param name="Epoch">Of the node's lease at the machine that asks.</param>
/// <param name="Words">What it says on the line, by their form; see <c>ShardWords</c>.</param>
public sealed record ShardWanted(uint Shard, long Epoch, ulong Words) : IMachineMessage, ICanonical<ShardWanted>
{
    public void Write(CanonicalWriter writer)
    {
        writer.U32(Shard);
        writer.I64(Epoch);
        writer.U64(Words);
    }

    public static ShardWanted Read(ref CanonicalReader reader) => new(reader.U32(), reader.I64(), reader.U64());
}

/// <summary>The machine has the shard's lease.</summary>
public sealed record ShardTaken(long Epoch) : IMachineMessage, ICanonical<ShardTaken>
{
    public void Write(CanonicalWriter writer) => writer.I64(Epoch);

    public static ShardTaken Read(ref CanonicalReader reader) => new(reader.I64());
}

/// <summary>The machine wants to end: the shard shall move first.</summary>
public sealed record ShardMoves : IMachineMessage, ICanonical<ShardMoves>
{
    public void Write(CanonicalWriter writer)
    {
    }

    public static ShardMoves Read(ref CanonicalReader reader) => new();
}

/// <summary>The other end is gone, or never was.</summary>
public sealed record LineClosed : IMachineMessage, ICanonical<LineClosed>
{
    public void Write(CanonicalWriter writer)
    {
    }

    public static LineClosed Read(ref CanonicalReader reader) => new();
}

/// <summary>A part of what is said on a line; without bytes it only says that the line stands.</summary>
/// <param name="Number">From 1; none is missing.</param>
/// <param name="IsLast">The word ends with it.</param>
/// <param name="Bytes">Of the word.</param>
public sealed record LinePart(ulong Number, bool IsLast, ReadOnlyMemory<byte> Bytes)
    : IMachineMessage, ICanonical<LinePart>
{
    /// <summary>Akka.NET drops messages of more than 128,000 bytes, and heartbeats wait behind large ones.</summary>
    public const int BytesMax = 64 << 10;

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Number);
        writer.Flag(IsLast);
        writer.Bytes(Bytes.Span);
    }

    public static LinePart Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.Flag(), reader.Bytes(BytesMax).ToArray());
}

/// <summary>Something whole that was, or is to be, said on a line.</summary>
public sealed record LineWord(ReadOnlyMemory<byte> Bytes);

/// <summary>To an end of a line: this actor gets its words, also those that came before.</summary>
public sealed record LineOwner(IActorRef Owner);

/// <summary>To an end of a line: it is not needed any more.</summary>
public sealed record CloseLine;

/// <summary>To the owner: nothing comes any more, and what was said last may be lost.</summary>
public sealed record LineEnded;
