using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Bench.Compute;

/// <summary>What vouchers cost. A market, its holders and two accounts run their production actors in the simulator,
/// so one thread's time covers all parties. Disks, sockets and signatures are simulated.</summary>
sealed class VoucherRows : IDisposable
{
    const int Holders = 3, Blocks = 8, BlocksPerSlice = 64, Pairs = 60;
    const ulong Money = 100_000_000, UnitsPerMiB = 1_000, TaskUnits = 10_000;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(10), JobTime = TimeSpan.FromSeconds(30);

    readonly World _world = World.Create(1, new WorldOptions { BuiltIn = false });
    readonly HouseNetwork _network;
    readonly SimMarket _market;

    VoucherRows()
    {
        _network = HouseNetwork.Build(_world, 1, HouseSettings.Devnet);
        _market = new SimMarket(_world, _network);
    }

    public static BenchResult[] Run(Action<string> note)
    {
        note("vouchers, with all parties in the simulator");
        using var rows = new VoucherRows();
        return rows.Measure();
    }

    public void Dispose() => _world.Dispose();

    BenchResult[] Measure()
    {
        Await(_market.OpenAsync);
        for (var i = 0; i < Holders; i++)
            Await(_market.AddSellerAsync);
        // The first account's deals keep their free reads.
        var free = Join(_world.Nodes[0], new AccountKey(_network.ClusterKey.Span).PublicKey);
        _market.ReadPrice = UnitsPerMiB << 20;
        foreach (var holder in _network.Holders)
        {
            holder.Node.Crash(CrashMode.KeepJournal);
            holder.Node.Start();
        }
        var (node, _, key) = _network.StartForeign("paying");
        Until("the offers have a read price", () => _market.State.Offers.All(static offer => offer.ReadPrice > 0));
        var paying = Join(node, key);

        var ratio = Interleaved.Ratio(Pairs, () => Read(paying), () => Read(free));
        var least = (ulong)Pairs * BlocksPerSlice * FilesLimits.BlockBytes * UnitsPerMiB >> 20;
        Until("the reads are paid", () => _market.State.EscrowOf(key).Vouchers.ReadsPaid >= least);
        var (few, many) = (RequestsOfJob(free, holder: 0, tasks: 10), RequestsOfJob(free, holder: 1, tasks: 1_000));
        return
        [
            new BenchResult("paid-read", ratio, "times").AtMost(1.03),
            new BenchResult("ledger-requests", (double)many / few, "times").AtMost(1),
            new BenchResult("ledger-requests-1000", many, "requests"),
        ];
    }

    /// <summary>Rents the holders, and stores an object of which only they have the blocks.</summary>
    Account Join(SimNode node, Bytes32 key)
    {
        var actors = ((HouseView)node.View!).Actors;
        // Jobs are paid only from money beyond the budget for storage.
        Await(() => _market.PayAsync(key, 2 * Money));
        Until("joined", () => Ask(actors.Storage, new JoinMarket(_market.File.ToJson(), Money)) is PurchaseView);
        Ask(actors.Storage, new SetStorageCode("2/3"));
        Ask(actors.Files, new CreateBucket("bench"));
        var content = _world.Stream("content").Bytes(Blocks * FilesLimits.BlockBytes);
        Await(() => SimUpload.StoreAsync(actors.Files, "bench", "object", content, Patience));
        Until("the blocks are released", () => node.Blobs.Deleted.Count >= Blocks);
        return new Account(key, actors, (ObjectInfo)Ask(actors.Files, new HeadObject("bench", "object")));
    }

    void Read(Account account)
    {
        for (var i = 0; i < BlocksPerSlice; i++)
        {
            if (Ask(account.Actors.Files, new ReadBlock(account.Object, (uint)(i % Blocks))) is not BlockRead)
                throw new InvalidOperationException("the benchmark is void: a read failed");
        }
    }

    /// <summary>Pays for each task within one period, and counts the changes of the deal until all is redeemed.
    /// </summary>
    int RequestsOfJob(Account account, int holder, int tasks)
    {
        var deal = _market.State.DealOf(account.Key, _network.Holders[holder].Identity.PublicKey)!;
        var (states, cost) = (new HashSet<DealVouchers> { deal.Vouchers }, (ulong)tasks * TaskUnits);
        _world.Every(TimeSpan.FromSeconds(1), () => states.Add(_market.State.Deals.Find(deal.Key)!.Vouchers));
        for (var total = TaskUnits; total <= cost; total += TaskUnits)
        {
            var pay = new PayForWork(deal.Holder, deal.OpenedAt, total, cost - total);
            Until("paid", () => Ask(account.Actors.Storage, pay) is WorkPayment { State: PaymentState.Paid });
            _world.Run(JobTime / tasks);
        }
        Until("redeemed", () => states.Any(state => state.Redeemed.Work == cost));
        return states.Count - 1;
    }

    object Ask(IActorRef actor, object request)
        => _world.Await(() => Asking.Ask<object>(actor, request, Patience), Patience);

    void Await(Func<Task> work) => _world.Await(async () =>
    {
        await work();
        return true;
    }, Patience);

    void Until(string what, Func<bool> holds)
    {
        for (var end = _world.Now + Patience; !holds(); _world.Run(TimeSpan.FromSeconds(1)))
        {
            if (_world.Now > end)
                throw new InvalidOperationException($"the benchmark is void: it waited in vain for '{what}'");
        }
    }

    sealed record Account(Bytes32 Key, NodeActors Actors, ObjectInfo Object);
}
