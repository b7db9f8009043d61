using System.Text;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Orders;

namespace QuilActors.Protocols.Market;

/// <summary>The first byte of a request.</summary>
enum MarketCall : byte
{
    Query = 1,
    Submit = 2,
    Genesis = 3,
    Trail = 4,
    Level = 5,
    Coins = 6,
    Origins = 7,
}

/// <summary>The first byte of a response. Any but <see cref="Ok"/> is followed by a reason.</summary>
enum MarketReply : byte
{
    Ok,

    /// <summary>The node cannot answer now.</summary>
    Unavailable,

    /// <summary>The request is malformed, or would fail on the chain.</summary>
    Refused,

    /// <summary>Consensus is open, so a query must have <see cref="MarketQuery.Validators"/>.</summary>
    Opened,
}

/// <summary>The framing of the protocol by which visitors read a market and submit requests to it.</summary>
static class MarketWire
{
    public const string ProtocolId = "/quilactors/market/1";

    public const int RequestBytesMax = 32 << 10, ResponseBytesMax = 4 << 20;

    const int ReasonBytesMax = 200;

    public static byte[] Encode(MarketQuery query) => query.Coins is null
        ? [(byte)MarketCall.Query, .. Canonical.ToArray(query)]
        : [(byte)MarketCall.Coins, .. Canonical.ToArray(new CoinCall(query))];

    public static byte[] Encode(TrailQuery query) => [(byte)MarketCall.Trail, .. Canonical.ToArray(query)];

    public static byte[] Encode(OriginQuery query) => [(byte)MarketCall.Origins, .. Canonical.ToArray(query)];

    public static byte[] Encode(Request request) => [(byte)MarketCall.Submit, .. Canonical.ToArray(request)];

    public static byte[] Encode(MarketAnswer answer)
        => [(byte)MarketReply.Ok,
            .. answer.Coins is null ? Canonical.ToArray(answer) : Canonical.ToArray(new CoinReply(answer))];

    public static byte[] Encode(MarketReply reply, string reason) => [(byte)reply, .. Encoding.ASCII.GetBytes(reason)];

    /// <returns>A query, a <see cref="Request"/> or a <see cref="MarketCall"/> without a body; null if malformed.
    /// </returns>
    public static object? ReadCall(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [(byte)MarketCall.Query, .. var body] when Canonical.TryRead<MarketQuery>(body, out var query) => query,
        [(byte)MarketCall.Coins, .. var body] when Canonical.TryRead<CoinCall>(body, out var call) => call.Query,
        [(byte)MarketCall.Submit, .. var body] when Canonical.TryRead<Request>(body, out var request) => request,
        [(byte)MarketCall.Trail, .. var body] when Canonical.TryRead<TrailQuery>(body, out var trail) => trail,
        [(byte)MarketCall.Origins, .. var body] when Canonical.TryRead<OriginQuery>(body, out var origins) => origins,
        [(byte)MarketCall.Genesis] => MarketCall.Genesis,
        [(byte)MarketCall.Level] => MarketCall.Level,
        _ => null,
    };

    /// <summary>A stranger's text reaches logs and terminals, so it must be short and printable.</summary>
    public static string ReasonOf(ReadOnlySpan<byte> response)
        => response is [_, .. { Length: > 0 and <= ReasonBytesMax } text]
            && !text.ContainsAnyExceptInRange((byte)' ', (byte)'~')
            ? Encoding.ASCII.GetString(text)
            : "the response is malformed";
}
