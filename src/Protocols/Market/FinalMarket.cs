using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>The state of a final frame with the proof of its finality, from which a node answers visitors.</summary>
/// <param name="trail">Null if the node cannot prove who the voters are.</param>
sealed class FinalMarket(FinalityCertificate certificate, FrameHeader header, ChainState state, VoterTrail? trail)
{
    CoinIndex? _coins;

    public FrameHeader Header => header;

    public ChainState State => state;

    /// <summary>The index of this state, or of one from which it can be derived.</summary>
    public CoinIndex Owners { private get; init; } = CoinIndex.Empty;

    public SeatTrail SeatTrail { get; init; } = SeatTrail.None;

    /// <summary>This frame and the ancestors that are in memory, newest first.</summary>
    public IReadOnlyList<FrameNode> Branch { get; init; } = [];

    /// <summary>At the node's head when this frame became final. It has no proof.</summary>
    public LevelStanding Level { get; init; } = LevelStanding.Unknown;

    /// <summary>With the records of the validators that have a seat or have won one.</summary>
    public SeatList Seats => new(
        new MarketHead(header.Number, header.Timestamp, state.Market.Summary) { Chain = ChainId.Of(header.Filter) },
        state.Validators.Opening, state.Validators.Committee, [.. state.Validators.Needed]);

    /// <summary>Only for an open chain.</summary>
    public SeatLink Link => new(certificate, header, Proof);

    SeatProof Proof => field ??= SeatProof.Of(state);

    /// <summary>The market's file with this checkpoint, and the addresses of its seats.</summary>
    /// <param name="accepts">Which of the validators' addresses are listed.</param>
    public MarketFile Renew(MarketFile file, Func<Multiaddr, bool> accepts)
    {
        if (!state.Validators.IsOpen)
            return file;
        var nodes = Seats.Nodes(file.Nodes, accepts);
        return file with
        {
            Nodes = nodes is [] ? file.Nodes : nodes,
            Checkpoint = TrustedCheckpoint.Of(Link),
        };
    }

    public byte[] Respond(TrailQuery query)
        => [(byte)MarketReply.Ok, .. Canonical.ToArray(SeatTrail.Between(query.From, query.Keys, query.To))];

    /// <summary>The encoded response to a query.</summary>
    public byte[] Respond(MarketQuery query)
    {
        if (trail is null)
            return MarketWire.Encode(MarketReply.Unavailable, "it lacks the proof of the network's membership changes");
        if (state.Validators.IsOpen && query.Validators is null)
            return MarketWire.Encode(MarketReply.Opened, "the market has opened consensus; upgrade this program");
        var market = state.Market;
        var owned = CoinsOf(query.CoinOwner);
        var balance = new LightBalance(certificate, header, state.Coins.Root, state.RestRoot, Prove(
            query.Coins is { After: var (amount, id) } ? owned.After(amount, id).Take(CoinQuery.PageCoins)
                : owned.Take(MarketQuery.CoinsMax)));
        return MarketWire.Encode(new MarketAnswer(balance, trail, state.LevelRoot, market.Summary,
            Prove(market.Escrows, query.Escrows), Prove(market.Offers, query.Offers),
            Prove(market.Deals, query.Deals))
        {
            Coins = query.Coins is not { } asked ? null
                : asked.Spent.IsZero ? new(state.Level, Prove(asked.Ids.Select(state.Coins.Find).OfType<Coin>()), null)
                : new(state.Level, [], CoinTrace.Of(Branch, asked)),
            Seats = query.Validators is null || state.Validators.IsEmpty ? null : Proof,
            Validators = Prove(state.Validators.Registry, query.Validators ?? []),
        });
    }

    /// <summary>Whether a visitor may submit the request. Market requests get a trial run before they are pooled. Coin
    /// requests do not, so their signer must at least own a coin.</summary>
    public bool Admits(Request request) => IMarketRequest.IsKind(request.Kind)
        || ((RequestKind)request.Kind is RequestKind.Transfer or RequestKind.Split or RequestKind.Merge
                or RequestKind.Pay
            && state.Market.PrincipalOf(request.PublicKey) is { } key
            && CoinsOf(ChainHashes.AddressOf(key)).Count > 0);

    CoinSet CoinsOf(Bytes32 owner)
        => owner.IsZero ? CoinSet.None : (_coins ??= Owners.At(state.Coins)).Of(owner);

    List<ProvedCoin> Prove(IEnumerable<Coin> coins)
        => [.. coins.Select(coin => new ProvedCoin(coin, state.Coins.Prove(coin.Id)!))];

    static List<ProvedRange<T>> Prove<T>(MerkleMap<T> map, IReadOnlyList<MapKeys> ranges)
        where T : class, ICanonical<T>
    {
        var (parts, left) = (new List<ProvedRange<T>>(), MarketQuery.RecordsMax);
        foreach (var keys in ranges)
        {
            var (records, proof) = map.ProveRange(keys, left);
            parts.Add(new ProvedRange<T>(records, proof));
            left -= records.Count;
        }
        return parts;
    }
}
