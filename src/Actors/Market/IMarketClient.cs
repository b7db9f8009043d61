using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Market;

/// <summary>A value, or a sentence for an operator that says why there is none.</summary>
readonly record struct MarketResult<T>(T? Value, string? Failure)
    where T : class
{
    [MemberNotNullWhen(true, nameof(Value))]
    [MemberNotNullWhen(false, nameof(Failure))]
    public bool IsOk => Failure is null;

    public static implicit operator MarketResult<T>(T value) => new(value, null);

    public static implicit operator MarketResult<T>(string failure) => new(null, failure);
}

/// <summary>Reads a market's final state and submits requests to it. Failures are returned, not thrown.</summary>
interface IMarketClient
{
    Genesis Genesis { get; }

    MarketTrust Trust { get; }

    /// <summary>The escrow, the coins and all deals of an account.</summary>
    Task<MarketResult<MarketPosition>> AccountAsync(Bytes32 accountKey);

    /// <param name="accounts">Those whose deals with the holder are read; at most
    /// <see cref="MarketQuery.AccountsMax"/>.</param>
    Task<MarketResult<MarketPosition>> HolderAsync(Bytes32 holderKey, IReadOnlyList<Bytes32> accounts);

    /// <summary>The escrow and the coins of any address.</summary>
    /// <param name="ids">Coins of any owner to look up; at most <see cref="CoinQuery.IdsMax"/>.</param>
    Task<MarketResult<CoinStatement>> CoinsAsync(Bytes32 address, IReadOnlyList<Bytes32>? ids = null);

    /// <summary>Null if none of the nodes that were asked has the frames in which the coin was spent.</summary>
    Task<CoinTrace?> TraceAsync(CoinQuery query);

    /// <summary>Empty if no node that was asked has the frames.</summary>
    Task<CoinOrigins> OriginsAsync(OriginQuery query);

    /// <summary>All offers, which can be megabytes.</summary>
    Task<MarketResult<OfferList>> OffersAsync();

    /// <param name="holders">At most <see cref="MarketQuery.RangesMax"/> public keys.</param>
    Task<MarketResult<OfferList>> OffersAsync(IReadOnlyList<Bytes32> holders);

    /// <summary>The seats, and the records of those of these owners that have registered.</summary>
    /// <param name="owners">At most <see cref="MarketQuery.RangesMax"/> addresses; null for all with a seat.</param>
    Task<MarketResult<SeatList>> SeatsAsync(IEnumerable<Bytes32>? owners = null);

    /// <summary>What one node says of the level. It has no proof, so it is only for an operator to read.</summary>
    Task<LevelStanding> LevelAsync();

    /// <summary>Signs and submits a request that expires <see cref="MarketHead.RequestFrames"/> after the head. Only a
    /// later read shows whether it took effect.</summary>
    /// <returns>Null if a node says that it has pooled the request.</returns>
    Task<string?> SubmitAsync(IRequestBody body, MarketHead head, Bytes32 signerKey, Func<Request, Request> sign);

    /// <summary>Submits a signed request.</summary>
    /// <returns>Null if a node says that it has pooled the request.</returns>
    Task<string?> SubmitAsync(Request request);
}
