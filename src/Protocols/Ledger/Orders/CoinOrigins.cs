using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>Asks for the requests of some frames that may have made coins for an owner. A coin's id derives from the
/// hash of its request, so the answer proves who has signed it.</summary>
/// <param name="Signer">The public key with which the owner signs.</param>
sealed record OriginQuery(Bytes32 Owner, Bytes32 Signer, IReadOnlyList<ulong> Frames) : ICanonical<OriginQuery>
{
    public const int FramesMax = 64, CoinsMax = 1_024;

    /// <summary>Asks about as many of the coins as it can, from the first on.</summary>
    public static OriginQuery For(Bytes32 owner, Bytes32 signer, IEnumerable<Coin> coins)
        => new(owner, signer, [.. coins.Select(static coin => coin.OriginFrame).Distinct().Take(FramesMax)]);

    public bool Matches(Request request) => request.PublicKey == Signer
        || ((RequestKind)request.Kind is RequestKind.Pay or RequestKind.Transfer
            && request.Body.Span.IndexOf(Owner.ToArray()) >= 0);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Owner);
        writer.B32(Signer);
        writer.Count(Frames.Count);
        foreach (var frame in Frames)
            writer.U64(frame);
    }

    public static OriginQuery Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.B32(), reader.List(FramesMax, sizeof(ulong), static (ref one) => one.U64()));
}

/// <summary>The answer to an <see cref="OriginQuery"/>. A node can omit requests, but cannot invent an origin.
/// </summary>
sealed record CoinOrigins(IReadOnlyList<Request> Requests) : ICanonical<CoinOrigins>
{
    public const int RequestsMax = 256;

    /// <summary>What each coin is to its owner, by id, as far as the requests show it.</summary>
    /// <param name="ownKeys">The owner's public key, and that of its signer.</param>
    public Dictionary<Bytes32, HistoryKind> KindsOf(IEnumerable<Coin> coins, params Bytes32[] ownKeys) => (
        from coin in coins
        let origin = Requests.FirstOrDefault(
            one => Coin.Of(one.RequestHash(), coin.OriginSeq, coin.Amount, coin.Owner, 0).Id == coin.Id)
        where origin is not null
        select (coin.Id, (RequestKind)origin.Kind == RequestKind.WithdrawEscrow ? HistoryKind.Claimed
            : ownKeys.Contains(origin.PublicKey) ? HistoryKind.Change : HistoryKind.Received)).ToDictionary();

    public void Write(CanonicalWriter writer) => Canonical.WriteList(writer, Requests);

    public static CoinOrigins Read(ref CanonicalReader reader)
        => new(Canonical.ReadList<Request>(ref reader, RequestsMax, Request.BytesMin));
}
