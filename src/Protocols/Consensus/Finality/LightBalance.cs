using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A coin with its Merkle inclusion proof.</summary>
sealed record ProvedCoin(Coin Coin, MapProof Proof) : ICanonical<ProvedCoin>
{
    internal const int BytesMin = Bytes32.Length + 16 + Bytes32.Length + 8 + 4 + 4;

    internal bool IsIn(Bytes32 ledgerRoot)
        => Proof.RootOf(Coin.Id, ChainHashes.Coin.Of(Canonical.ToArray(Coin))) == ledgerRoot;

    public void Write(CanonicalWriter writer)
    {
        Coin.Write(writer);
        Proof.Write(writer);
    }

    public static ProvedCoin Read(ref CanonicalReader reader) => new(Coin.Read(ref reader), MapProof.Read(ref reader));
}

/// <summary>A light-client proof of one owner's coins at a final frame, verifiable with the genesis alone. The
/// certificate finalizes the frame, the VDF proof binds its header, and the header commits to the ledger root. A node
/// can omit coins but cannot invent any.</summary>
/// <param name="Certificate">Proves that the frame is final.</param>
/// <param name="Header">The frame's header.</param>
/// <param name="ShardsRoot">The sibling of the ledger root under the state root.</param>
sealed record LightBalance(
    FinalityCertificate Certificate, FrameHeader Header, Bytes32 LedgerRoot, Bytes32 ShardsRoot,
    IReadOnlyList<ProvedCoin> Coins) : ICanonical<LightBalance>
{
    /// <summary>Coins per proof. If the owner has more, the largest are included.</summary>
    public const int CoinsMax = 1_000;

    /// <param name="final">The source of the certificate.</param>
    public static LightBalance Of(FinalityCertificate certificate, FrameNode final, Bytes32 owner)
        => OfCoins(certificate, final, CoinIndex.Empty.At(final.State.Coins).Of(owner));

    internal static LightBalance OfCoins(FinalityCertificate certificate, FrameNode final, CoinSet coins)
    {
        var state = final.State;
        return new LightBalance(certificate, final.Header, state.Coins.Root, state.RestRoot,
            [.. coins.Take(CoinsMax).Select(coin => new ProvedCoin(coin, state.Coins.Prove(coin.Id)!))]);
    }

    /// <summary>Why the proof is invalid; null if it is valid.</summary>
    /// <param name="isProved">Verifies the VDF proof of a header.</param>
    /// <param name="trail">Proves the frame's voters if they differ from the genesis members.</param>
    public string? Fault(
        Genesis genesis, SignatureScheme signatures, Bytes32 owner, Func<FrameHeader, bool> isProved,
        VoterTrail? trail = null)
    {
        trail ??= VoterTrail.None;
        return trail.Fault(genesis, signatures, isProved)
            ?? VoterLink.FaultOf(Certificate, Header, trail.Voters(genesis), genesis, signatures, isProved)
            ?? CoinsFault(owner);
    }

    /// <summary>Why the roots and coins do not belong to the header; null if they do.</summary>
    internal string? CoinsFault(Bytes32 owner)
    {
        if (Header.StateRoot != ChainState.RootOf(LedgerRoot, ShardsRoot))
            return $"the ledger root does not match frame {Header.Number}";
        return Coins.Select(static proved => proved.Coin.Id).Distinct().Count() == Coins.Count
            && Coins.All(proved => proved.Coin.Owner == owner && proved.IsIn(LedgerRoot))
            ? null : "a coin is not in the ledger, is listed twice or has another owner";
    }

    public void Write(CanonicalWriter writer)
    {
        Certificate.Write(writer);
        Header.Write(writer);
        writer.B32(LedgerRoot);
        writer.B32(ShardsRoot);
        writer.Count(Coins.Count);
        foreach (var coin in Coins)
            coin.Write(writer);
    }

    public static LightBalance Read(ref CanonicalReader reader) => new(
        FinalityCertificate.Read(ref reader), FrameHeader.Read(ref reader), reader.B32(), reader.B32(),
        reader.List(CoinsMax, ProvedCoin.BytesMin, static (ref r) => ProvedCoin.Read(ref r)));
}
