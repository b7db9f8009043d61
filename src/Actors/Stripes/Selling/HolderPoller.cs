using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Market;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Connects a <see cref="HolderMarket"/> to its chain, within the turns of the holder's actor. It polls at
/// most once per checkpoint, and only the deals that may have changed. A holder of one account asks the member that
/// last called, and only after such a call.</summary>
/// <param name="run">Runs a step in a later turn of the actor. Thread-safe.</param>
/// <param name="tickets">The holder's <see cref="TicketActor"/>, if it has one.</param>
sealed class HolderPoller(
    HolderAccounts accounts, HolderPorts ports, ActorSystem system, IActorRef net, ILoggingAdapter log,
    Action<HolderStep> run, IActorRef? tickets)
{
    const string NeedsUpgradedMarket
        = "while the market's chain is below level 6, offer no read price and no cores";

    /// <summary>For a member that has no market, because its chain's level is too low.</summary>
    static readonly TimeSpan GenesisRetry = TimeSpan.FromMinutes(1);

    readonly Queue<Bytes32[]> _pages = new();
    readonly Queue<(IMarketRequest Request, MarketHead Head)> _outbox = new();
    readonly DuplicateHolderProbe _probe = new(system, net, accounts.Options.Key);
    HolderMarket? _market;
    TrustedCheckpoint? _stored;
    Instant _nextPoll, _nextFullPoll;
    string? _failure, _refusal, _announced;
    PeerId _member;
    bool _isBusy, _isProbing;

    /// <summary>Null until the chain is known.</summary>
    public IMarketClient? Client { get; private set; }

    public PayoutRecorder Payouts { get; } = new(ports.Payouts, log);

    public CopyStanding Copy { get; private set; } = CopyStanding.Unknown;

    public HolderMarketView? View => _market is null ? null
        : HolderViews.Of(accounts, _market, _failure ?? Copy.Problem ?? _refusal, Payouts.Log);

    public void OnCalled(PeerId member) => _member = member;

    /// <summary>Makes the next poll read everything.</summary>
    public void Refresh() => _nextFullPoll = default;

    /// <param name="followsMarket">Its tickets need each checkpoint.</param>
    public void OnTick(Instant now, bool followsMarket)
    {
        if (Client is null && ports.Sale is { } sale)
            Use(MarketClient.Over(system, net, sale.Market, sale.Checker));
        var isFull = ports.Sale is not null && now >= _nextFullPoll;
        var isOffering = followsMarket || _market?.Plan is { Request: not null } or { State: OfferStates.Unfunded };
        if (_isBusy || now < _nextPoll || !(isFull || isOffering || !accounts.Lookups.IsEmpty))
            return;
        _isBusy = true;
        if (ports.Sale is not null || (Client is not null && _failure is null))
            Poll(now, isFull);
        else if (ports.MemberOf is { } genesis)
            PollOwn(genesis, PeerId.FromEd25519(accounts.Options.Key.ToArray()), now);
        else
            Then(() => MarketClient.GenesisAsync(net, _member), answer => OnGenesis(answer.Value, now));
    }

    /// <summary>It is asked for again after a failure, because a restored account has a new chain.</summary>
    void OnGenesis(Genesis? genesis, Instant now)
    {
        if (genesis is null)
            (_isBusy, _nextPoll) = (false, now + GenesisRetry);
        else
            PollOwn(genesis, _member, now);
    }

    void PollOwn(Genesis genesis, PeerId member, Instant now)
    {
        Use(MarketClient.Via(
            system, net, genesis, () => [member], MarketChecker.Trusting(accounts.Options.Signatures)));
        Poll(now, isFull: false);
    }

    void Use(MarketClient client)
    {
        if (client.Genesis.Filter != Client?.Genesis.Filter)
        {
            _market = new HolderMarket(accounts, client.Genesis, Submit, text => log.Warning("{0}", text))
            { EarnsBond = tickets is not null };
        }
        Client = client;
        LoadCheckpoint();
    }

    void LoadCheckpoint()
    {
        foreach (var checkpoint in ports.Sale?.Checkpoints?.Load() ?? [])
            Client!.Trust.Adopt(checkpoint, Clock.Now(system));
    }

    void StoreCheckpoint()
    {
        if (Client!.Trust.Checkpoint is not { } checkpoint || !checkpoint.Outdates(_stored, _market!.Profile))
            return;
        _stored = checkpoint;
        if (ports.Sale?.Checkpoints?.Save(checkpoint) is { } failure)
            log.Warning("cannot store the market's checkpoint, so a restart may need a new market.json: {0}", failure);
    }

    void Poll(Instant now, bool isFull)
    {
        var profile = _market!.Profile;
        var slot = TimeSpan.FromMilliseconds(profile.SlotMilliseconds);
        _nextPoll = now + slot * profile.CheckpointFrames;
        if (isFull)
        {
            _nextFullPoll = now + slot * profile.Market.PeriodFrames / HolderMarket.PollsPerPeriod;
            foreach (var deal in accounts.Deals)
                accounts.Lookups.Add(deal.Core.Account!.Value);
        }
        foreach (var page in accounts.Lookups.Take().Chunk(MarketQuery.AccountsMax).DefaultIfEmpty([]))
            _pages.Enqueue(page);
        ReadNextPage();
    }

    void ReadNextPage()
    {
        if (_pages.TryDequeue(out var page))
            Then(() => Client!.HolderAsync(accounts.Options.Key, page), answer => OnRead(page, answer));
        else
            _isBusy = false;
    }

    void OnRead(Bytes32[] page, MarketResult<MarketPosition> answer)
    {
        if (answer.IsOk)
        {
            StoreCheckpoint();
            Payouts.Observe(answer.Value, _market!.Profile.Market);
            _market!.Observe(answer.Value, page, Clock.Now(system)).ForEach(run);
            if (ports.Sale is { } sale)
                OfferUnlessCopied(sale);
            else if (ports.MemberOf is not null)
                _market.Withdraw();
        }
        else
        {
            if (_failure is null && ports.Sale is not null)
                log.Warning("cannot read the market, so no proofs are sent: {0}", answer.Failure);
            _pages.Clear();
            LoadCheckpoint();
            Refresh();
        }
        _failure = answer.Failure;
        ReadNextPage();
    }

    void OfferUnlessCopied(HolderSale sale)
    {
        if (_isProbing)
            return;
        var elsewhere = (_market!.Position!.Offer?.Addresses ?? []).Except(sale.Addresses()).ToList();
        _isProbing = elsewhere.Count > 0;
        if (_isProbing)
            Then(() => _probe.RunAsync(elsewhere), OnProbed);
        else
            OnProbed(CopyStanding.Only);

        void OnProbed(CopyStanding standing)
        {
            (Copy, _isProbing) = (standing, false);
            if (standing.IsOnlyCopy)
                Offer(sale);
            else
                Refresh();
        }
    }

    void Offer(HolderSale sale)
    {
        _market!.Offer(sale.Price, sale.Addresses(), sale.ReadPrice, sale.Compute());
        if (_market.Plan!.Request is null)
            _refusal = null;
        if (_announced != _market.Plan.State)
            log.Info("{0}", HolderViews.Describe(View!));
        _announced = _market.Plan.State;
        tickets?.Tell(new BondRead(Client!, _market.Position!, _market.Plan.NeededUnits));
    }

    /// <summary>Requests go one at a time, since a node limits a visitor's concurrent calls.</summary>
    void Submit(IMarketRequest request)
    {
        if (_market!.Position is not { } position
            || _outbox.Any(queued => (queued.Request.Kind, queued.Request.Subject) == (request.Kind, request.Subject)))
            return;
        _outbox.Enqueue((request, position.Head));
        if (_outbox.Count == 1)
            SubmitNext();
    }

    void SubmitNext()
    {
        var (key, seed) = accounts.Options;
        if (_outbox.TryPeek(out var next))
            Then(() => Client!.SubmitAsync(next.Request, next.Head, key, unsigned => unsigned.Signed(seed)),
                OnSubmitted);
    }

    void OnSubmitted(string? refusal)
    {
        var (request, head) = _outbox.Dequeue();
        if (request is StorageOffer { UsesVouchers: true } && refusal is not null)
            _refusal = $"{refusal}; {NeedsUpgradedMarket}";
        else if (request is StorageOffer or FundEscrow)
            _refusal = refusal;
        if (refusal is not null)
        {
            log.Debug("the market did not take the request {0}: {1}", request.Kind, refusal);
            _market!.OnRefused(request, head);
        }
        SubmitNext();
    }

    void Then<T>(Func<Task<T>> call, Action<T> handle) => Background.Run(() => ThenAsync(call(), handle));

    async Task ThenAsync<T>(Task<T> call, Action<T> handle)
    {
        try
        {
            var result = await call;
            run(new HolderStep.Update(() =>
            {
                handle(result);
                return HolderStep.Done;
            }));
        }
        catch (Exception e) when (e is not (OutOfMemoryException or OperationCanceledException))
        {
            // A bug restarts the actor, which would otherwise never poll again.
            run(new HolderStep.Update(() => throw new InvalidOperationException("a market call failed", e)));
        }
    }
}
