using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

enum ValidatorStatus : byte
{
    Active,

    /// <summary>It has asked to leave, and may register again.</summary>
    Left,

    /// <summary>It equivocated, and its bond was burned.</summary>
    Slashed,
}

/// <summary>The chain's record of a holder that validates. Like its escrow, it is never removed.</summary>
/// <param name="Owner">The address of the holder's bond key, and its key in the map.</param>
/// <param name="Key">The newest signing key.</param>
/// <param name="Addresses">Where it serves the chain while it has a seat.</param>
sealed record Validator(Bytes32 Owner, Bytes32 Key, IReadOnlyList<string> Addresses) : ICanonical<Validator>
{
    public const int BytesMin = 2 * Bytes32.Length;

    const int StakesMax = (int)ValidatorTerms.LookbackEpochs + 2;

    static readonly TaggedHash Tag = new("qa/validator");

    /// <summary>The number of its requests to register or leave so far.</summary>
    public uint Sequence { get; init; }

    public ValidatorStatus Status { get; init; }

    /// <summary>The seats that it has, under any of its keys.</summary>
    public int Seats { get; init; }

    /// <summary>The seats that it has won and not yet taken.</summary>
    public int Draws { get; init; }

    /// <summary>Without a seat, its bond is locked until this frame is final.</summary>
    public ulong LockedUntil { get; init; }

    /// <summary>The bond that it lost by equivocating.</summary>
    public UInt128 SlashedUnits { get; init; }

    public ValidatorEarnings Pay { get; init; }

    /// <summary>Its stake after each recent epoch that changed it, oldest first. Draws read an earlier epoch from
    /// here, so the state needs no copies of the power table.</summary>
    public ImmutableArray<Stake> Stakes { get; private init; } = [];

    public Stake Stake => Stakes.LastOrDefault();

    /// <summary>Whether it may take a seat: it is Active, and its offer stands.</summary>
    public bool IsCandidate => Stake.Bond > 0;

    /// <summary>Whether it must follow the chain.</summary>
    public bool IsNeeded => Seats > 0 || Draws > 0;

    public bool IsLocked(ulong final) => Seats > 0 || final < LockedUntil;

    /// <summary>Its stake at the start of a recent epoch.</summary>
    public Stake StakeBefore(ulong epoch)
    {
        var index = Stakes.Length - 1;
        while (index >= 0 && Stakes[index].Epoch >= epoch)
            index--;
        return index < 0 ? default : Stakes[index];
    }

    public Validator With(Stake stake, ulong epoch)
    {
        var outdated = Stakes.Count(old => old.Epoch + ValidatorTerms.LookbackEpochs < epoch) - 1;
        var kept = Stakes.Skip(outdated).Where(old => old.Epoch < epoch);
        return stake == Stake ? this : this with { Stakes = [.. kept, stake with { Epoch = epoch }] };
    }

    public Validator WithBond(UInt128 bond, ulong epoch) => With(Stake with { Bond = bond }, epoch);

    public Bytes32 ValueHash() => Tag.Of(output => Write(new CanonicalWriter(output)));

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Owner);
        writer.B32(Key);
        StorageOffer.WriteAddresses(writer, Addresses);
        writer.U32(Sequence);
        writer.U8((byte)Status);
        writer.U16((ushort)Seats);
        writer.U16((ushort)Draws);
        writer.U64(LockedUntil);
        writer.U128(SlashedUnits);
        Pay.Write(writer);
        writer.Count(Stakes.Length);
        foreach (var stake in Stakes)
            stake.Write(writer);
    }

    public static Validator Read(ref CanonicalReader reader)
    {
        var validator = new Validator(reader.B32(), reader.B32(), StorageOffer.ReadAddresses(ref reader))
        {
            Sequence = reader.U32(),
            Status = (ValidatorStatus)reader.U8(),
            Seats = reader.U16(),
            Draws = reader.U16(),
            LockedUntil = reader.U64(),
            SlashedUnits = reader.U128(),
            Pay = ValidatorEarnings.Read(ref reader),
            Stakes = [.. reader.List(StakesMax, Stake.BytesExact, Stake.Read)],
        };
        if (validator.Status > ValidatorStatus.Slashed)
            reader.Fail();
        return validator;
    }
}

/// <summary>A signing key that was registered. It is never removed, so no key is registered twice.</summary>
/// <param name="Owner">That of its validator.</param>
/// <param name="LiableUntil">Evidence against it is valid until this frame is final. Zero before its first seat.
/// </param>
sealed record SigningKey(Bytes32 PublicKey, Bytes32 Owner, ulong LiableUntil = 0) : ICanonical<SigningKey>
{
    public const int BytesExact = (2 * Bytes32.Length) + 8;

    static readonly TaggedHash Tag = new("qa/val/key");

    public Bytes32 Address => ChainHashes.AddressOf(PublicKey);

    public Bytes32 ValueHash() => Tag.Of(output => Write(new CanonicalWriter(output)));

    public void Write(CanonicalWriter writer)
    {
        writer.B32(PublicKey);
        writer.B32(Owner);
        writer.U64(LiableUntil);
    }

    public static SigningKey Read(ref CanonicalReader reader) => new(reader.B32(), reader.B32(), reader.U64());
}
