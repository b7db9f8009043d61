using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>The owner's order to start a key epoch. Creating it needs no earlier key.</summary>
/// <param name="Members">The new key, for each node that the owner has confirmed.</param>
sealed record SignedRotation(
    KeyCertificate Certificate, Bytes32 OwnerSealingKey, bool IsCompromised, IReadOnlyList<SealedKey> Members,
    byte[] Signature) : ICanonical<SignedRotation>
{
    static readonly TaggedHash Tag = new("qa/keys/rotation");

    public uint Epoch => Certificate.KeyEpoch;

    public bool IsSigned => Ed25519.Verify(Certificate.Owner.ToArray(), Digest().ToArray(), Signature);

    /// <param name="sign">Signs as the certificate's owner.</param>
    public static SignedRotation Create(KeyCertificate certificate, Bytes32 ownerSealingKey, bool isCompromised,
        ReadOnlyMemory<byte> newKey, IEnumerable<Bytes32> members, Func<Bytes32, byte[]> sign, Entropy entropy)
    {
        var unsigned = new SignedRotation(certificate, ownerSealingKey, isCompromised,
            [.. members.Distinct().Order().Select(member => SealedKey.To(member, newKey.Span, entropy))], []);
        return unsigned with { Signature = sign(unsigned.Digest()) };
    }

    public Bytes32 Digest() => Tag.Of(output => WriteFields(new CanonicalWriter(output)));

    public void Write(CanonicalWriter writer)
    {
        WriteFields(writer);
        writer.Raw(Signature);
    }

    public static SignedRotation Read(ref CanonicalReader reader) => new(
        KeyCertificate.Read(ref reader), reader.B32(), reader.Flag(),
        Canonical.ReadList<SealedKey>(ref reader, KeyHistory.NodesMax, SealedKey.Bytes),
        reader.Raw(Ed25519.SignatureBytes).ToArray());

    void WriteFields(CanonicalWriter writer)
    {
        Certificate.Write(writer);
        writer.B32(OwnerSealingKey);
        writer.Flag(IsCompromised);
        Canonical.WriteList(writer, Members);
    }
}
