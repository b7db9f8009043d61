using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ownership;

/// <summary>Makes a key the owner of an account. The account's first key signs the first appointment, and each owner
/// that of its successor.</summary>
sealed record Appointment(Bytes32 Owner, byte[] Signature)
{
    public const int Bytes = Bytes32.Length + Ed25519.SignatureBytes;

    static readonly TaggedHash Tag = new("qa/owner/appoint");

    public static Bytes32 Digest(Bytes32 account, Bytes32 owner) => Tag.Of([.. account.ToArray(), .. owner.ToArray()]);
}

/// <summary>An owner's statement of the key that signs for the account in one key epoch, with the certificate chain
/// from the account's first key to that owner. Members, holders and markets trust the first owner that they see, and
/// then accept only what <see cref="Follows"/> it.</summary>
/// <param name="Account">The account's first public key, which remains its name.</param>
/// <param name="Owners">Oldest first.</param>
sealed record KeyCertificate(
    Bytes32 Account, IReadOnlyList<Appointment> Owners, uint KeyEpoch, Bytes32 Signer, byte[] Signature)
{
    public const int OwnersMax = 12;

    const byte Version = 1;

    static readonly TaggedHash Tag = new("qa/owner/key");

    public Bytes32 Owner => Owners[^1].Owner;

    /// <summary>Verifies all signatures.</summary>
    public bool IsValid => KeyEpoch > 0 && Keys.Distinct().Count() == Owners.Count + 2
        && IsSigned(Owner, Digest(), Signature) && Owners.Zip(Keys).All(
            link => IsSigned(link.Second, Appointment.Digest(Account, link.First.Owner), link.First.Signature));

    /// <summary>All keys that it names. Each has certified the next.</summary>
    IEnumerable<Bytes32> Keys => [Account, .. Owners.Select(static one => one.Owner), Signer];

    /// <param name="owners">The last one appoints <paramref name="owner"/>.</param>
    public static KeyCertificate Issue(
        OwnerKey owner, Bytes32 account, IReadOnlyList<Appointment> owners, uint keyEpoch, Bytes32 signer)
    {
        var unsigned = new KeyCertificate(account, owners, keyEpoch, signer, []);
        return unsigned with { Signature = owner.Sign(unsigned.Digest()) };
    }

    /// <summary>Whether it is valid, newer, and from the same owner or a successor. Epochs may be skipped.</summary>
    public bool Follows(KeyCertificate? known) => (known is null || (Account == known.Account
        && KeyEpoch > known.KeyEpoch && Owners.ElementAtOrDefault(known.Owners.Count - 1)?.Owner == known.Owner))
        && IsValid;

    /// <summary>The owners after the present one has appointed a successor.</summary>
    public IReadOnlyList<Appointment> OwnersWith(OwnerKey present, Bytes32 successor)
        => [.. Owners, new Appointment(successor, present.Sign(Appointment.Digest(Account, successor)))];

    public bool Equals(KeyCertificate? other) => ReferenceEquals(this, other)
        || (other is not null && Signature.AsSpan().SequenceEqual(other.Signature) && Digest() == other.Digest());

    public override int GetHashCode() => Signer.GetHashCode();

    public void Write(CanonicalWriter writer)
    {
        WriteFields(writer);
        writer.Raw(Signature);
    }

    public static KeyCertificate Read(ref CanonicalReader reader)
    {
        var version = reader.U8();
        var certificate = new KeyCertificate(reader.B32(),
            reader.List(OwnersMax, Appointment.Bytes,
                static (ref r) => new Appointment(r.B32(), r.Raw(Ed25519.SignatureBytes).ToArray())),
            reader.U32(), reader.B32(), reader.Raw(Ed25519.SignatureBytes).ToArray());
        if (version != Version || certificate.Owners.Count == 0)
            reader.Fail();
        return certificate;
    }

    static bool IsSigned(Bytes32 key, Bytes32 digest, byte[] signature)
        => Ed25519.Verify(key.ToArray(), digest.ToArray(), signature);

    Bytes32 Digest() => Tag.Of(output => WriteFields(new CanonicalWriter(output)));

    void WriteFields(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.B32(Account);
        writer.Count(Owners.Count);
        foreach (var (owner, signature) in Owners)
        {
            writer.B32(owner);
            writer.Raw(signature);
        }
        writer.U32(KeyEpoch);
        writer.B32(Signer);
    }
}
