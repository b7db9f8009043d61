using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Identifies one attempt to generate a key for one roster.</summary>
/// <param name="Roster">Its hash, which covers the group's id.</param>
sealed record DkgId(Bytes32 Roster, uint Attempt) : IWritten
{
    public static DkgId Read(ref CanonicalReader reader) => new(reader.B32(), reader.U32());

    /// <summary>Binds a proof, commitment or signature to its purpose, this attempt and these members.</summary>
    public byte[] Context(ReadOnlySpan<byte> tag, params ushort[] members)
        => [.. tag, .. Fields.Join(Write), .. Fields.Join(writer => writer.Indices(members))];

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Roster);
        writer.U32(Attempt);
    }
}

/// <summary>A DKG message. It is self-authenticating, so any member may forward it.</summary>
abstract record DkgMessage(DkgId Id) : QtrMessage;

/// <summary>A dealer's public commitment. It is sent without a dealing only as evidence.</summary>
/// <param name="Failures">Consecutive failed attempts before this one.</param>
/// <param name="Epoch">The number of the dealer's newest epoch.</param>
sealed record Round1(
    DkgId Id, ushort Dealer, byte Failures, uint Epoch, PublicPolynomial Sharing, KnowledgeProof Proof,
    Bytes32 SeedHash, byte[] Signature) : DkgMessage(Id)
{
    public Bytes32 Hash => Kdf.Hash(Tag, Fields.Join(WriteSigned));

    static ReadOnlySpan<byte> Tag => "qa/msg/DkgRound1/v1\0"u8;

    public static byte[] ProofContext(DkgId id, ushort dealer) => id.Context("qa/dkg/pok/v1\0"u8, dealer);

    public static Bytes32 HashOfSeed(DkgId id, ushort dealer, byte[] seed)
        => Kdf.Hash([], [.. id.Context("qa/dkg/seed/v1\0"u8, dealer), .. seed]);

    public static Round1 Read(ref CanonicalReader reader) => new(
        DkgId.Read(ref reader), reader.U16(), reader.U8(), reader.U32(), PublicPolynomial.Read(ref reader),
        KnowledgeProof.Read(ref reader), reader.B32(), reader.Signature());

    public Round1 SignedBy(IdentityKeys dealer) => this with { Signature = dealer.Sign(Tag, Hash.ToArray()) };

    public bool IsOf(IdentityRecord dealer, int threshold) => Sharing.Threshold == threshold
        && dealer.HasSigned(Tag, Hash.ToArray(), Signature) && Proof.Proves(Sharing.Key, ProofContext(Id, Dealer));

    public override void Write(CanonicalWriter writer)
    {
        WriteSigned(writer);
        writer.Raw(Signature);
    }

    void WriteSigned(CanonicalWriter writer)
    {
        Id.Write(writer);
        writer.U16(Dealer);
        writer.U8(Failures);
        writer.U32(Epoch);
        Sharing.Write(writer);
        Proof.Write(writer);
        writer.B32(SeedHash);
    }
}

/// <summary>A dealer's secrets for one member. Sent to all, it answers that member's complaint.</summary>
sealed record Dealing(Round1 Round1, ushort For, Scalar Share, byte[] Seed, bool IsAnswer) : DkgMessage(Round1.Id)
{
    public bool IsRight
        => Round1.SeedHash == Round1.HashOfSeed(Id, Round1.Dealer, Seed) && Round1.Sharing.HasShare(For, Share);

    public static Dealing Read(ref CanonicalReader reader)
        => new(Round1.Read(ref reader), reader.U16(), Scalar.Read(ref reader), reader.Key(), reader.Flag());

    public override void Write(CanonicalWriter writer)
    {
        Round1.Write(writer);
        writer.U16(For);
        Share.Write(writer);
        writer.Raw(Seed);
        writer.Flag(IsAnswer);
    }
}

/// <summary>States that the accuser received no valid dealing from this dealer.</summary>
sealed record Complaint(DkgId Id, ushort Dealer, ushort Accuser, byte[] Signature) : DkgMessage(Id)
{
    public byte[] Text => Id.Context("qa/msg/DkgComplaint/v1\0"u8, Dealer, Accuser);

    public static Complaint Read(ref CanonicalReader reader)
        => new(DkgId.Read(ref reader), reader.U16(), reader.U16(), reader.Signature());

    public Complaint SignedBy(IdentityKeys accuser) => this with { Signature = accuser.Sign([], Text) };

    public override void Write(CanonicalWriter writer)
    {
        Id.Write(writer);
        writer.U16(Dealer);
        writer.U16(Accuser);
        writer.Raw(Signature);
    }
}

/// <summary>The result of one DKG attempt. A member signs at most one.</summary>
sealed record KeyClaim(DkgId Id, uint RosterVersion, Bytes32 Transcript, Point Key) : IWritten
{
    public byte[] Text => [.. "qa/msg/DkgConfirm/v1\0"u8, .. Fields.Join(Write)];

    public static KeyClaim Read(ref CanonicalReader reader)
        => new(DkgId.Read(ref reader), reader.U32(), reader.B32(), Point.Read(ref reader));

    public void Write(CanonicalWriter writer)
    {
        Id.Write(writer);
        writer.U32(RosterVersion);
        writer.B32(Transcript);
        Key.Write(writer);
    }
}

/// <param name="Dealers">Those that the claim's transcript covers.</param>
sealed record Confirm(KeyClaim Claim, ushort[] Dealers, ushort Member, byte[] Signature) : DkgMessage(Claim.Id)
{
    public static Confirm Read(ref CanonicalReader reader)
        => new(KeyClaim.Read(ref reader), reader.Indices(), reader.U16(), reader.Signature());

    public override void Write(CanonicalWriter writer)
    {
        Claim.Write(writer);
        writer.Indices(Dealers);
        writer.U16(Member);
        writer.Raw(Signature);
    }
}

/// <summary>A majority's confirmations, which prove a group's key to those who missed its generation.</summary>
sealed record KeyCertificate(KeyClaim Claim, ushort[] Signers, byte[][] Signatures) : IWritten
{
    public static KeyCertificate Read(ref CanonicalReader reader)
        => new(KeyClaim.Read(ref reader), reader.Indices(), reader.PerMember(GroupFields.Signature));

    public bool IsOf(Roster roster, IdentityAddress[] seats)
        => Claim.Id.Roster == roster.HashOf(Claim.RosterVersion, seats) && Signers.Length == Signatures.Length
            && Signers.Length >= Roster.MajorityOf(seats.Length) && Signers[^1] <= seats.Length
            && Signers.Zip(Signatures).All(
                one => roster.RecordOf(seats[one.First - 1]).HasSigned([], Claim.Text, one.Second));

    public void Write(CanonicalWriter writer)
    {
        Claim.Write(writer);
        writer.Indices(Signers);
        writer.Each(Signatures, static (w, signature) => w.Raw(signature));
    }
}
