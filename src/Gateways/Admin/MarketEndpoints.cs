using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Market;
using QuilActors.Actors.Net;
using QuilActors.Actors.Stripes;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that open this network's storage market, and show it or the one that the account has joined.
/// </summary>
sealed class MarketEndpoints(AdminContext context) : ICommandPalette
{
    /// <summary>A downloaded list of offers is shown for one frame per this many offers.</summary>
    const int OffersPerFrame = 100;

    volatile CachedOffers? _cached;

    public string Name => "market";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        MarketRoutes.Get.Handle(_ => StatusAsync()),
        MarketRoutes.GetFile.Handle(_ => FileAsync()),
        MarketRoutes.Open.Handle(OpenAsync),
        MarketRoutes.GetSeats.Handle(_ => SeatsAsync()),
        MarketRoutes.OpenConsensus.Handle(OpenConsensusAsync),
        MarketRoutes.VoteForLevel.Handle(_ => VoteForLevelAsync(supports: true)),
        MarketRoutes.WithdrawLevelVote.Handle(_ => VoteForLevelAsync(supports: false)),
        .. new MarketTokenEndpoints(WalletAsync, () => context.Actors.Payer).Handlers,
    ];

    Genesis Genesis => context.Genesis ?? throw Starting();

    /// <summary>The file of the network's own market; null while that is closed.</summary>
    public async Task<string?> OpenFileAsync()
        => await OwnAsync() is { State.Market.IsOpen: true } final ? (await OwnFileAsync(final)).Text : null;

    async Task<MarketView> StatusAsync()
        => await JoinedAsync() is { } joined ? await ViewAsync(joined) : ViewOf(await OwnAsync());

    /// <summary>Votes unless the vote is final already, so the caller can repeat it until it is.</summary>
    async Task<MarketView> OpenAsync(HttpContext http)
    {
        var asked = await MarketRoutes.Open.ReadAsync(http);
        if (asked is not { BondUnits: var bond } || bond == 0 || bond > ulong.MaxValue)
            throw AdminException.BadRequest($"the bond must be 1 to {ulong.MaxValue} units");
        var final = await OwnAsync();
        var view = ViewOf(final);
        if (!await IsLevelFinalAsync(final, ChainLevel.Market, "a market"))
            return view;
        if (view.IsOpen && view.BondUnits != bond)
            throw Conflict("the market is open with another bond, which cannot change", "see `quil market status`");
        if (!view.IsOpen && !view.Votes.Any(vote => vote.IsOwn && vote.BondUnits == bond)
            && await AskAsync<object>(context.Actors.Market, new SubmitOwn(new MarketVote((ulong)bond), view.Frame))
                is RequestRefused { Reason: var reason }
            && reason != MarketAdmission.Explain(RequestResult.NoChange))
            throw Conflict($"the vote was refused: {reason}", "only an Active member can vote; see `quil status`");
        return view;
    }

    async Task<SeatsView> SeatsAsync() => await JoinedAsync() is { Client: var client }
        ? await ValidatorEndpoints.SeatsAsync(client)
        : SeatViews.Of(await OwnAsync(), Genesis.Profile, context.Feed.Status?.Address);

    /// <inheritdoc cref="OpenAsync"/>
    async Task<SeatsView> OpenConsensusAsync(HttpContext http)
    {
        if (await MarketRoutes.OpenConsensus.ReadAsync(http) is not var (target, bondMin)
            || bondMin == 0 || bondMin > target)
            throw AdminException.BadRequest("the least bond must be positive, and at most the target power");
        var final = await OwnAsync();
        var view = SeatViews.Of(final, Genesis.Profile, context.Feed.Status?.Address);
        if (!await IsLevelFinalAsync(final, ChainLevel.Safety, "open consensus"))
            return view;
        if (!final.State.Market.IsOpen)
        {
            throw Conflict("this network's market is not open", await JoinedAsync() is null
                ? "run `quil market open` first"
                : "the consensus of the market that it has joined can be opened only by that market's members");
        }
        if (view.State != SeatsView.Closed)
        {
            return (view.TargetUnits, view.BondMinUnits) == (target, bondMin) ? view
                : throw Conflict("consensus opens on other terms, which cannot change", "see `quil market seats`");
        }
        if (await UsersData.FindAsync(context, http.RequestAborted) is { } data)
        {
            throw Conflict($"this network still has {data}, and its shards would lose their proofs and membership",
                "move the data to a network of its own, and delete it here");
        }
        var vote = new SubmitOwn(new ConsensusVote(target, bondMin), view.Frame);
        if (await AskAsync<object>(context.Actors.Market, vote) is RequestRefused { Reason: var reason }
            && reason != MarketAdmission.Explain(RequestResult.NoChange))
            throw Conflict($"the vote was refused: {reason}", "only an Active member can vote; see `quil status`");
        return view;
    }

    async Task<SeatsView> VoteForLevelAsync(bool supports)
    {
        var (final, self) = (await OwnAsync(), context.Feed.Status?.Address);
        var view = SeatViews.Of(final, Genesis.Profile, self);
        if (!view.Seats.Any(owner => owner == self))
        {
            throw Conflict("this node has no seat on an open ledger",
                "choose a validator with --node, or run `quil upgrade finish` if consensus is not open");
        }
        var vote = new GetLevelStanding(supports ? Math.Min(final.State.Level + 1, ChainLevel.Highest) : 0);
        return await AskAsync<LevelStanding>(context.Actors.Consensus, vote) is { Level: > 0 } ? view
            : throw Starting();
    }

    /// <summary>A customer passes on the market that it has joined, since its own network is private.</summary>
    async Task<MarketFileView> FileAsync()
    {
        var final = await OwnAsync();
        return !final.State.Market.IsOpen && await JoinedAsync() is { } joined
            ? await MarketViews.RenewAsync(joined.File, joined.Client)
            : await OwnFileAsync(final);
    }

    /// <summary>Lists this node and the connected members, by the addresses that reach furthest.</summary>
    async Task<MarketFileView> OwnFileAsync(FinalMarket final)
    {
        var ring = final.State.Ring;
        var peers = await AskAsync<PeerList>(context.Actors.Net, new GetPeers());
        var widest = peers.Advertised.Concat(peers.Items
            .Where(peer => peer.Id.Ed25519Key() is { } key && ring.IsActive(Bytes32.Zero, ChainHashes.AddressOf(key)))
            .SelectMany(static peer => peer.DialAddresses.Select(address => address.WithPeer(peer.Id))))
            .GroupBy(static address => address.Reach).MaxBy(static group => group.Key)
            ?? throw Conflict("no member has an address that can be dialled", "set quil.p2p.announce");
        var file = new MarketFile(Genesis, [.. widest.Distinct().Take(MarketFile.NodesMax)]);
        return new MarketFileView(final.Renew(file, OfferAddresses.Of(file).Accepts).ToJson());
    }

    async Task<MarketWallet> WalletAsync() => await JoinedAsync() is { } joined
        ? joined.Wallet
        : throw Conflict("this account has not joined a market",
            "run `quil account join market.json --budget N`, or leave out --market for this node's own coins");

    async Task<JoinedMarket?> JoinedAsync()
    {
        var answer = await context.Actors.Storage.Ask<object>(new GetJoinedMarket(), StorageCommand.Timeout);
        return answer is StorageRefused { Kind: StorageRefusal.Unavailable, Message: var message }
            ? throw new AdminException(503, AdminErrors.Unavailable, message, "see `quil status`")
            : answer as JoinedMarket;
    }

    /// <summary>False just after <c>quil upgrade finish</c>, when only the head has the level.</summary>
    async Task<bool> IsLevelFinalAsync(FinalMarket final, int level, string feature)
    {
        if (final.State.Level >= level)
            return true;
        if ((await AskAsync<UpgradeView>(context.Actors.Upgrade, new GetUpgrade())).Level < level)
            throw Conflict($"{feature} needs level {level}", "run `quil upgrade finish` first");
        return false;
    }

    async Task<FinalMarket> OwnAsync()
        => (await AskAsync<FinalMarketRead>(context.Actors.Market, new GetFinalMarket())).Final ?? throw Starting();

    async Task<MarketView> ViewAsync(JoinedMarket joined)
    {
        var position = MarketTokenEndpoints.Require(await joined.Client.AccountAsync(joined.Account));
        var head = position.Head;
        if (_cached is not var (filter, list) || filter != joined.File.Filter
            || (list.Head.Summary.OffersRoot != head.Summary.OffersRoot
                && head.Frame > list.Head.Frame + (ulong)(list.Offers.Count / OffersPerFrame)))
        {
            list = MarketTokenEndpoints.Require(await joined.Client.OffersAsync());
            _cached = new CachedOffers(joined.File.Filter, list);
        }
        return MarketViews.Of(joined.File.Genesis, head.Frame, head.Totals, list.Offers, position.Deals);
    }

    MarketView ViewOf(FinalMarket final)
    {
        var (market, own) = (final.State.Market, context.Feed.Status?.Address);
        return MarketViews.Of(Genesis, final.Header.Number, market.Totals, market.Offers, market.Deals) with
        {
            IsOwn = true,
            Votes = [.. market.Totals.Votes.Select(vote
                => new MarketVoteView(context.Views.NameOrAddress(vote.Member), vote.Member == own, vote.BondPerTiB))],
        };
    }

    Task<T> AskAsync<T>(IActorRef actor, object question) => actor.Ask<T>(question, context.AskTimeout);

    static AdminException Conflict(string message, string remedy) => new(409, AdminErrors.Conflict, message, remedy);

    static AdminException Starting() => new(
        503, AdminErrors.Unavailable, "the node has no final frame yet", "`quil status` shows the progress");

    sealed record CachedOffers(Bytes32 Filter, OfferList List);
}
