using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>Storage for which a frame pays a member.</summary>
/// <param name="Prover">Consensus address.</param>
/// <param name="Shards">The number of shards.</param>
/// <param name="Bytes">Their total size.</param>
/// <param name="Ring">The member's ring: rank / 8.</param>
/// <param name="Provers">Active provers of each of the shards.</param>
sealed record StorageCredit(Bytes32 Prover, int Shards, ulong Bytes, int Ring, int Provers) : ICanonical<StorageCredit>
{
    public const int BytesExact = Bytes32.Length + 4 + 8 + 4 + 4;

    public static StorageCredit Of(AcceptedProof proof) => new(proof.Prover, 1, proof.Bytes, proof.Ring, proof.Provers);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Prover);
        writer.U32((uint)Shards);
        writer.U64(Bytes);
        writer.U32((uint)Ring);
        writer.U32((uint)Provers);
    }

    public static StorageCredit Read(ref CanonicalReader reader)
        => new(reader.B32(), (int)reader.U32(), reader.U64(), (int)reader.U32(), (int)reader.U32());
}
