using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>An identity with its two independent private keys, for signing and for key agreement.</summary>
sealed class IdentityKeys
{
    readonly byte[] _signing;

    IdentityKeys(IdentityRecord record, byte[] signing, AgreementKey agreement)
        => (Record, _signing, Agreement) = (record, signing, agreement);

    public IdentityRecord Record { get; }

    public IdentityAddress Address => Record.Address;

    public AgreementKey Agreement { get; }

    public static IdentityKeys Create(
        Entropy entropy, Instant now, byte pcasSuite = 0, ReadOnlyMemory<byte> pcasKey = default)
    {
        var seed = entropy(Ed25519.SeedBytes);
        var signing = Ed25519.Expand(seed);
        CryptographicOperations.ZeroMemory(seed);
        var agreement = AgreementKey.Create(entropy);
        var record = new IdentityRecord(
            new Bytes32(signing.AsSpan(Ed25519.SeedBytes)), agreement.Public, pcasSuite, pcasKey, now.UnixMilliseconds);
        return new IdentityKeys(record, signing, agreement);
    }

    /// <summary>What <see cref="IdentityRecord.HasSigned"/> checks.</summary>
    public byte[] Sign(ReadOnlySpan<byte> tag, ReadOnlySpan<byte> message)
        => Ed25519.Sign(_signing, [.. tag, .. message]);

    /// <summary>Includes the secrets.</summary>
    public void Write(CanonicalWriter writer)
    {
        Record.Write(writer);
        writer.Raw(_signing.AsSpan(0, Ed25519.SeedBytes));
        Agreement.Write(writer);
    }

    /// <summary>Fails the reader when the secrets are not those of the record.</summary>
    public static IdentityKeys Read(ref CanonicalReader reader)
    {
        var record = IdentityRecord.Read(ref reader);
        var seed = reader.Raw(Ed25519.SeedBytes);
        var agreement = AgreementKey.Read(ref reader);
        var signing = reader.Failed ? [] : Ed25519.Expand(seed);
        if (reader.Failed || agreement.Public != record.AgreementKey
            || new Bytes32(signing.AsSpan(Ed25519.SeedBytes)) != record.SigningKey)
            reader.Fail();
        return new IdentityKeys(record, signing, agreement);
    }

    public override string ToString() => Address.ToString();
}
