using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Signs a member's records with its 32-byte Ed25519 seed.</summary>
static class ChainSigner
{
    public static FrameHeader Signed(
        this FrameHeader header, ReadOnlyMemory<byte> seed, SignatureScheme? signatures = null)
        => header with
        {
            Signature = (signatures ?? SignatureScheme.Ed25519).Sign(seed.Span, header.HeaderHash().ToArray()),
        };

    public static Vote Signed(this Vote vote, ReadOnlyMemory<byte> seed, SignatureScheme? signatures = null)
        => vote with
        {
            Signature = (signatures ?? SignatureScheme.Ed25519).Sign(seed.Span, vote.SignedHash().ToArray()),
        };

    public static MemberOp Signed(this MemberOp op, ReadOnlyMemory<byte> seed, SignatureScheme? signatures = null)
        => op with
        {
            Signature = (signatures ?? SignatureScheme.Ed25519).Sign(seed.Span, op.SignedHash().ToArray()),
        };

    public static WorkProof Signed(this WorkProof proof, ReadOnlyMemory<byte> seed, SignatureScheme? signatures = null)
        => proof with
        {
            Signature = (signatures ?? SignatureScheme.Ed25519).Sign(seed.Span, proof.Summary().SignedHash().ToArray()),
        };

    public static Request Signed(this Request request, ReadOnlyMemory<byte> seed)
        => request with { Signature = Sign(seed, request.RequestHash()) };

    static byte[] Sign(ReadOnlyMemory<byte> seed, Bytes32 message) => Ed25519.Sign(seed.Span, message.ToArray());
}
