using System.Collections.Immutable;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Open consensus's part of a chain state. It is immutable, and shared between frames.</summary>
sealed record ValidatorState : ICanonical<ValidatorState>
{
    static readonly TaggedHash RestTag = new("qa/val/rest");

    public static ValidatorState None { get; } = new();

    public Opening Opening { get; init; } = Opening.None;

    public Committee Committee { get; init; } = Committee.None;

    public Rotation Rotation { get; init; } = Rotation.None;

    public SeatHandover Handover { get; init; } = SeatHandover.None;

    public EpochSeeds Seeds { get; init; } = EpochSeeds.None;

    /// <summary>The founders that have equivocated. Their seats go to the others, while there are any.</summary>
    public ImmutableSortedSet<Bytes32> Expelled { get; init; } = [];

    /// <summary>What frames have emitted for votes that are not tallied yet.</summary>
    public ScoredUnits Pot { get; init; }

    /// <summary>By <see cref="Validator.Owner"/>.</summary>
    public MerkleMap<Validator> Registry { get; private init; } = new(static validator => validator.ValueHash());

    /// <summary>By <see cref="SigningKey.Address"/>.</summary>
    public MerkleMap<SigningKey> Keys { get; private init; } = new(static key => key.ValueHash());

    /// <summary>Whether no member has voted to open consensus. Such a state is neither hashed nor stored.</summary>
    public bool IsEmpty => !IsScheduled && Opening.Votes.Count == 0;

    /// <summary>Whether the vote has passed, so that holders can register.</summary>
    public bool IsScheduled => Opening.IsScheduled;

    /// <summary>Whether the seats lead and finalize the children of this state's frame.</summary>
    public bool IsOpen => !Committee.Seats.IsEmpty;

    /// <summary>The validators that have a seat or have won one.</summary>
    public IEnumerable<Validator> Needed => Committee.Seats.Where(static seat => !seat.IsFounder)
        .Select(static seat => seat.Owner).Union(Rotation.Winners).Select(Registry.Find).OfType<Validator>();

    public ValidatorSummary Summary => new(Opening, Committee.Root, Registry.Root, RestTag.Of(output =>
    {
        var writer = new CanonicalWriter(output);
        writer.B32(Keys.Root);
        WriteRest(writer);
    }));

    /// <summary>The validator that registered this signing address, even if it has replaced the key.</summary>
    public Validator? SignerAt(Bytes32 address) => Keys.Find(address) is { } key ? Registry.Find(key.Owner) : null;

    /// <summary>The public key of a signing address, if evidence against it would have an effect.</summary>
    public Bytes32? LiableKey(Bytes32 address, ulong final)
    {
        if (Keys.Find(address) is not { } key)
            return Expelled.Contains(address) ? null : Committee.Find(address)?.Key;
        var isLiable = final < key.LiableUntil && Registry.Find(key.Owner)!.Status != ValidatorStatus.Slashed;
        return isLiable ? key.PublicKey : null;
    }

    /// <summary>The requests with which a validator accepts the seats that it has won.</summary>
    public IEnumerable<ConfirmSeats> ConfirmationsDue(Bytes32 owner) => Rotation.Draws
        .Where(draw => draw.Winner == owner && !draw.IsConfirmed)
        .Select(static draw => new ConfirmSeats(draw.Seed)).Distinct();

    public ValidatorState With(Validator validator) => Registry.Find(validator.Owner) == validator ? this
        : this with { Registry = Registry.With(validator.Owner, validator) };

    public ValidatorState With(SigningKey key) => this with { Keys = Keys.With(key.Address, key) };

    /// <summary>Replaces both maps. This is fastest with records in the order of their keys.</summary>
    public ValidatorState WithRecords(IEnumerable<Validator> validators, IEnumerable<SigningKey> keys) => this with
    {
        Registry = None.Registry.WithAll(validators, static validator => validator.Owner),
        Keys = None.Keys.WithAll(keys, static key => key.Address),
    };

    public void Write(CanonicalWriter writer)
    {
        Opening.Write(writer);
        Committee.Write(writer);
        WriteRest(writer);
        Canonical.WriteList<Validator>(writer, [.. Registry]);
        Canonical.WriteList<SigningKey>(writer, [.. Keys]);
    }

    public static ValidatorState Read(ref CanonicalReader reader) => new ValidatorState
    {
        Opening = Opening.Read(ref reader),
        Committee = Committee.Read(ref reader),
        Rotation = Rotation.Read(ref reader),
        Handover = SeatHandover.Read(ref reader),
        Seeds = EpochSeeds.Read(ref reader),
        Expelled = [.. Canonical.ReadHashes(ref reader, ConsensusLimits.MembersMax)],
        Pot = ScoredUnits.Read(ref reader),
    }.WithRecords(Canonical.ReadList<Validator>(ref reader, int.MaxValue, Validator.BytesMin),
        Canonical.ReadList<SigningKey>(ref reader, int.MaxValue, SigningKey.BytesExact));

    void WriteRest(CanonicalWriter writer)
    {
        Rotation.Write(writer);
        Handover.Write(writer);
        Seeds.Write(writer);
        Canonical.WriteHashes(writer, Expelled);
        Pot.Write(writer);
    }
}

/// <summary>What the root of a <see cref="ValidatorState"/> commits to. A light client verifies the seats and the
/// records of validators against these roots.</summary>
sealed record ValidatorSummary(Opening Opening, Bytes32 CommitteeRoot, Bytes32 RegistryRoot, Bytes32 RestRoot)
    : ICanonical<ValidatorSummary>
{
    static readonly TaggedHash Tag = new("qa/val/state");

    public Bytes32 Root => Tag.Of(Canonical.ToArray(this));

    public void Write(CanonicalWriter writer)
    {
        Opening.Write(writer);
        writer.B32(CommitteeRoot);
        writer.B32(RegistryRoot);
        writer.B32(RestRoot);
    }

    public static ValidatorSummary Read(ref CanonicalReader reader)
        => new(Opening.Read(ref reader), reader.B32(), reader.B32(), reader.B32());
}
