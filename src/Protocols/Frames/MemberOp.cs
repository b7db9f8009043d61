using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>The kind of a membership request. Membership covers the filter and all its shards.</summary>
enum MemberRequestKind : byte
{
    /// <summary>Start joining, and receive the members' data.</summary>
    Join = 1,

    /// <summary>The data has been copied: become active.</summary>
    ConfirmJoin = 2,

    /// <summary>Start leaving.</summary>
    Leave = 3,

    /// <summary>Finish leaving, once the others no longer depend on this member.</summary>
    ConfirmLeave = 4,

    /// <summary>Suspend the membership temporarily.</summary>
    Pause = 5,

    /// <summary>Become active again after a pause.</summary>
    Resume = 6,

    /// <summary>Sponsor another node's admission.</summary>
    Admit = 7,

    /// <summary>Vote to raise the chain's level. Stored chain states use 8 and 9 for penalties.</summary>
    Level = 10,

    /// <summary>Votes to kick the member whose key is the subject.</summary>
    Revoke = 16,
}

/// <summary>A signed membership request from a member or a candidate.</summary>
/// <param name="Filter">The chain.</param>
/// <param name="Subject">For Admit the candidate's public key, for Join the invitation, for Level the level,
/// otherwise zero.</param>
/// <param name="Wish">See <see cref="MemberRequestKind"/>.</param>
/// <param name="Frame">Number of the head at signing. A member's later request replaces an earlier one.</param>
/// <param name="PublicKey">Ed25519.</param>
/// <param name="Signature">Over H_qa/member(C(1-5)).</param>
sealed record MemberOp(
    Bytes32 Filter, Bytes32 Subject, MemberRequestKind Wish, ulong Frame, Bytes32 PublicKey,
    ReadOnlyMemory<byte> Signature)
    : ICanonical<MemberOp>
{
    internal const int BytesExact = (3 * Bytes32.Length) + 1 + 8 + FrameLimits.SignatureBytes;

    /// <summary>Consensus address of the signer.</summary>
    public Bytes32 Address => ChainHashes.AddressOf(PublicKey);

    /// <summary>What is signed.</summary>
    public Bytes32 SignedHash() => ChainHashes.Member.Of(output => WriteContent(new CanonicalWriter(output)));

    public void Write(CanonicalWriter writer)
    {
        WriteContent(writer);
        writer.Raw(Signature.Span);
    }

    public static MemberOp Read(ref CanonicalReader reader) => new(
        reader.B32(), reader.B32(), (MemberRequestKind)reader.U8(), reader.U64(), reader.B32(),
        reader.Raw(FrameLimits.SignatureBytes).ToArray());

    void WriteContent(CanonicalWriter writer)
    {
        writer.B32(Filter);
        writer.B32(Subject);
        writer.U8((byte)Wish);
        writer.U64(Frame);
        writer.B32(PublicKey);
    }
}
