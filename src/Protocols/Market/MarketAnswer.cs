using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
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

    public MarketHead Head => new(Balance.Header.Number, Balance.Header.Timestamp, Summary);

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
    };

    public void Write(CanonicalWriter writer)
    {
        Balance.Write(writer);
        Trail.Write(writer);
        writer.B32(LevelRoot);
        Summary.Write(writer);
        Canonical.WriteList(writer, Escrows);
        Canonical.WriteList(writer, Offers);
        Canonical.WriteList(writer, Deals);
    }

    public static MarketAnswer Read(ref CanonicalReader reader) => new(
        LightBalance.Read(ref reader), VoterTrail.Read(ref reader), reader.B32(), MarketSummary.Read(ref reader),
        Canonical.ReadList<ProvedRange<Escrow>>(ref reader, MarketQuery.RangesMax, RangeBytesMin),
        Canonical.ReadList<ProvedRange<StorageOffer>>(ref reader, MarketQuery.RangesMax, RangeBytesMin),
        Canonical.ReadList<ProvedRange<ChainDeal>>(ref reader, MarketQuery.RangesMax, RangeBytesMin));
}
