using QuilActors.Actors;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>The market of a scenario whose holders are rented, and its faults. They take turns with those of
/// <see cref="HolderFaults"/>.</summary>
sealed class MarketFaults(Cluster cluster, StorageOperator storage)
{
    public const string Halts = "market-halts", Departures = "holder-departures";
    public const string Halted = "market-halted", Departed = "holder-departed";

    /// <summary>Less than the account would like, so that the budget decides the limits.</summary>
    const ulong Budget = 60 * SimMarket.RentPerMiB;

    readonly SimMarket _market = new(cluster.World, storage.Network);
    readonly SimRandom _random = cluster.World.Stream("market-faults");
    readonly AccountKey _account = new(storage.Network.ClusterKey.Span);

    public static bool AreIn(Scenario scenario) => scenario.Workload.Any(one => one.Kind is Halts or Departures);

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

    /// <returns>Null once rent has been paid, the limits keep the budget, and the holders bill their pieces.</returns>
    public string? Unsettled()
    {
        var (state, account) = (_market.State, _account.PublicKey);
        if (state.EscrowOf(account).RentPaid == 0)
            return "no rent was paid";
        if (_market.RentOfLimits(account) is var rent && rent > Budget)
            return $"the limits allow a rent of {rent}, above the budget of {Budget}";
        return storage.Network.Holders.FirstOrDefault(holder => holder.Disk.Pieces.Count > 0
            && state.DealOf(account, holder.Identity.PublicKey) is { LimitBytes: > 0, PaidBytes: 0 }) is { } unpaid
            ? $"{unpaid} has committed none of its pieces" : null;
    }
}
