using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>A market request that concerns open consensus.</summary>
interface IValidatorRequest : IMarketRequest;

/// <summary>An Active member's vote to open consensus on these terms. It replaces its earlier vote.</summary>
/// <param name="TargetPower">The validators' total power, in units, at which the founders keep no seat.</param>
/// <param name="BondMin">The least bond of a validator, in units.</param>
sealed record ConsensusVote(UInt128 TargetPower, UInt128 BondMin) : IValidatorRequest, ICanonical<ConsensusVote>
{
    public const int BytesExact = 2 * 16;

    public RequestKind Kind => RequestKind.OpenConsensus;

    public Bytes32 Subject => default;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.U128(TargetPower);
        writer.U128(BondMin);
    }

    public static ConsensusVote Read(ref CanonicalReader reader)
    {
        var vote = new ConsensusVote(reader.U128(), reader.U128());
        if (vote.TargetPower == 0 || vote.BondMin == 0)
            reader.Fail();
        return vote;
    }
}

/// <summary>A holder becomes a validator, or changes its signing key or addresses. Its bond key signs the request.
/// </summary>
/// <param name="Sequence">That of the validator's record, so that a delayed request cannot undo a later one.</param>
/// <param name="Key">The public signing key.</param>
/// <param name="Addresses">Multiaddresses, with the limits of an offer's.</param>
/// <param name="Possession">The signing key's signature, so that nobody can register the key of another.</param>
sealed record RegisterValidator(uint Sequence, Bytes32 Key, IReadOnlyList<string> Addresses, byte[] Possession)
    : IValidatorRequest, ICanonical<RegisterValidator>
{
    static readonly TaggedHash Tag = new("qa/val/possess");

    public RequestKind Kind => RequestKind.RegisterValidator;

    public Bytes32 Subject => default;

    public static RegisterValidator Create(
        Bytes32 filter, Bytes32 bondKey, uint sequence, ReadOnlySpan<byte> signingSeed, IReadOnlyList<string> addresses,
        SignatureScheme? signatures = null)
        => new(sequence, new Bytes32(Ed25519.PublicKeyFromSeed(signingSeed)), addresses,
            (signatures ?? SignatureScheme.Ed25519).Sign(signingSeed, Digest(filter, bondKey)));

    public bool ProvesPossession(Bytes32 filter, Bytes32 bondKey, SignatureScheme signatures)
        => signatures.Verify(Key.ToArray(), Digest(filter, bondKey), Possession);

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.U32(Sequence);
        writer.B32(Key);
        StorageOffer.WriteAddresses(writer, Addresses);
        writer.Raw(Possession);
    }

    public static RegisterValidator Read(ref CanonicalReader reader)
    {
        var request = new RegisterValidator(reader.U32(), reader.B32(), StorageOffer.ReadAddresses(ref reader),
            reader.Raw(FrameLimits.SignatureBytes).ToArray());
        if (request.Addresses.Count == 0)
            reader.Fail();
        return request;
    }

    static byte[] Digest(Bytes32 filter, Bytes32 bondKey)
        => Tag.Of([.. filter.ToArray(), .. bondKey.ToArray()]).ToArray();
}

/// <summary>A validator gives up its power, and its seats are drawn again. Its bond key signs the request.</summary>
/// <param name="Sequence">That of the validator's record.</param>
sealed record LeaveValidators(uint Sequence) : IValidatorRequest, ICanonical<LeaveValidators>
{
    public RequestKind Kind => RequestKind.LeaveValidators;

    public Bytes32 Subject => default;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer) => writer.U32(Sequence);

    public static LeaveValidators Read(ref CanonicalReader reader) => new(reader.U32());
}

/// <summary>A validator accepts the seats that it won with this seed. Its signing key signs the request.</summary>
sealed record ConfirmSeats(Bytes32 Seed) : IValidatorRequest, ICanonical<ConfirmSeats>
{
    public RequestKind Kind => RequestKind.ConfirmSeats;

    public Bytes32 Subject => Seed;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer) => writer.B32(Seed);

    public static ConfirmSeats Read(ref CanonicalReader reader) => new(reader.B32());
}
