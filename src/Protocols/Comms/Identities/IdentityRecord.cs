using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>The public keys of a messaging identity. The record's hash is the identity's address.</summary>
sealed class IdentityRecord(
    Bytes32 signingKey, Bytes32 agreementKey, byte pcasSuite, ReadOnlyMemory<byte> pcasKey, long createdMilliseconds)
    : ICanonical<IdentityRecord>
{
    const byte Version = 1;
    const ushort Suite = 1;
    const int PcasKeyBytesMax = 152;

    /// <summary>Ed25519.</summary>
    public Bytes32 SigningKey => signingKey;

    /// <summary>X25519.</summary>
    public Bytes32 AgreementKey => agreementKey;

    /// <summary>0 for an identity without a recovery key.</summary>
    public byte PcasSuite => pcasSuite;

    public ReadOnlyMemory<byte> PcasKey => pcasKey;

    public long CreatedMilliseconds => createdMilliseconds;

    public IdentityAddress Address => Hashed.Address;

    // Boxed so that it is published atomically: actors on several threads share a record.
    Known Hashed => field ??= new(new(Kdf.Hash("QuilActors/address/v1\0"u8, Canonical.ToArray(this))));

    public bool HasSigned(ReadOnlySpan<byte> tag, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
        => Ed25519.Verify(signingKey.ToArray(), [.. tag, .. message], signature);

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.U16(Suite);
        writer.B32(signingKey);
        writer.B32(agreementKey);
        // There is no long-term ML-KEM key, only rotating prekeys.
        writer.Flag(false);
        writer.U8(pcasSuite);
        writer.Bytes(pcasKey.Span);
        writer.I64(createdMilliseconds);
    }

    public static IdentityRecord Read(ref CanonicalReader reader)
    {
        reader.Version(Version);
        var (suite, signing, agreement) = (reader.U16(), reader.B32(), reader.B32());
        if (suite != Suite || reader.Flag())
            reader.Fail();
        return new(signing, agreement, reader.U8(), reader.Bytes(PcasKeyBytesMax).ToArray(), reader.I64());
    }

    public override string ToString() => Address.ToString();

    sealed record Known(IdentityAddress Address);
}
