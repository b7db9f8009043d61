using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>Extends a <see cref="MarketQuery"/> with a page of its owner's coins, which go by falling amount and then
/// by id, and with coins of any owner.</summary>
/// <param name="Ids">The coins to look up.</param>
sealed record CoinQuery(IReadOnlyList<Bytes32> Ids)
{
    public const int PageCoins = LightBalance.CoinsMax, IdsMax = 768;

    /// <summary>The last coin of the previous page.</summary>
    public (UInt128 Amount, Bytes32 Id) After { get; init; } = (UInt128.MaxValue, default);

    /// <summary>If it is not zero, the coins are looked up in the first state that lacks this one.</summary>
    public Bytes32 Spent { get; init; }

    public bool Follows(Coin coin) => coin.Amount < After.Amount || (coin.Amount == After.Amount && coin.Id > After.Id);

    public void Write(CanonicalWriter writer)
    {
        Canonical.WriteHashes(writer, Ids);
        writer.U128(After.Amount);
        writer.B32(After.Id);
        writer.B32(Spent);
    }

    public static CoinQuery Read(ref CanonicalReader reader)
        => new(Canonical.ReadHashes(ref reader, IdsMax))
        { After = (reader.U128(), reader.B32()), Spent = reader.B32() };
}

/// <summary>The part of an answer that a <see cref="CoinQuery"/> adds.</summary>
/// <param name="Level">The final frame's. It has no proof: a wrong one only gets requests refused.</param>
/// <param name="Found">Those of the coins that are unspent. A node can omit some, but cannot invent any.</param>
/// <param name="Trace">Null unless it was asked for, and the node still has the frames.</param>
sealed record CoinProofs(int Level, IReadOnlyList<ProvedCoin> Found, CoinTrace? Trace)
{
    public bool Proves(CoinQuery query, LightBalance balance)
        => balance.Coins.All(proved => query.Follows(proved.Coin))
            && Found.All(proved => proved.IsIn(balance.LedgerRoot))
            && Trace?.Proves(query, balance.Header) != false;

    public void Write(CanonicalWriter writer)
    {
        writer.U8((byte)Level);
        Canonical.WriteList(writer, Found);
        writer.Flag(Trace is not null);
        Trace?.Write(writer);
    }

    public static CoinProofs Read(ref CanonicalReader reader) => new(reader.U8(),
        Canonical.ReadList<ProvedCoin>(ref reader, CoinQuery.IdsMax, ProvedCoin.BytesMin),
        reader.Flag() ? CoinTrace.Read(ref reader) : null);
}

/// <summary>The body of <see cref="MarketCall.Coins"/>.</summary>
sealed record CoinCall(MarketQuery Query) : ICanonical<CoinCall>
{
    public void Write(CanonicalWriter writer)
    {
        Query.Coins!.Write(writer);
        Query.Write(writer);
    }

    public static CoinCall Read(ref CanonicalReader reader)
    {
        var coins = CoinQuery.Read(ref reader);
        return new(MarketQuery.Read(ref reader) with { Coins = coins });
    }
}

/// <summary>The body of the response to a <see cref="CoinCall"/>.</summary>
sealed record CoinReply(MarketAnswer Answer) : ICanonical<CoinReply>
{
    public void Write(CanonicalWriter writer)
    {
        Answer.Coins!.Write(writer);
        Answer.Write(writer);
    }

    public static CoinReply Read(ref CanonicalReader reader)
    {
        var coins = CoinProofs.Read(ref reader);
        return new(MarketAnswer.Read(ref reader) with { Coins = coins });
    }
}
