using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Scoring;

/// <summary>The counters that outlast a restart. The numbers are stored.</summary>
enum PenaltyKind : byte { InvalidMessages, Behaviour, WrongProofs, WrongFrames, WrongBlocks }

/// <summary>One counter that lowers a peer's score.</summary>
/// <param name="Key">The topic or mask of invalid messages; otherwise empty.</param>
/// <param name="Decay">The factor for one second; 1 while the peer is not connected.</param>
sealed record Penalty(PeerId Peer, PenaltyKind Kind, string Key, double Count, double Decay)
{
    public const int BytesMin = 28, StoredMax = 256;

    const int KeyBytesMax = 2 << 10;

    public void Write(CanonicalWriter writer)
    {
        writer.Bytes(Peer.Bytes.Span);
        writer.U8((byte)Kind);
        writer.Text(Key);
        writer.U64(BitConverter.DoubleToUInt64Bits(Count));
        writer.U64(BitConverter.DoubleToUInt64Bits(Decay));
    }

    public static Penalty Read(ref CanonicalReader reader)
    {
        var isPeer = PeerId.TryFromBytes(reader.Bytes(PeerId.BytesMax), out var peer);
        var read = new Penalty(peer, (PenaltyKind)reader.U8(), reader.Text(KeyBytesMax),
            BitConverter.UInt64BitsToDouble(reader.U64()), BitConverter.UInt64BitsToDouble(reader.U64()));
        if (!isPeer || !Enum.IsDefined(read.Kind) || read is not { Count: > 0 and < 1e15, Decay: >= 0 and <= 1 })
            reader.Fail();
        return read;
    }
}
