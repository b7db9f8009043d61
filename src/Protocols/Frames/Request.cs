using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>What a request asks for. <see cref="HypergraphOps"/> is refused as <see cref="FrameReject.BadRequest"/>.
/// </summary>
enum RequestKind : byte
{
    Transfer = 1,
    Split = 2,
    Merge = 3,
    MintClaim = 4,
    ShardUpdate = 5,
    HypergraphOps = 6,
    PcasCommit = 7,
    PcasReveal = 8,
    PcasVeto = 9,
    Reshard = 10,
    SetDeal = 11,
    ProveDeal = 12,
    EndDeal = 13,
    FundEscrow = 14,
    WithdrawEscrow = 15,
    Offer = 16,
    CommitManifest = 17,
    OpenMarket = 18,
    OpenConsensus = 19,
    RegisterValidator = 20,
    LeaveValidators = 21,
    ConfirmSeats = 22,
    SeedStep = 23,
    ReplaceKey = 24,
    RaiseLevel = 25,
    Redeem = 26,
    ReleaseAllowance = 27,
    Pay = 28,
    Ticket = 29,
}

/// <summary>The body of a <see cref="Request"/> of its <see cref="Kind"/>.</summary>
interface IRequestBody
{
    RequestKind Kind { get; }

    byte[] ToArray();
}

/// <summary>A signed request to a chain.</summary>
/// <param name="Filter">The chain.</param>
/// <param name="Kind">See <see cref="RequestKind"/>; kept as read.</param>
/// <param name="Nonce">An arbitrary value that distinguishes otherwise equal requests.</param>
/// <param name="Body">Canonical, by kind.</param>
/// <param name="FeeCoin">Zero for none.</param>
/// <param name="Fee">Units.</param>
/// <param name="Expires">The last frame that may include it, at most 1,024 ahead.</param>
/// <param name="PublicKey">The signer.</param>
/// <param name="Signature">Ed25519 over the request hash.</param>
sealed record Request(
    Bytes32 Filter, byte Kind, ulong Nonce, ReadOnlyMemory<byte> Body, Bytes32 FeeCoin, UInt128 Fee, ulong Expires,
    Bytes32 PublicKey, ReadOnlyMemory<byte> Signature) : ICanonical<Request>
{
    internal const int BytesMin = 32 + 1 + 8 + 4 + 32 + 16 + 8 + 32 + FrameLimits.SignatureBytes;

    RecordHash _hash;

    /// <summary>The length of its encoding.</summary>
    internal int SizeBytes => BytesMin + Body.Length;

    /// <summary>H_qa/req(C(1-8)), which is also what is signed.</summary>
    public Bytes32 RequestHash() => _hash.Of(this, static request => ChainHashes.Request.Of(request.WriteContent));

    /// <summary>Decodes the body; null if it is not a valid record of this type.</summary>
    public T? BodyAs<T>() where T : class, ICanonical<T> => Canonical.TryRead<T>(Body.Span, out var body) ? body : null;

    public void Write(CanonicalWriter writer)
    {
        WriteContent(writer);
        writer.Raw(Signature.Span);
    }

    public static Request Read(ref CanonicalReader reader) => new(
        reader.B32(), reader.U8(), reader.U64(), reader.Bytes(FrameLimits.RequestBytesMax).ToArray(), reader.B32(),
        reader.U128(), reader.U64(), reader.B32(), reader.Raw(FrameLimits.SignatureBytes).ToArray());

    void WriteContent(IBufferWriter<byte> output) => WriteContent(new CanonicalWriter(output));

    void WriteContent(CanonicalWriter writer)
    {
        writer.B32(Filter);
        writer.U8(Kind);
        writer.U64(Nonce);
        writer.Bytes(Body.Span);
        writer.B32(FeeCoin);
        writer.U128(Fee);
        writer.U64(Expires);
        writer.B32(PublicKey);
    }
}
