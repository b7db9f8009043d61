using QuilActors.Actors;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>The market of a scenario whose holders are rented, and its faults. They take turns with those of
/// <see cref="HolderFaults"/>.</summary>
sealed class MarketFaults(Cluster cluster, StorageOperator storage)
{
    public const string Halts = "market-halts", Departures = "holder-departures", EmptyEscrows = "empty-escrows";
    public const string Halted = "market-halted", Departed = "holder-departed", RanOut = "money-ran-out";

    /// <summary>Less than the account would like, so that the budget decides the limits.</summary>
    const ulong Budget = 60 * SimMarket.RentPerMiB;

    readonly SimMarket _market = new(cluster.World, storage.Network) { ReadPrice = SimMarket.RentPerMiB << 23 };
    readonly List<Voucher> _vouchers = [];
    readonly SimRandom _random = cluster.World.Stream("market-faults");
    readonly AccountKey _account = new(storage.Network.ClusterKey.Span);

    public SimMarket Ledger => _market;

    public MarketFile File => _market.File;

    IEnumerable<ChainDeal> Deals => _market.State.Deals.Where(deal => deal.Account == _account.PublicKey);

    ulong LeastRent => (ulong)storage.Holders.Length * SimMarket.RentPerMiB;

    public static bool AreIn(Scenario scenario)
        => scenario.Workload.Any(one => one.Kind is Halts or Departures or EmptyEscrows or MarketJobs.Kind);

    /// <summary>Opens the market, and funds the holders and the account.</summary>
    public async Task<JoinMarket> OpenAsync(int holders)
    {
        await _market.OpenAsync();
        await _market.PayAsync(_account.PublicKey, 10 * Budget);
        for (var i = 0; i < holders; i++)
            await _market.AddSellerAsync();
        return new JoinMarket(_market.File.ToJson(), Budget);
    }

    public async Task HaltAsync()
    {
        ReplayVouchers();
        cluster.World.Hit(Halted);
        cluster.Note("kill the market");
        _market.Node.Crash(CrashMode.LoseUnsynced);
        await cluster.SleepAsync(_random.Pick([2, 15, 45]));
        cluster.Note("start the market");
        _market.Node.Start();
        await cluster.SleepAsync(2);
    }

    /// <summary>A new holder comes, and another gives notice. That one is destroyed as soon as its deal has ended.
    /// </summary>
    public async Task DepartAsync()
    {
        var holder = _random.Shuffle(storage.Network.Holders).MaxBy(static one => one.Disk.Pieces.Count)!;
        cluster.Note($"{holder} leaves the market");
        holder.Leave();
        await _market.AddSellerAsync();
        await storage.CommandAsync(new GetStorageStatus(),
            _ => _market.State.DealOf(_account.PublicKey, holder.Identity.PublicKey) is not { LimitBytes: > 0 });
        cluster.World.Hit(Departed);
        cluster.Note($"{holder} has no deal, and is stopped for good");
        cluster.World.Remove(holder.Node);
    }

    /// <summary>The owner spends the money and switches the members off until the rent is overdue. Everything must
    /// still be readable, the status must ask for money, and paying it must end the holders' notice.</summary>
    public Task RunOutAsync() => storage.ExclusivelyAsync(EmptyEscrows, async () =>
    {
        await storage.MakeRecoveryPointAsync();
        // The escrow keeps a term's rent for the limits, so they must be low for it to run out soon.
        await storage.CommandAsync(new JoinMarket(null, LeastRent));
        await UntilAsync("the limits fall", () => _market.RentOfLimits(_account.PublicKey) <= LeastRent);
        cluster.RecordFault("switch the members off and spend the account's money");
        SwitchMembers(isOn: false);
        await _market.SpendAsync(_account);
        await UntilAsync("most holders give notice", () => Deals.Count(deal => deal.Arrears > 0) > storage.Code.Parity);
        cluster.RecordFault("the rent is overdue; start the members");
        cluster.World.Hit(RanOut);
        SwitchMembers(isOn: true);
        await storage.CommandAsync(new GetStorageStatus(), status => StorageOperator.Says(status, "send QUIL to"));
        await cluster.SleepAsync(_random.Below(40));
        await cluster.RereadAsync();
        cluster.RecordFault("pay the rent");
        await _market.PayAsync(_account.PublicKey, 10 * Budget);
        await storage.CommandAsync(new JoinMarket(null, Budget));
        await UntilAsync("the arrears are collected", () => Deals.All(deal => deal.Arrears == 0));
        // A holder takes its pieces only after withdrawing the notice.
        await storage.MakeRecoveryPointAsync();
        await storage.AwaitRepairsAsync();
    });

    /// <returns>Null once rent and reads have been paid, the limits keep the budget, and the holders bill their
    /// pieces.</returns>
    public string? Unsettled()
    {
        var (state, account) = (_market.State, _account.PublicKey);
        if (state.EscrowOf(account).RentPaid == 0)
            return "no rent was paid";
        if (state.EscrowOf(account).Vouchers.ReadsPaid == 0)
            return "no read was paid";
        ReplayVouchers();
        if (_market.RentOfLimits(account) is var rent && rent > Budget)
            return $"the limits allow a rent of {rent}, above the budget of {Budget}";
        return storage.Network.Holders.FirstOrDefault(holder => holder.Disk.Pieces.Count > 0
            && state.DealOf(account, holder.Identity.PublicKey) is { LimitBytes: > 0, PaidBytes: 0 }) is { } unpaid
            ? $"{unpaid} has committed none of its pieces" : null;
    }

    /// <summary>Tries the vouchers that the holders have now, and all that earlier calls have found.</summary>
    void ReplayVouchers()
    {
        _vouchers.AddRange(storage.Holders.Select(static holder => holder.StoredVoucher).OfType<Voucher>());
        foreach (var voucher in _vouchers)
        {
            if (MarketChecks.ReplayFault(_market.Final!.State, voucher, File.Terms) is { } fault)
                cluster.World.Break(SimMarket.Invariant, $"the market {fault}");
        }
    }

    void SwitchMembers(bool isOn)
    {
        foreach (var node in cluster.Nodes)
        {
            node.StaysDown = !isOn;
            if (isOn) node.Start();
            else node.Crash(CrashMode.KeepJournal);
        }
    }

    async Task UntilAsync(string what, Func<bool> holds)
    {
        cluster.RecordFault($"wait until {what}");
        while (!holds())
            await cluster.SleepAsync(1);
    }
}
