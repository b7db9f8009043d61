using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>The records of one range or its first page, with the proof that none is missing.</summary>
sealed record ProvedRange<T>(IReadOnlyList<T> Records, MapRangeProof Proof) : ICanonical<ProvedRange<T>>
    where T : class, ICanonical<T>
{
    public void Write(CanonicalWriter writer)
    {
        Canonical.WriteList(writer, Records);
        Proof.Write(writer);
    }

    public static ProvedRange<T> Read(ref CanonicalReader reader) => new(
        Canonical.ReadList<T>(ref reader, MarketQuery.RecordsMax, Bytes32.Length), MapRangeProof.Read(ref reader));
}

/// <summary>The unverified answer to a <see cref="MarketQuery"/>, with one item for each of its ranges.</summary>
/// <param name="Balance">The final header with its certificate, and the coins.</param>
/// <param name="LevelRoot">The sibling of the summary's root in the chain's state.</param>
sealed record MarketAnswer(
    LightBalance Balance, VoterTrail Trail, Bytes32 LevelRoot, MarketSummary Summary,
    IReadOnlyList<ProvedRange<Escrow>> Escrows, IReadOnlyList<ProvedRange<StorageOffer>> Offers,
    IReadOnlyList<ProvedRange<ChainDeal>> Deals) : ICanonical<MarketAnswer>
{
    const int RangeBytesMin = 4 + 1 + 1;

    /// <summary>Set if the query asked for validators, and a member has voted to open consensus.</summary>
    public SeatProof? Seats { get; init; }

    public IReadOnlyList<ProvedRange<Validator>> Validators { get; init; } = [];

    /// <summary>Set if the query had a <see cref="CoinQuery"/>.</summary>
    public CoinProofs? Coins { get; init; }

    /// <summary>Null until consensus is open.</summary>
    public SeatLink? Link => Seats is { Committee.Seats.IsEmpty: false }
        ? new SeatLink(Balance.Certificate, Balance.Header, Seats) : null;

    public MarketHead Head => new(Balance.Header.Number, Balance.Header.Timestamp, Summary)
    { Selector = Balance.Header.Selector(), Chain = ChainId.Of(Balance.Header.Filter) };

    public SeatList ToSeats() => new(Head, Seats?.Summary.Opening ?? Opening.None, Seats?.Committee ?? Committee.None,
        [.. Validators.SelectMany(static range => range.Records)]);

    public OfferList ToOffers() => new(Head, [.. Offers.SelectMany(static range => range.Records)]);

    /// <summary>For the query of an account or holder with this address.</summary>
    public MarketPosition ToPosition(Bytes32 owner) => new(Head,
        Escrows.SelectMany(static range => range.Records).FirstOrDefault(one => one.Owner == owner) ?? new(owner),
        Offers.SelectMany(static range => range.Records).FirstOrDefault(),
        [.. Deals.SelectMany(static range => range.Records)],
        [.. Balance.Coins.Select(static proved => proved.Coin)])
    {
        Certificates = [.. Escrows.SelectMany(static range => range.Records).Select(static one => one.Certificate)
            .OfType<KeyCertificate>()],
        Validator = Validators.SelectMany(static range => range.Records).FirstOrDefault(one => one.Owner == owner),
    };

    /// <summary>For the answer to a <see cref="CoinQuery"/>.</summary>
    public CoinStatement ToStatement(Bytes32 owner)
    {
        var position = ToPosition(owner);
        return new(position.Head, position.Escrow, position.Coins)
        {
            IsPartial = position.Coins.Count >= CoinQuery.PageCoins,
            Level = Coins!.Level,
            Pulse = Balance.Header.MasterNumber,
            Found = [.. Coins.Found.Select(static proved => proved.Coin)],
        };
    }

    public void Write(CanonicalWriter writer)
    {
        Balance.Write(writer);
        Trail.Write(writer);
        writer.B32(LevelRoot);
        Summary.Write(writer);
        Canonical.WriteList(writer, Escrows);
        Canonical.WriteList(writer, Offers);
        Canonical.WriteList(writer, Deals);
        if (Seats is null)
            return;
        Seats.Write(writer);
        Canonical.WriteList(writer, Validators);
    }

    public static MarketAnswer Read(ref CanonicalReader reader)
    {
        var answer = new MarketAnswer(
            LightBalance.Read(ref reader), VoterTrail.Read(ref reader), reader.B32(), MarketSummary.Read(ref reader),
            ReadRanges<Escrow>(ref reader), ReadRanges<StorageOffer>(ref reader), ReadRanges<ChainDeal>(ref reader));
        return reader.Remaining == 0 ? answer
            : answer with { Seats = SeatProof.Read(ref reader), Validators = ReadRanges<Validator>(ref reader) };
    }

    static IReadOnlyList<ProvedRange<T>> ReadRanges<T>(ref CanonicalReader reader) where T : class, ICanonical<T>
        => Canonical.ReadList<ProvedRange<T>>(ref reader, MarketQuery.RangesMax, RangeBytesMin);
}
