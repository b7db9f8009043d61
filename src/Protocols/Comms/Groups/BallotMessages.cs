using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>A vote for a membership change.</summary>
sealed record Vote(Change Change) : QtrMessage
{
    public static Vote Read(ref CanonicalReader reader) => new(Change.Read(ref reader));

    public override void Write(CanonicalWriter writer) => Change.Write(writer);
}

/// <summary>A step of signing a change with the shares of one epoch.</summary>
abstract record SigningMessage(Change Change, Bytes32 Epoch) : QtrMessage
{
    public override void Write(CanonicalWriter writer)
    {
        Change.Write(writer);
        writer.B32(Epoch);
    }
}

/// <summary>A FROST nonce commitment, for a signature that the recipient aggregates.</summary>
sealed record SignOffer(Change Change, Bytes32 Epoch, FrostCommitment Commitment) : SigningMessage(Change, Epoch)
{
    public static SignOffer Read(ref CanonicalReader reader)
        => new(Change.Read(ref reader), reader.B32(), FrostCommitment.Read(ref reader));

    public override void Write(CanonicalWriter writer)
    {
        base.Write(writer);
        Commitment.Write(writer);
    }
}

sealed record SignRequest(Change Change, Bytes32 Epoch, uint Said, FrostCommitment[] Signers)
    : SigningMessage(Change, Epoch)
{
    public static SignRequest Read(ref CanonicalReader reader)
        => new(Change.Read(ref reader), reader.B32(), reader.U32(), reader.PerMember(FrostCommitment.Read));

    public override void Write(CanonicalWriter writer)
    {
        base.Write(writer);
        writer.U32(Said);
        writer.Each(Signers, static (w, signer) => signer.Write(w));
    }
}

sealed record SignPart(Change Change, Bytes32 Epoch, Scalar Part) : SigningMessage(Change, Epoch)
{
    public static SignPart Read(ref CanonicalReader reader)
        => new(Change.Read(ref reader), reader.B32(), Scalar.Read(ref reader));

    public override void Write(CanonicalWriter writer)
    {
        base.Write(writer);
        Part.Write(writer);
    }
}
