using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Names an epoch and settles forks: the later roster wins, then the later key, then the higher number, then
/// the lower hash. A member only moves to an epoch that beats its own, so it enters none twice.</summary>
sealed record EpochId(uint RosterVersion, uint Attempt, uint Number, Bytes32 Hash) : IWritten
{
    public static EpochId Read(ref CanonicalReader reader)
        => new(reader.U32(), reader.U32(), reader.U32(), reader.B32());

    public bool Beats(EpochId? other) => other is null || (RosterVersion, Attempt, Number, other.Hash)
        .CompareTo((other.RosterVersion, other.Attempt, other.Number, Hash)) > 0;

    public void Write(CanonicalWriter writer)
    {
        writer.U32(RosterVersion);
        writer.U32(Attempt);
        writer.U32(Number);
        writer.B32(Hash);
    }
}

/// <summary>The public part of an epoch.</summary>
/// <param name="Seats">The members at key generation, followed by those added since.</param>
sealed record EpochHeader(
    uint RosterVersion, uint Number, Bytes32 Transcript, IdentityAddress[] Seats, PublicPolynomial Sharing,
    KeyCertificate Key) : IWritten
{
    public static EpochHeader Read(ref CanonicalReader reader) => new(
        reader.U32(), reader.U32(), reader.B32(), reader.Addresses(), PublicPolynomial.Read(ref reader),
        KeyCertificate.Read(ref reader));

    /// <summary>The id commits to the secret, so distributing a different secret only creates another epoch.</summary>
    public EpochId IdWith(byte[] secret)
    {
        // Members hold the confirms of different majorities.
        var common = this with { Key = new(Key.Claim, [], []) };
        var hash = new Bytes32(Kdf.Derive(secret, Fields.Join(common.Write), "qa/qtr/id/v1\0"u8));
        return new(RosterVersion, Key.Claim.RosterVersion == RosterVersion ? Key.Claim.Id.Attempt : 0, Number, hash);
    }

    /// <summary>Whether the epoch has exactly the current members, and none has left since key generation.</summary>
    /// <param name="trusted">A certificate that was checked before.</param>
    public bool Fits(Roster roster, KeyCertificate? trusted)
    {
        if (RosterVersion != roster.Version || roster.AddedSince(Key.Claim.RosterVersion) is not { } added)
            return false;
        IdentityAddress[] first = [.. roster.Seats().Except(added)];
        return Seats.SequenceEqual([.. first, .. added]) && Sharing.Key == Key.Claim.Key
            && Sharing.Threshold == Roster.MajorityOf(first.Length)
            && (ReferenceEquals(Key, trusted) || Key.IsOf(roster, first));
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U32(RosterVersion);
        writer.U32(Number);
        writer.B32(Transcript);
        writer.Addresses(Seats);
        Sharing.Write(writer);
        Key.Write(writer);
    }
}

/// <summary>Announces that the sender has entered an epoch and will not write in an earlier one.</summary>
/// <param name="Said">The number of its next message.</param>
/// <param name="OldSeed">The seed of its previous signing key, if any, published for deniability.</param>
sealed record SenderKey(EpochId Epoch, Bytes32 Key, bool Signs, uint Said, bool HasShare, byte[] OldSeed) : QtrMessage
{
    public static SenderKey Read(ref CanonicalReader reader) => new(
        EpochId.Read(ref reader), reader.B32(), reader.Flag(), reader.U32(), reader.Flag(),
        reader.Bytes(Ed25519.SeedBytes).ToArray());

    public override void Write(CanonicalWriter writer)
    {
        Epoch.Write(writer);
        writer.B32(Key);
        writer.Flag(Signs);
        writer.U32(Said);
        writer.Flag(HasShare);
        writer.Bytes(OldSeed);
    }
}

/// <summary>Makes the next epoch of a parent, with a new secret and new shares of the same key.</summary>
/// <param name="Refresh">A sharing of zero.</param>
/// <param name="Share">The recipient's share of that sharing.</param>
sealed record Update(Bytes32 Parent, IdentityAddress[] Added, PublicPolynomial Refresh, byte[] Secret, Scalar Share)
    : QtrMessage
{
    public static Update Read(ref CanonicalReader reader) => new(
        reader.B32(), reader.Addresses(), PublicPolynomial.Read(ref reader), reader.Key(), Scalar.Read(ref reader));

    /// <summary>Hashes the fields that are the same for all recipients.</summary>
    public Bytes32 HashBy(IdentityAddress author)
        => Kdf.Hash("qa/qtr/u/v1\0"u8, [.. author.Hash.ToArray(), .. (this with { Share = default }).Encode()]);

    public override void Write(CanonicalWriter writer)
    {
        writer.B32(Parent);
        writer.Addresses(Added);
        Refresh.Write(writer);
        writer.Raw(Secret);
        Share.Write(writer);
    }
}

/// <summary>The sender's epoch, for a member that is new or has not entered it in time.</summary>
sealed record Welcome(EpochHeader Header, byte[] Secret) : QtrMessage
{
    public static Welcome Read(ref CanonicalReader reader) => new(EpochHeader.Read(ref reader), reader.Key());

    public override void Write(CanonicalWriter writer)
    {
        Header.Write(writer);
        writer.Raw(Secret);
    }
}

/// <summary>A ciphertext of a <see cref="SenderChain"/>, the same for all members.</summary>
sealed record GroupMessage(byte[] Wire) : QtrMessage
{
    public static GroupMessage Read(ref CanonicalReader reader)
        => new(reader.Bytes(Padding.PaddedBytesMax + SenderChain.SignedOverheadBytes).ToArray());

    public override void Write(CanonicalWriter writer) => writer.Bytes(Wire);
}
