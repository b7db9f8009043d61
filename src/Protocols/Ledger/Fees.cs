using System.Numerics;
using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Ledger;

/// <summary>The minimum fees at one state of a chain. Fees are burned. The default value charges none.</summary>
/// <param name="EmissionDifficulty">T of the emission formula.</param>
/// <param name="WorldStateBytes">W; it counts as at least 1 GiB, as in the emission.</param>
readonly record struct Fees(ulong EmissionDifficulty, ulong WorldStateBytes)
{
    /// <summary>What a coin counts as, because every node keeps it in memory.</summary>
    internal const int CoinBytes = 1_024;

    public bool AreAsked => EmissionDifficulty > 0;

    /// <summary>From level 8, a request also pays for the coins that it makes beyond those that it spends.</summary>
    internal bool CountsCoins { get; init; }

    /// <summary>Shard requests are free as a duty of members, and claims because they create an owner's first
    /// coin.</summary>
    public static bool IsFree(RequestKind kind)
        => kind is RequestKind.ShardUpdate or RequestKind.MintClaim or RequestKind.Reshard;

    public UInt128 Of(IRequestBody body) => AreAsked ? Of(body.Kind, body.ToArray().Length + BytesOfCoins(body)) : 0;

    public UInt128 Of(Request request) => !AreAsked ? 0 : Of((RequestKind)request.Kind, request.Body.Length
        + (RequestKind)request.Kind switch
        {
            RequestKind.Split => BytesOfCoins(request.BodyAs<Split>()),
            RequestKind.Pay => BytesOfCoins(request.BodyAs<Pay>()),
            _ => 0,
        });

    int BytesOfCoins(IRequestBody? body) => !CountsCoins ? 0 : CoinBytes * Math.Max(0, body switch
    {
        Split split => split.Amounts.Count - 1,
        Pay pay => pay.Outputs.Count - pay.Inputs.Count,
        _ => 0,
    });

    /// <summary>max((B(W) - B(W + a))^2 / W, a) for a request of a bytes.</summary>
    UInt128 Of(RequestKind kind, int bodyBytes)
    {
        if (IsFree(kind))
            return 0;
        BigInteger world = Math.Max(WorldStateBytes, ScoreUnitReward.WorldStateBytesMin);
        var bytes = Request.BytesMin + bodyBytes;
        BigInteger fall = Emission.Basis(EmissionDifficulty, world) - Emission.Basis(EmissionDifficulty, world + bytes);
        return (UInt128)BigInteger.Max(fall * fall / world, bytes);
    }
}
