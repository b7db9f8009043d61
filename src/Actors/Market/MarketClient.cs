using System.Text;
using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Market;

/// <summary>A light client of a market. Every answer is verified, recent, and no older than those before it. Reads stay
/// with one node until it fails or its finality stalls. Thread-safe.</summary>
/// <param name="first">A random number, which spreads clients over the nodes.</param>
sealed class MarketClient(
    Genesis genesis, Func<IReadOnlyList<MarketNode>> nodes, MarketLink link, MarketChecker checker,
    Func<Instant> now, uint first = 0) : IMarketClient
{
    /// <summary>Nodes tried for one call; the next call continues with the others.</summary>
    const int AttemptsMax = 4;

    /// <summary>A request that is this much older goes to the next node first.</summary>
    const ulong RotateFrames = 32;

    const string NoNodes = "no node of the market is connected";
    const string MayHaveLeft = "if the market's nodes have moved or left, get a newer market.json";

    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15), PageTimeout = TimeSpan.FromSeconds(55),
        HintTimeout = TimeSpan.FromSeconds(3);

    readonly Lock _gate = new();
    volatile uint _reader = first;

    /// <summary>The last list of several pages with its ledger root, since a wallet polls.</summary>
    volatile Tuple<Bytes32, CoinStatement>? _pages;
    ulong _newestFrame;

    public Genesis Genesis => genesis;

    public MarketTrust Trust { get; init; } = new(new MarketFile(genesis, []), static _ => false);

    /// <summary>Requests that count from an older frame are about to expire.</summary>
    long StalledMilliseconds => (long)MarketHead.RequestFrames * genesis.Profile.SlotMilliseconds * 2 / 3;

    /// <summary>For the market of another network, whose nodes treat this one as a visitor.</summary>
    public static MarketClient Over(ActorSystem system, IActorRef net, MarketFile file, MarketChecker checker)
    {
        var (nodes, link) = (MarketNode.Of(file.Nodes), new NetMarketLink(net));
        return new MarketClient(file.Genesis, () => nodes, SendAsync, checker,
            () => Clock.Now(system), (uint)(NodeRandomness.Of(system).Random.Fork("market").Next() >> 48))
        { Trust = new MarketTrust(file, OfferAddresses.Of(file).Accepts) };

        // A file stays valid after the nodes that it names have left.
        async Task<MarketResult<byte[]>> SendAsync(MarketNode node, byte[] request, TimeSpan timeout)
        {
            var response = await link.SendAsync(node, request, timeout);
            return response.IsOk ? response : $"{response.Failure}; {MayHaveLeft}";
        }
    }

    /// <summary>For an account's own chain, through connected members or this node itself.</summary>
    public static MarketClient Via(
        ActorSystem system, IActorRef net, Genesis genesis, Func<IReadOnlyList<PeerId>> members, MarketChecker checker)
        => new(genesis, () => [.. members().Select(static peer => new MarketNode(peer, []))],
            new NetMarketLink(net).SendAsync, checker, () => Clock.Now(system));

    /// <summary>The genesis of a connected member's chain, with its recoveries. The caller must trust that member.
    /// </summary>
    public static async Task<MarketResult<Genesis>> GenesisAsync(IActorRef net, PeerId member)
    {
        var node = new MarketNode(member, []);
        var response = await new NetMarketLink(net).SendAsync(node, [(byte)MarketCall.Genesis], Timeout);
        if (response.Value is not [(byte)MarketReply.Ok, .. var text])
            return Explain(node, response.Failure ?? MarketWire.ReasonOf(response.Value));
        try
        {
            return MarketFile.ParseWithOptionalNodes(Encoding.UTF8.GetString(text)).Genesis;
        }
        catch (GenesisException)
        {
            return Explain(node, "its genesis cannot be read; upgrade this node");
        }
    }

    public Task<MarketResult<MarketPosition>> AccountAsync(Bytes32 accountKey)
        => PositionAsync(MarketQuery.OfAccount(accountKey));

    public Task<MarketResult<MarketPosition>> HolderAsync(Bytes32 holderKey, IReadOnlyList<Bytes32> accounts)
        => PositionAsync(MarketQuery.OfHolder(holderKey, accounts));

    /// <summary>Pages of different frames could count a coin and its change, so a new frame begins the list again.
    /// </summary>
    public async Task<MarketResult<CoinStatement>> CoinsAsync(Bytes32 address, IReadOnlyList<Bytes32>? ids = null)
    {
        for (var attempt = 1; ; attempt++)
        {
            var first = await QueryAsync(MarketQuery.OfCoins(address, new(ids ?? [])), PageTimeout);
            if (!first.IsOk)
                return first.Failure;
            var (all, root) = (first.Value.ToStatement(address), first.Value.Balance.LedgerRoot);
            if (all.IsPartial && _pages is var (known, listed) && (known, listed.Escrow.Owner) == (root, address))
                return all with { Coins = listed.Coins, IsPartial = listed.IsPartial };
            var isSame = true;
            for (var pages = 1; isSame && all.IsPartial && pages < CoinStatement.PagesMax;)
            {
                var query = new CoinQuery([]) { After = (all.Coins[^1].Amount, all.Coins[^1].Id) };
                var answer = (await QueryAsync(MarketQuery.OfCoins(address, query), PageTimeout)).Value;
                if (isSame = answer?.Balance.LedgerRoot == root)
                {
                    var page = answer!.ToStatement(address);
                    all = all with { Coins = [.. all.Coins, .. page.Coins], IsPartial = page.IsPartial };
                    pages++;
                }
            }
            if (isSame && all.Coins.Count >= CoinQuery.PageCoins)
                _pages = Tuple.Create(root, all);
            if (isSame || attempt == AttemptsMax)
                return all;
        }
    }

    public async Task<CoinTrace?> TraceAsync(CoinQuery query)
    {
        if (Trust.IsExpired(now()))
            return null;
        foreach (var node in Attempts(_reader))
        {
            if ((await AskAsync(node, new([], [], []) { Coins = query }, Timeout, floor: 0)).Value?.Coins?.Trace
                is { } trace)
                return trace;
        }
        return null;
    }

    public async Task<CoinOrigins> OriginsAsync(OriginQuery query)
    {
        foreach (var node in query.Frames.Count > 0 ? Attempts(_reader) : [])
        {
            if (Decode<CoinOrigins>(await link(node, MarketWire.Encode(query), Timeout)).Value
                is { Requests.Count: > 0 } origins)
                return origins;
        }
        return new([]);
    }

    /// <summary>Each page is complete at its own final frame.</summary>
    public async Task<MarketResult<OfferList>> OffersAsync()
    {
        var (offers, keys) = (new List<StorageOffer>(), MapKeys.All);
        while (true)
        {
            var page = await QueryAsync(new MarketQuery([], [keys], []), PageTimeout);
            if (!page.IsOk)
                return page.Failure;
            var (records, proof) = page.Value.Offers[0];
            offers.AddRange(records);
            if (proof.Rest(keys) is not { } rest)
                return new OfferList(page.Value.Head, offers);
            keys = rest;
        }
    }

    public async Task<MarketResult<OfferList>> OffersAsync(IReadOnlyList<Bytes32> holders)
    {
        var answer = await QueryAsync(MarketQuery.OfOffers(holders));
        return new(answer.Value?.ToOffers(), answer.Failure);
    }

    public async Task<MarketResult<SeatList>> SeatsAsync(IEnumerable<Bytes32>? owners = null)
    {
        var answer = await QueryAsync(MarketQuery.OfValidators(owners ?? []));
        var seats = answer.Value?.ToSeats();
        return owners is null && seats?.Owners.Any() == true ? await SeatsAsync(seats.Owners)
            : new(seats, answer.Failure);
    }

    public async Task<LevelStanding> LevelAsync()
    {
        foreach (var node in Attempts(_reader))
        {
            var response = await link(node, [(byte)MarketCall.Level], HintTimeout);
            if (Decode<LevelStanding>(response).Value is { Level: > 0 } standing)
                return standing;
        }
        return LevelStanding.Unknown;
    }

    public Task<string?> SubmitAsync(IRequestBody body, MarketHead head, Bytes32 signerKey, Func<Request, Request> sign)
        => SubmitAsync(sign(
            new PricedRequest(body).ToRequest(genesis.Filter, 0, head.Frame + MarketHead.RequestFrames, signerKey)));

    /// <summary>A node can accept a request and drop it, or refuse a valid one. So the request's hash and the newest
    /// frame select the node, which makes a repetition likely to reach another, and a refusal is tried elsewhere.
    /// </summary>
    public async Task<string?> SubmitAsync(Request request)
    {
        var start = (request.RequestHash().Prefix >> 48)
            + ((NewestFrame() + MarketHead.RequestFrames - request.Expires) / RotateFrames);
        string? refusal = null, failure = null;
        foreach (var node in Attempts((uint)start))
        {
            var response = await link(node, MarketWire.Encode(request), Timeout);
            if (response.Value is [(byte)MarketReply.Ok])
                return null;
            if (response.Value is [(byte)MarketReply.Refused, ..])
                refusal ??= MarketWire.ReasonOf(response.Value);
            failure ??= Explain(node, response.Failure ?? MarketWire.ReasonOf(response.Value));
        }
        return refusal ?? failure ?? NoNodes;
    }

    async Task<MarketResult<MarketPosition>> PositionAsync(MarketQuery query)
    {
        var answer = await QueryAsync(query);
        var position = answer.Value?.ToPosition(query.CoinOwner);
        // An invented epoch could use up all of a restored account's.
        if (position is not null && checker.AcceptsExpired && Trust.IsExpired(now()))
            position = position with { Escrow = position.Escrow with { Epoch = 0 } };
        return new(position, answer.Failure);
    }

    async Task<MarketResult<MarketAnswer>> QueryAsync(MarketQuery query, TimeSpan? timeout = null)
    {
        if (Trust.IsExpired(now()) && !checker.AcceptsExpired)
            return $"the market's checkpoint has expired, or this machine's clock is ahead; {MarketChecker.NeedsFile}";
        string? failure = null;
        var (index, floor) = (_reader, NewestFrame());
        foreach (var node in Attempts(index))
        {
            var result = await AskAsync(node, query, timeout ?? Timeout, floor);
            if (result.IsOk && Trust.NeedsAddresses)
                await LocateAsync(node, result.Value.ToSeats());
            // A validator that missed a hard fork keeps answering from its last final frame.
            if (result.IsOk && (now() - result.Value.Head.Time).TotalMilliseconds > StalledMilliseconds)
                _reader = index + 1;
            if (result.IsOk)
                return result;
            failure ??= Explain(node, result.Failure);
            _reader = ++index;
        }
        return failure ?? NoNodes;
    }

    async Task LocateAsync(MarketNode node, SeatList seats)
    {
        if (await AskAsync(node, MarketQuery.OfValidators(seats.Owners), Timeout, floor: 0) is { Value: { } answer })
            Trust.Locate(answer.ToSeats());
        else
            Interlocked.Increment(ref _reader);
    }

    /// <summary>Seated validators come first, since the file's nodes may have left long ago.</summary>
    IEnumerable<MarketNode> Attempts(uint start)
    {
        return Rotated(MarketNode.Of(Trust.Checkpoint?.Nodes ?? [])).Take(AttemptsMax - 1).Concat(Rotated(nodes()))
            .DistinctBy(static node => (node.Peer, $"{node}")).Take(AttemptsMax);

        IEnumerable<MarketNode> Rotated(IReadOnlyList<MarketNode> all)
            => Enumerable.Range(0, all.Count).Select(i => all[(int)((start + i) % all.Count)]);
    }

    /// <param name="floor">The newest frame that was known when the query was sent.</param>
    async Task<MarketResult<MarketAnswer>> AskAsync(MarketNode node, MarketQuery query, TimeSpan timeout, ulong floor)
    {
        var trusted = Trust.Checkpoint;
        if (trusted is not null)
            query = query.WithSeats();
        var response = await link(node, MarketWire.Encode(query), timeout);
        if (query.Validators is null && response.Value is [(byte)MarketReply.Opened, ..])
            return await AskAsync(node, query.WithSeats(), timeout, floor);
        var decoded = query.Coins is null ? Decode<MarketAnswer>(response) : Unwrap(Decode<CoinReply>(response));
        if (decoded.Value is not { } answer)
            return decoded;
        var trail = MarketChecker.MissingTrail(genesis, answer, trusted) is { } missing
            ? Decode<SeatTrail>(await link(node, MarketWire.Encode(missing), PageTimeout)) : SeatTrail.None;
        if ((trail.Failure ?? checker.Fault(genesis, query, answer, now(), trusted, trail.Value)) is { } fault)
            return fault;
        if (answer.Head.Frame < floor)
            return "it is behind the market's other nodes";
        lock (_gate)
            _newestFrame = Math.Max(_newestFrame, answer.Head.Frame);
        if (answer.Link is { } verified && !Trust.IsExpired(now()))
            Trust.Advance(trusted, verified, now());
        return answer;
    }

    static MarketResult<T> Decode<T>(MarketResult<byte[]> response) where T : class, ICanonical<T>
    {
        if (!response.IsOk)
            return response.Failure;
        return response.Value is [(byte)MarketReply.Ok, ..] and { Length: <= MarketWire.ResponseBytesMax }
            && Canonical.TryRead<T>(response.Value.AsSpan(1), out var value)
            ? value : MarketWire.ReasonOf(response.Value);
    }

    static MarketResult<MarketAnswer> Unwrap(MarketResult<CoinReply> reply) => new(reply.Value?.Answer, reply.Failure);

    ulong NewestFrame()
    {
        lock (_gate)
            return _newestFrame;
    }

    static string Explain(MarketNode node, string reason) => $"market node {node}: {reason}";
}
