using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The mempool: requests that wait for a frame, highest fee first if the network charges fees. When it is
/// full, the oldest request with the lowest fee is dropped.</summary>
/// <param name="chargesFees">If false, fees are ignored, since nobody has checked that they can be paid.</param>
sealed class RequestPool(
    int requestsMax = ConsensusLimits.RequestPoolMax, long bytesMax = ConsensusLimits.RequestPoolBytesMax,
    bool chargesFees = false)
{
    /// <summary>Requests per fee coin. Only one can succeed, but a few are allowed for resubmissions.</summary>
    internal const int PerCoinMax = 4;

    /// <summary>Free requests per signer: enough for one entry per shard.</summary>
    const int FreeMax = 1 << ConsensusLimits.ShardBitsMax;

    /// <summary>A market request replaces one with the same subject only if it expires this much later, which limits
    /// how many variants are relayed.</summary>
    internal const ulong ReplaceFrames = 8;

    /// <summary>New coins in a frame of this leader. A frame's time and the state's growth depend on these, not on its
    /// bytes. This is policy, not a validity rule.</summary>
    internal const int NewCoinsMax = 10_000;

    readonly Dictionary<MarketSlot, Waiting> _bySlot = [];
    readonly Dictionary<Bytes32, Waiting> _byHash = [];
    readonly Dictionary<Bytes32, int> _byPayer = [];
    readonly SortedSet<Waiting> _order = new(Comparer<Waiting>.Create(
        static (left, right) => (left.Worth, left.Arrival).CompareTo((right.Worth, right.Arrival))));
    long _arrivals;

    /// <summary>For the trial runs of market requests.</summary>
    internal ConsensusProfile Profile { get; init; } = ConsensusProfile.Devnet;

    public int Count => _order.Count;

    public long Bytes { get; private set; }

    /// <summary>By rising fee, then by arrival.</summary>
    public IEnumerable<Request> All => _order.Select(static waiting => waiting.Request);

    /// <summary>Keeps a request whose form was checked.</summary>
    /// <returns>False if it is a duplicate or exceeds a limit.</returns>
    public bool Add(Request request)
    {
        // A step's VDF proof may not have been verified (see SeedWork), and a fork is valid only for some parents.
        if (SeedStep.IsKindOf(request) || LevelFork.IsKindOf(request))
            return false;
        var hash = request.RequestHash();
        var slot = IMarketRequest.Of(request) is { } body
            ? new MarketSlot(body.Kind, request.PublicKey, body.Subject) : null;
        if (slot is not null && _bySlot.TryGetValue(slot, out var earlier))
        {
            if (request.Expires < earlier.Request.Expires + ReplaceFrames)
                return false;
            Remove(earlier.Hash);
        }
        var others = _byPayer.GetValueOrDefault(PayerOf(request));
        if (_byHash.ContainsKey(hash) || (chargesFees && others >= (request.Fee == 0 ? FreeMax : PerCoinMax)))
            return false;
        var waiting = new Waiting(request, hash, CoinRules.NewCoinsOf(request), WorthOf(request), _arrivals++, slot);
        if (slot is not null)
            _bySlot[slot] = waiting;
        _order.Add(_byHash[hash] = waiting);
        _byPayer[PayerOf(request)] = others + 1;
        Bytes += request.SizeBytes;
        while (_order.Count > requestsMax || Bytes > bytesMax)
            Remove(_order.Min!.Hash);
        return _byHash.ContainsKey(hash);
    }

    public bool Has(Bytes32 hash) => _byHash.ContainsKey(hash);

    public void Remove(Bytes32 hash)
    {
        if (!_byHash.Remove(hash, out var waiting))
            return;
        _order.Remove(waiting);
        if (waiting.Slot is { } slot)
            _bySlot.Remove(slot);
        if (--_byPayer[PayerOf(waiting.Request)] == 0)
            _byPayer.Remove(PayerOf(waiting.Request));
        Bytes -= waiting.Request.SizeBytes;
    }

    /// <summary>Drops expired requests.</summary>
    public void Forget(ulong headNumber)
    {
        foreach (var waiting in _order.Where(waiting => waiting.Request.Expires <= headNumber).ToArray())
            Remove(waiting.Hash);
    }

    /// <summary>Selects the requests for a child of <paramref name="parent"/> by fee and arrival, up to the limits, and
    /// sorts them by hash. Market requests that would fail are dropped.</summary>
    public IReadOnlyList<Request> Cut(FrameNode parent, int bytesLeft) => Cut(parent, bytesLeft, null);

    /// <param name="first">A request from outside the pool, which takes precedence.</param>
    internal IReadOnlyList<Request> Cut(FrameNode parent, int bytesLeft, Request? first)
    {
        var chosen = new SortedDictionary<Bytes32, Request>();
        if (first is not null)
        {
            chosen[first.RequestHash()] = first;
            bytesLeft -= first.SizeBytes;
        }
        var (number, revealsLeft, coinsLeft) = (parent.Number + 1, FrameLimits.RevealsMax, NewCoinsMax);
        var market = _bySlot.Count > 0 && parent.State.Level >= ChainLevel.Market
            ? new MarketAdmission(parent, Profile) : null;
        foreach (var (request, hash, coins, _, _, slot) in _order.OrderByDescending(static one => one.Worth).ToArray())
        {
            if (chosen.Count == FrameLimits.RequestsMax)
                break;
            if (request.Expires < number || request.Expires - number > FrameLimits.ExpiryFramesMax
                || request.SizeBytes > bytesLeft || coins > coinsLeft || ChainRules.WasIncluded(parent, request, hash)
                || ChainRules.IsRetired(request, parent.State)
                || (request.Kind == (byte)RequestKind.PcasReveal && revealsLeft-- <= 0)
                || (slot is not null && !Passes(market?.Try(request), hash)))
                continue;
            bytesLeft -= request.SizeBytes;
            coinsLeft -= coins;
            chosen[hash] = request;
        }
        return [.. chosen.Values];
    }

    bool Passes(RequestResult? trial, Bytes32 hash)
    {
        if (trial is not (null or RequestResult.Applied))
            Remove(hash);
        return trial == RequestResult.Applied;
    }

    /// <summary>Shard updates, confirmations of seats, proofs of deals and tickets outrank any fee. Other market
    /// requests count as paying a unit per byte, which is the least fee.</summary>
    UInt128 WorthOf(Request request) => (RequestKind)request.Kind switch
    {
        RequestKind.ShardUpdate when chargesFees => UInt128.MaxValue,
        RequestKind.ConfirmSeats => UInt128.MaxValue,
        RequestKind.ProveDeal or RequestKind.Ticket => UInt128.MaxValue - UInt128.One,
        _ when !chargesFees => UInt128.Zero,
        _ when IMarketRequest.IsKind(request.Kind) => (UInt128)(Request.BytesMin + request.Body.Length),
        _ => request.Fee,
    };

    static Bytes32 PayerOf(Request request) => request.Fee == 0 ? request.PublicKey : request.FeeCoin;

    sealed record Waiting(Request Request, Bytes32 Hash, int NewCoins, UInt128 Worth, long Arrival, MarketSlot? Slot);

    sealed record MarketSlot(RequestKind Kind, Bytes32 Signer, Bytes32 Subject);
}
