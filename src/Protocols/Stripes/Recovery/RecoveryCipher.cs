using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Encrypts headers and compressed segments with XChaCha20-Poly1305, under a key derived from the cluster key.
/// Only authenticated bytes are parsed. This composition is experimental.</summary>
sealed class RecoveryCipher(ReadOnlySpan<byte> clusterKey, Entropy random)
{
    const byte Version = 1;

    readonly byte[] _key = Kdf.Derive(clusterKey, [], "qa/recovery/v1\0"u8);

    public byte[] Encrypt(RecoveryHeader header)
        => Seal.Wrap(_key, [Version, .. Fields.Join(header.Write)], "header"u8, random);

    public byte[] Encrypt(RecoverySegment segment)
        => Seal.Wrap(_key, Packing.Pack(Fields.Join(segment.Write), []), "segment"u8, random);

    /// <returns>Null unless this account wrote the bytes.</returns>
    /// <exception cref="RecoveryException">A newer program wrote them.</exception>
    public RecoveryHeader? DecryptHeader(ReadOnlySpan<byte> box)
        => Seal.Unwrap(_key, box, "header"u8) is not { } plain ? null
            : plain is [Version, ..] ? Fields.Split(plain.AsSpan(1), RecoveryHeader.Read)
            : throw new RecoveryException(
                RecoveryFault.Conflict, "a newer program wrote the recovery point", "upgrade this program");

    /// <param name="box">Bytes whose hashes match a <see cref="SegmentLink"/>.</param>
    public RecoverySegment DecryptSegment(ReadOnlySpan<byte> box)
        => Packing.TryUnpack(Seal.Unwrap(_key, box, "segment"u8), [], int.MaxValue, out var plain)
            ? Fields.Split(plain, RecoverySegment.Read)
            : throw new InvalidDataException("a segment of the recovery point cannot be decrypted");
}
