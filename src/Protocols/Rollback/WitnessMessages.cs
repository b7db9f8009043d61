using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Rollback;

/// <summary>Asks a peer for the stamp that it remembers of the sender. It is a compare-and-set, so evidence of a
/// rollback is never overwritten before the sender has seen it.</summary>
/// <param name="Next">Replaces the remembered stamp if that is <paramref name="Expected"/>.</param>
readonly record struct WitnessRequest(RollbackCounter Expected, RollbackCounter Next)
{
    public const string ProtocolId = "/quilactors/witness/1";
    public const int Bytes = 2 * RollbackCounter.Bytes;

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>(Bytes);
        Expected.Write(new CanonicalWriter(output));
        Next.Write(new CanonicalWriter(output));
        return output.WrittenMemory;
    }

    public static WitnessRequest? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var request = new WitnessRequest(RollbackCounter.Read(ref reader), RollbackCounter.Read(ref reader));
        return reader.Complete ? request : null;
    }
}

/// <param name="Stamp">What the peer remembers after the request.</param>
/// <param name="MembersChanged">The frame of the newest membership change that the peer knows.</param>
readonly record struct WitnessReply(RollbackCounter Stamp, ulong MembersChanged)
{
    public const int Bytes = RollbackCounter.Bytes + 8;

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>(Bytes);
        var writer = new CanonicalWriter(output);
        Stamp.Write(writer);
        writer.U64(MembersChanged);
        return output.WrittenMemory;
    }

    public static WitnessReply? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var reply = new WitnessReply(RollbackCounter.Read(ref reader), reader.U64());
        return reader.Complete ? reply : null;
    }
}
