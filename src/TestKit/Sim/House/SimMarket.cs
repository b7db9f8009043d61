using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Market;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A market of one member beside a simulated network. It earns coins for an object of its own, and hands them
/// out by ordinary transfers. Its node must run during these calls.</summary>
sealed class SimMarket
{
    public const string Invariant = "market-adds-up";

    /// <summary>The rent for one MiB and one term, in units.</summary>
    public const ulong RentPerMiB = 1_000;

    const ulong BondPerTiB = 16 << 20;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    readonly World _world;
    readonly HouseNetwork _network;

    public SimMarket(World world, HouseNetwork network, int level = ChainLevel.Highest, bool isFairLaunch = false)
    {
        (_world, _network) = (world, network);
        (Node, var genesis, _) = network.StartForeign("market", level, isFairLaunch);
        File = new MarketFile(genesis, [SimNetwork.AddressOf(Node).WithPeer(network.IdentityOf(Node).PeerId)]);
        Node.ForeignObserver += Observe;
    }

    public SimNode Node { get; }

    public MarketFile File { get; }

    /// <summary>The newest final frame that its member or a validator has read for visitors.</summary>
    public FinalMarket? Final { get; private set; }

    public MarketState State => Final?.State.Market ?? MarketState.None;

    /// <summary>Units for reading one TiB, which a seller offers from its next start.</summary>
    public ulong ReadPrice { get; set; }

    /// <summary>If set, a seller offers a core from its next start.</summary>
    public SimWorkers? Workers { get; set; }

    /// <summary>For how long a seller makes tickets, from its next start.</summary>
    public TicketGoal Tickets { get; set; }

    /// <summary>That of each seller.</summary>
    public UInt128 Bond => File.Terms.OfferBond(SimHolder.SizeBytes, BondPerTiB);

    NodeActors Actors => ((HouseView)Node.View!).Actors;

    MarketChecker Checker => MarketChecker.Trusting(_network.Signatures);

    public async Task OpenAsync()
    {
        var member = _network.IdentityOf(Node);
        await RepeatAsync(async ()
            => await Actors.Files.Ask<object>(new CreateBucket("seed"), Patience) is not FilesFailed);
        await SimUpload.StoreAsync(Actors.Files, "seed", "seed", new byte[1_024], Patience);
        var client = NewClient();
        await RepeatAsync(async () => await client.AccountAsync(member.PublicKey) is { Value.Head: { } head }
            && await client.SubmitAsync(
                new MarketVote(BondPerTiB), head, member.PublicKey, request => request.Signed(member.Seed)) is null);
        if (File.Genesis.Profile.IsFairLaunch)
            await MineAsync(client);
        await RepeatAsync(() => TryOrderAsync(new ClaimOrder()));
    }

    /// <summary>Votes to hand the ledger over once this many sellers validate and have proved a deal.</summary>
    public Task OpenConsensusAsync(uint validators) => RepeatAsync(async () =>
        await Actors.Market.Ask<FinalMarketRead>(new GetFinalMarket(), Patience) is { Final.Header.Number: var frame }
        && await Actors.Market.Ask<object>(
            new SubmitOwn(new ConsensusVote(validators * Bond / 2, Bond), frame), Patience) is RequestAccepted);

    /// <summary>Starts a holder and sends it its bond, with which it makes an offer.</summary>
    public Task AddSellerAsync() => PayAsync(StartSeller(File).Identity.PublicKey, Bond);

    public SimHolder StartSeller(MarketFile file, bool validates = false)
    {
        var validator = validates ? new SimValidator(_world, _network, file) : null;
        validator?.Node.ForeignObserver += Observe;
        return _network.StartHolder(SaleOf, validator);

        HolderSale SaleOf(IAccountDisks disks, SimNodeContext context)
        {
            string[] addresses = [$"{SimNetwork.AddressOf(context.Node)}"];
            HolderSale sale = new(file, Checker, disks, RentPerMiB << 20, () => addresses)
            {
                ReadPrice = ReadPrice,
                Tickets = Tickets == TicketGoal.Off ? null
                    : new(Tickets, 1, _network.TicketWorker(file.Genesis.Profile)),
            };
            return Workers?.AddTo(sale, context) ?? sale;
        }
    }

