using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>A letter that <see cref="GroupSync"/> handles.</summary>
abstract record GroupSyncMessage : QtrMessage;

/// <summary>Ends a packet: the running hash of all letters that its recipient was sent before this packet.</summary>
sealed record StreamPosition(Bytes32 Before) : GroupSyncMessage
{
    public static StreamPosition Read(ref CanonicalReader reader) => new(reader.B32());

    public static Bytes32 Advance(Bytes32 hash, byte[] letter)
        => Kdf.Hash([.. "qa/qtr/stream/v1\0"u8, .. hash.ToArray()], letter);

    public override void Write(CanonicalWriter writer) => writer.B32(Before);
}

/// <summary>An acknowledgement and resync status for one peer. An unused field is 0.</summary>
/// <param name="LastRead">Acknowledges the message with this id and all before it.</param>
/// <param name="Request">Asks for a <see cref="Resync"/>; the same number until that arrives.</param>
/// <param name="Ping">Asks for a report with this number as its <paramref name="Echo"/>.</param>
sealed record Report(ulong LastRead, ulong Request, ulong Ping, ulong Echo) : GroupSyncMessage
{
    public static Report Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.U64(), reader.U64(), reader.U64());

    public override void Write(CanonicalWriter writer)
    {
        writer.U64(LastRead);
        writer.U64(Request);
        writer.U64(Ping);
        writer.U64(Echo);
    }
}

/// <summary>Restarts a broken stream. It follows the whole roster and precedes the unacknowledged messages.</summary>
/// <param name="Chain">The sender's, from its next message on; null while its roster has no key.</param>
sealed record Resync(SenderChain? Chain) : GroupSyncMessage
{
    public static Resync Read(ref CanonicalReader reader) => new(reader.Maybe(SenderChain.Read));

    public override void Write(CanonicalWriter writer) => writer.Maybe(Chain);
}

/// <summary>A message resent to one member. Like a welcome, it is protected by the pairwise session.</summary>
sealed record Resent(ulong Id, byte[] Data) : GroupSyncMessage
{
    public static Resent Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.Bytes(Padding.DataBytesMax).ToArray());

    public override void Write(CanonicalWriter writer)
    {
        writer.U64(Id);
        writer.Bytes(Data);
    }
}
