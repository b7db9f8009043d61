using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Market;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>The <c>wallets</c> workload: members pay wallets without a node, and those pay each other, often several
/// times at once. In the end, what each payer was told is compared with the requests that final frames applied.
/// </summary>
sealed class WalletPayments
{
    public const string Workload = "wallets", Check = "payments-reported-truly";
    public const string Killed = "wallet-killed", Reverted = "payment-reverted", Combined = "payments-combined";

    /// <summary>More than a certificate can be ahead of the votes in frames.</summary>
    const ulong LagFrames = 24;

    readonly ScenarioRun _run;
    readonly Cluster _cluster;
    readonly HouseNetwork _network;
    readonly SimWallet[] _wallets;
    readonly List<(SimNode Node, PayOrder Order, long? Id)> _ofMembers = [];
    readonly Dictionary<Bytes32, Request> _included = [];
    readonly HashSet<Bytes32> _applied = [];
    ulong _final, _payments;

    WalletPayments(ScenarioRun run)
    {
        (_run, _cluster, _network) = (run, Cluster.Of(run), run.Part<HouseNetwork>());
        var keys = Enumerable.Range(1, 3).Select(i => _network.NewSigningKey($"w{i}")).ToList();
        // The last key was also restored on a second machine.
        _wallets = [.. keys.Append(keys[^1]).Select(key => new SimWallet(_cluster, _network, key))];
        Command = PayAsync;
    }

    /// <summary>What a payer was told; <see cref="OrderStatus.Waiting"/> if it got no answer.</summary>
    public sealed record Report(Bytes32 From, Bytes32 To, UInt128 Units, OrderStatus Status, string Text);

    /// <summary>Runs one payment. A control replaces it, and adds its own <see cref="Reports"/>.</summary>
    public Func<MarketPayer, MarketWallet, OrderGoal, Task> Command { get; set; }

    public List<Report> Reports { get; } = [];

    public bool IsAudited { get; private set; }

    public static WalletPayments Of(ScenarioRun run) => run.Part(_ => new WalletPayments(run));

    public void Add(WorkloadSettings settings)
    {
        _cluster.AddClients(settings, random => random.Chance(0.35) ? FundAsync(random) : SendAsync(random));
        _cluster.Spawn(FollowAsync);
        _cluster.Spawn(AuditAsync);
    }

    UInt128 NextAmount(SimRandom random, int stepsMax)
        => ((ulong)(1 + random.Below(stepsMax)) * 10_000) + ++_payments;

    async Task FundAsync(SimRandom random)
    {
        var node = _cluster.Pick(random);
        await _cluster.AskAsync(node, static actors => actors.Wallet, new ClaimOrder());
        for (var left = 1 + random.Below(3); left > 0; left--)
        {
            var order = new PayOrder(random.Pick(_wallets).Key.Address, NextAmount(random, 100));
            var state = await _cluster.AskAsync(node, static actors => actors.Wallet, order) as OrderState;
            _ofMembers.Add((node, order, state?.Id));
        }
    }

    async Task SendAsync(SimRandom random)
    {
        var wallet = random.Pick(_wallets);
        await Task.WhenAll(Enumerable.Range(0, 1 + random.Below(3)).Select(_ =>
        {
            var to = random.Pick(_wallets.Where(other => other.Key != wallet.Key).ToList()).Key.Address;
            var goal = random.Chance(0.1) ? OrderGoal.PayAll(to) : OrderGoal.Pay(to, NextAmount(random, 20));
            var lifetime = random.Chance(0.5) ? int.MaxValue : random.Below(random.Chance(0.5) ? 12 : 200);
            return wallet.RunAsync(random, lifetime, (payer, own) => Command(payer, own, goal));
        }).ToList());
    }

    async Task PayAsync(MarketPayer payer, MarketWallet wallet, OrderGoal goal)
    {
        for (var order = (await payer.PlaceAsync(wallet, goal)).Value; order is { IsOpen: true };)
        {
            await _cluster.SleepAsync(3);
            order = (await payer.AdvanceAsync(wallet)).Value?.Book.Find(order.Id) ?? order;
        }
    }

    /// <summary>Collects the results of final frames, which no wallet without a node can see.</summary>
    async Task FollowAsync()
    {
        while (!IsAudited)
        {
            await _cluster.SleepAsync(5);
            foreach (var node in _cluster.Nodes)
            {
                var question = new GetBranch(_final - Math.Min(_final, LagFrames));
                if (await _cluster.AskAsync(node, static actors => actors.Consensus, question)
                    is not FrameNode[] { Length: > 0 } branch)
                    continue;
                foreach (var request in branch.SelectMany(static frame => frame.Frame.Body.Requests))
                    _included[request.RequestHash()] = request;
                var final = branch[0].State.Final;
                _applied.UnionWith(branch.Where(frame => frame.Number <= final).SelectMany(static one => one.Executed)
                    .Where(static one => one.Result == RequestResult.Applied).Select(static one => one.Hash));
                _final = Math.Max(_final, final);
            }
        }
    }

