using System.Security.Cryptography;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>An identity with all or some of its secrets, as stored in a keyring or a backup.</summary>
sealed class HeldIdentity : ICanonical<HeldIdentity>
{
    const byte Version = 1;

    HeldIdentity(IdentityRecord record, IdentityKeys? keys, ReadOnlyMemory<byte> clique)
        => (Record, Keys, Clique) = (record, keys, clique);

    public IdentityRecord Record { get; }

    public IdentityAddress Address => Record.Address;

    /// <summary>Null in a recovery-only copy, which can name a successor but neither decrypt nor sign.</summary>
    public IdentityKeys? Keys { get; }

    /// <summary>The secret of its PCAS-L key; empty when it has none.</summary>
    public ReadOnlyMemory<byte> Clique { get; }

    /// <param name="suite">Null for an identity that can never have a successor.</param>
    public static HeldIdentity Create(Entropy entropy, Instant now, PcasSuite? suite)
    {
        var (publicKey, clique) = suite?.Create(entropy) ?? ([], []);
        var keys = IdentityKeys.Create(entropy, now, suite?.Id ?? 0, publicKey);
        return new HeldIdentity(keys.Record, keys, clique);
    }

    public HeldIdentity ForRecoveryOnly() => new(Record, null, Clique);

    /// <summary>Encrypts the identity for transfer between a node and the CLI. Null if the key is invalid.</summary>
    public byte[]? SealTo(Bytes32 receiver, Entropy entropy)
    {
        var plain = Fields.Join(Write);
        var box = Seal.To(receiver, plain, entropy);
        CryptographicOperations.ZeroMemory(plain);
        return box;
    }

    /// <summary>Null if the box is for another key or does not contain a valid identity.</summary>
    public static HeldIdentity? Open(AgreementKey receiver, ReadOnlySpan<byte> box)
    {
        var plain = Seal.Open(receiver, box);
        var isRead = Canonical.TryRead<HeldIdentity>(plain, out var identity);
        CryptographicOperations.ZeroMemory(plain);
        return isRead ? identity : null;
    }

    /// <summary>Includes the secrets.</summary>
    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.Flag(Keys is not null);
        if (Keys is null)
            Record.Write(writer);
        else
            Keys.Write(writer);
        writer.Bytes(Clique.Span);
    }

    /// <summary>Fails the reader if a secret does not match the record, or the creation time is invalid.</summary>
    public static HeldIdentity Read(ref CanonicalReader reader)
    {
        reader.Version(Version);
        var keys = reader.Flag() ? IdentityKeys.Read(ref reader) : null;
        var record = keys?.Record ?? IdentityRecord.Read(ref reader);
        var clique = reader.Bytes(PcasSuite.CliqueBytesMax).ToArray();
        if (record.CreatedMilliseconds < 0
            || record.CreatedMilliseconds > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            || (record.PcasSuite == 0 ? clique.Length > 0 : !PcasSuite.IsCliqueOf(record, clique)))
            reader.Fail();
        return new HeldIdentity(record, keys, clique);
    }

    public override string ToString() => Address.ToString();
}
