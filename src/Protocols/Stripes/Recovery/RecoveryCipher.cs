using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Encrypts headers and compressed segments with XChaCha20-Poly1305, under a key derived from the cluster key
/// of their epoch, which the owner gets from the <see cref="SealedKeys"/>. Only authenticated bytes are parsed. This
/// composition is experimental.</summary>
sealed class RecoveryCipher(Func<KeyRing> ring, Entropy random)
{
    const byte Version = 1;

    /// <summary>A header keeps its key epoch, so that one which a thief has forged never gains a newer key.</summary>
    public byte[] Encrypt(RecoveryHeader header)
        => Seal.Wrap(KeyOf(header.KeyEpoch), [Version, .. Fields.Join(header.Write)], "header"u8, random);

    public byte[] Encrypt(RecoverySegment segment)
        => Seal.Wrap(KeyOf(ring().Epoch), Packing.Pack(Fields.Join(segment.Write), []), "segment"u8, random);

    /// <returns>Null unless this account wrote the bytes.</returns>
    /// <exception cref="RecoveryException">A newer program wrote them.</exception>
    public RecoveryHeader? DecryptHeader(ReadOnlySpan<byte> box)
    {
        if (Unwrap(box, "header"u8, out var epoch) is not { } plain)
            return null;
        var reader = new CanonicalReader(plain);
        if (reader.U8() == Version && RecoveryHeader.Read(ref reader) is var header && reader.Complete)
            return header with { KeyEpoch = epoch };
        return epoch < ring().Epoch ? null : throw new RecoveryException(
            RecoveryFault.Conflict, "a newer program wrote the recovery point", "upgrade this program");
    }

    /// <param name="box">Bytes whose hashes match a <see cref="SegmentLink"/>.</param>
    public RecoverySegment DecryptSegment(ReadOnlySpan<byte> box)
        => Packing.TryUnpack(Unwrap(box, "segment"u8, out _), [], int.MaxValue, out var plain)
            ? Fields.Split(plain, RecoverySegment.Read)
            : throw new InvalidDataException("a segment of the recovery point cannot be decrypted");

    byte[] KeyOf(uint epoch) => Kdf.Derive(ring().KeyOf(epoch).Span, [], "qa/recovery/v1\0"u8);

    byte[]? Unwrap(ReadOnlySpan<byte> box, ReadOnlySpan<byte> place, out uint epoch)
    {
        for (epoch = ring().Epoch; ; epoch--)
        {
            var plain = Seal.Unwrap(KeyOf(epoch), box, place);
            if (plain is not null || epoch == 0)
                return plain;
        }
    }
}