    async Task AuditAsync()
    {
        while (!_cluster.AreClientsDone)
            await _cluster.SleepAsync(1);
        var random = _cluster.World.Stream("workload:wallets/audit");
        while (_wallets.Where(static wallet => wallet.Book.IsBusy).ToList() is [_, ..] busy)
        {
            foreach (var wallet in busy)
                await wallet.RunAsync(random, int.MaxValue, static (payer, own) => payer.AdvanceAsync(own));
            await _cluster.SleepAsync(3);
        }
        Reports.AddRange(_wallets.SelectMany(wallet => wallet.Book.Orders.Select(order
            => new Report(wallet.Key.Address, order.Goal!.To, order.Units, order.Status, order.Reason))));
        foreach (var (node, order, id) in _ofMembers)
            Reports.Add(await ReportAsync(node, order, id));
        for (var until = _final + LagFrames; _final < until;)
            await _cluster.SleepAsync(1);
        if (Fault() is { } fault)
            _cluster.World.Break(Check, fault);
        IsAudited = true;
    }

    /// <summary>The id is null if the node died before it answered, and zero if it refused the order.</summary>
    async Task<Report> ReportAsync(SimNode node, PayOrder order, long? id)
    {
        var report = new Report(_network.IdentityOf(node).Address, order.To, order.Units, OrderStatus.Failed, "");
        while (id > 0)
        {
            if (await _cluster.AskAsync(node, static actors => actors.Wallet, new GetOrder(id.Value))
                is OrderState state && (state.IsFinal || state.Phase is OrderPhase.Failed or OrderPhase.Unknown))
            {
                if (state.Reverts > 0)
                    _cluster.World.Hit(Reverted);
                return report with
                {
                    Status = state.IsFinal ? OrderStatus.Final
                        : state.Phase == OrderPhase.Failed ? OrderStatus.Failed : OrderStatus.Unknown,
                    Text = state.Reason,
                };
            }
            await _cluster.SleepAsync(1);
        }
        return id is null ? report with { Status = OrderStatus.Waiting } : report;
    }

    string? Fault()
    {
        var made = Made();
        if (!made.Exists(one => _wallets.Any(wallet => wallet.Key.Address == one.From)))
            return "no wallet has paid anybody, so the run shows nothing";
        foreach (var report in Reports.OrderBy(static one => one.Status != OrderStatus.Final))
        {
            var isMade = report.Status != OrderStatus.Failed && made.Remove((report.From, report.To, report.Units));
            if (report.Status == OrderStatus.Final && !isMade)
                return $"a payment was reported that was not made: {report}";
            if (report.Status == OrderStatus.Unknown && !MayBeUnknown(report))
                return $"a payment has no outcome: {report}";
        }
        return made is [var (from, to, units), ..]
            ? $"{from} has paid {units} units to {to}, but has reported no success, or has paid twice" : null;
    }

    /// <summary>Two machines with one key cannot tell who spent a coin for which there was no change.</summary>
    bool MayBeUnknown(Report report) => report.From == _wallets[^1].Key.Address;

    List<(Bytes32 From, Bytes32 To, UInt128 Units)> Made()
    {
        var requests = _applied.Order().Select(hash => (Hash: hash, Request: _included[hash])).ToList();
        var amounts = new Dictionary<Bytes32, UInt128>();
        List<(Bytes32 From, Bytes32 To, UInt128 Units)> made = [];
        // A transfer names no amount, so each pass values the coins whose origins are known by then.
        for (var valued = 1; valued > 0;)
            valued = requests.RemoveAll(one => TryValue(one.Hash, one.Request));
        return made;

        bool TryValue(Bytes32 hash, Request request)
        {
            var from = ChainHashes.AddressOf(request.PublicKey);
            IReadOnlyList<PayOutput>? outputs = CoinRules.Read(request) switch
            {
                Pay pay => pay.Outputs,
                Split split => [.. split.Amounts.Select(amount => new PayOutput(from, amount))],
                Transfer transfer => Whole([transfer.Coin], transfer.To),
                Merge merge => Whole(merge.Coins, from),
                _ => [],
            };
            foreach (var (index, (owner, amount)) in (outputs ?? []).Index())
            {
                amounts[Coin.Of(hash, (uint)index, amount, owner, 0).Id] = amount;
                if (owner != from)
                    made.Add((from, owner, amount));
            }
            if (outputs?.Count(output => output.Owner != from) > 1)
                _cluster.World.Hit(Combined);
            return outputs is not null;
        }

        PayOutput[]? Whole(IReadOnlyList<Bytes32> coins, Bytes32 owner) => coins.All(amounts.ContainsKey)
            ? [new(owner, coins.Aggregate(UInt128.Zero, (sum, coin) => sum + amounts[coin]))] : null;
    }
}
