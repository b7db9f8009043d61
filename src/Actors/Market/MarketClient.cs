using System.Text;
using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Market;

/// <summary>A light client of a market. Every answer is verified, recent, and no older than those before it. Reads stay
/// with one node until it fails. Thread-safe.</summary>
/// <param name="first">A random number, which spreads clients over the nodes.</param>
sealed class MarketClient(
    Genesis genesis, Func<IReadOnlyList<MarketNode>> nodes, MarketLink link, MarketChecker checker,
    Func<Instant> now, uint first = 0) : IMarketClient
{
    /// <summary>Nodes tried for one call; the next call continues with the others.</summary>
    const int AttemptsMax = 4;

    const string NoNodes = "no node of the market is connected";

    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15), PageTimeout = TimeSpan.FromSeconds(55);

    readonly Lock _gate = new();
    volatile uint _reader = first;
    ulong _newestFrame;

    public Genesis Genesis => genesis;

    /// <summary>For the market of another network, whose nodes treat this one as a visitor.</summary>
    public static MarketClient Over(ActorSystem system, IActorRef net, MarketFile file, MarketChecker checker)
    {
        MarketNode[] nodes = [.. file.Nodes.GroupBy(static address => address.Peer!.Value).Select(
            static group => new MarketNode(group.Key, [.. group.Select(static one => $"{one.WithPeer(null)}")]))];
        return new MarketClient(file.Genesis, () => nodes, new NetMarketLink(net).SendAsync, checker,
            () => Clock.Now(system), (uint)(NodeChance.Of(system).Random.Fork("market").Next() >> 48));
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

    /// <summary>A node can accept a request and drop it, or refuse a valid one. So the request's hash selects the node,
    /// which makes a repetition likely to reach another, and a refusal is tried elsewhere.</summary>
    public async Task<string?> SubmitAsync(
        IRequestBody body, MarketHead head, Bytes32 signerKey, Func<Request, Request> sign)
    {
        var request = sign(
            new PricedRequest(body).ToRequest(genesis.Filter, 0, head.Frame + MarketHead.RequestFrames, signerKey));
        string? refusal = null, failure = null;
        foreach (var node in Attempts((uint)(request.RequestHash().Prefix >> 48)))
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
        return new(answer.Value?.ToPosition(query.CoinOwner), answer.Failure);
    }

    async Task<MarketResult<MarketAnswer>> QueryAsync(MarketQuery query, TimeSpan? timeout = null)
    {
        string? failure = null;
        var (index, floor) = (_reader, NewestFrame());
        foreach (var node in Attempts(index))
        {
            var result = Verify(query, await link(node, MarketWire.Encode(query), timeout ?? Timeout), floor);
            if (result.IsOk)
                return result;
            failure ??= Explain(node, result.Failure);
            _reader = ++index;
        }
        return failure ?? NoNodes;
    }

    IEnumerable<MarketNode> Attempts(uint start)
    {
        var all = nodes();
        return Enumerable.Range(0, Math.Min(all.Count, AttemptsMax)).Select(i => all[(int)((start + i) % all.Count)]);
    }

    /// <param name="floor">The newest frame that was known when the query was sent.</param>
    MarketResult<MarketAnswer> Verify(MarketQuery query, MarketResult<byte[]> response, ulong floor)
    {
        if (!response.IsOk)
            return response.Failure;
        if (response.Value is not [(byte)MarketReply.Ok, ..] || response.Value.Length > MarketWire.ResponseBytesMax
            || !Canonical.TryRead<MarketAnswer>(response.Value.AsSpan(1), out var answer))
            return MarketWire.ReasonOf(response.Value);
        if (checker.Fault(genesis, query, answer, now()) is { } fault)
            return fault;
        if (answer.Head.Frame < floor)
            return "it is behind the market's other nodes";
        lock (_gate)
            _newestFrame = Math.Max(_newestFrame, answer.Head.Frame);
        return answer;
    }

    ulong NewestFrame()
    {
        lock (_gate)
            return _newestFrame;
    }

    static string Explain(MarketNode node, string reason) => $"market node {node}: {reason}";
}
