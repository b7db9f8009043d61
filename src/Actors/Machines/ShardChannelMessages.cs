using Akka.Actor;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Machines;

/// <summary>Asks a machine to run a shard. Answer: <see cref="ShardTaken"/> or <see cref="LineClosed"/>.</summary>
/// <param name="Shard">Its number.</param>
/// <param name="Epoch">The epoch of the requester's node lease.</param>
/// <param name="Words">The requester's shard RPC protocol version.</param>
sealed record ShardWanted(uint Shard, long Epoch, ulong Words) : IMachineMessage, ICanonical<ShardWanted>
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
sealed record ShardTaken(long Epoch) : IMachineMessage, ICanonical<ShardTaken>
{
    public void Write(CanonicalWriter writer) => writer.I64(Epoch);

    public static ShardTaken Read(ref CanonicalReader reader) => new(reader.I64());
}

/// <summary>Asks the leading machine to move the shard off the sender.</summary>
sealed record ShardMoves : IMachineMessage, ICanonical<ShardMoves>
{
    public void Write(CanonicalWriter writer)
    {
    }

    public static ShardMoves Read(ref CanonicalReader reader) => new();
}

/// <summary>The other end has closed or refused the channel.</summary>
sealed record LineClosed : IMachineMessage, ICanonical<LineClosed>
{
    public void Write(CanonicalWriter writer)
    {
    }

    public static LineClosed Read(ref CanonicalReader reader) => new();
}

/// <summary>A message fragment on a shard channel. An empty one is a heartbeat.</summary>
/// <param name="Number">The sequence number, from 1 and without gaps.</param>
/// <param name="IsLast">Whether this fragment completes a message.</param>
/// <param name="Bytes">The payload.</param>
sealed record ChannelFragment(ulong Number, bool IsLast, ReadOnlyMemory<byte> Bytes)
    : IMachineMessage, ICanonical<ChannelFragment>
{
    /// <summary>Akka.NET drops messages of more than 128,000 bytes, and heartbeats wait behind large ones.</summary>
    public const int BytesMax = 64 << 10;

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Number);
        writer.Flag(IsLast);
        writer.Bytes(Bytes.Span);
    }

    public static ChannelFragment Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.Flag(), reader.Bytes(BytesMax).ToArray());
}

/// <summary>A complete message that was received from, or is to be sent on, a shard channel.</summary>
sealed record LineWord(ReadOnlyMemory<byte> Bytes);

/// <summary>Sets the actor that receives a channel's messages, including those buffered so far.</summary>
sealed record LineOwner(IActorRef Owner);

/// <summary>Closes a shard channel.</summary>
sealed record CloseLine;

/// <summary>To the owner: the channel is closed, and the last messages may have been lost.</summary>
sealed record LineEnded;