    public Task PayAsync(Bytes32 key, UInt128 units)
        => RepeatAsync(() => TryOrderAsync(new PayOrder(ChainHashes.AddressOf(key), units)));

    /// <summary>Withdraws all that an account's deals do not reserve, and gives it to the market's member.</summary>
    public Task SpendAsync(AccountKey account)
    {
        var (client, recipient) = (NewClient(), _network.IdentityOf(Node).Address);
        return RepeatAsync(async () =>
        {
            if (await client.CoinsAsync(ChainHashes.AddressOf(account.PublicKey)) is not { Value: { } coins })
                return false;
            var funds = coins.ToFunds(File.Genesis.Profile, keepUnits: 0);
            if (funds.CoinUnits == 0 && funds.Claimable < RentPerMiB)
                return true;
            var step = (funds.CoinUnits > 0 ? funds.Next(recipient, funds.CoinUnits) : funds.Claim())!;
            await client.SubmitAsync(step.Body, coins.Head, account.PublicKey, request
                => account.Sign(step.ToRequest(request.Filter, request.Nonce, request.Expires, request.PublicKey)));
            return false;
        }, pauseSeconds: 10);
    }

    /// <summary>A term's rent if all of the account's holders were filled to their limits.</summary>
    public UInt128 RentOfLimits(Bytes32 account) => State.Deals.Where(deal => deal.Account == account)
        .Aggregate(UInt128.Zero, (sum, deal) => sum + File.Terms.RentPerTerm(deal.LimitBytes, deal.Price));

    /// <summary>Takes the messages of a node that follows this market.</summary>
    public void Observe(object message)
    {
        if (message is not FinalMarketRead { Final: { } final } || final.Header.Number <= Final?.Header.Number)
            return;
        var fault = MarketChecks.SupplyFault(final.State) ?? MarketChecks.AllowanceFault(State, final, File.Terms);
        Final = final;
        if (fault is not null)
            _world.Break(Invariant, $"frame {final.Header.Number} of the market {fault}");
    }

    MarketClient NewClient()
        => MarketClient.Via(Node.System!, Actors.Net, File.Genesis, () => [_network.IdentityOf(Node).PeerId], Checker);

    /// <summary>The member of a fair launch earns next to nothing until a ticket is paid, and then a hundredth of it.
    /// </summary>
    async Task MineAsync(MarketClient client)
    {
        var miner = new SimMiner(_network, File.Genesis, _world.Stream("first-miner").Bytes(Bytes32.Length));
        await RepeatAsync(async () => await client.AccountAsync(miner.Key) is { Value.Head: { } head }
            && head.TicketRound(File.Genesis.Profile.Tickets) is { } round
            && await client.SubmitAsync(miner.Sign(miner.Win(round), head.Frame + MarketHead.RequestFrames)) is null);
        await RepeatAsync(async () => await client.AccountAsync(miner.Key) is { Value.Head.Totals.Tickets: { } pool }
            && pool.RecentUnits < pool.PaidUnits / 4);
    }

    async Task<bool> TryOrderAsync(WalletOrder order)
    {
        var state = await Actors.Wallet.Ask<OrderState>(order, Patience);
        await RepeatAsync(async () => (state = await Actors.Wallet.Ask<OrderState>(new GetOrder(state.Id), Patience))
            .Phase != OrderPhase.Waiting);
        return state.Phase == OrderPhase.Done;
    }

    /// <summary>Ends outside any node's turn, so that the caller may start and crash nodes.</summary>
    async Task RepeatAsync(Func<Task<bool>> attempt, int pauseSeconds = 1)
    {
        for (var isDone = false; !isDone;)
        {
            isDone = await attempt();
            var pause = new TaskCompletionSource();
            _world.After(TimeSpan.FromSeconds(isDone ? 0 : pauseSeconds), pause.SetResult);
            await pause.Task;
        }
    }
}
