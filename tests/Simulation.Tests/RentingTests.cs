using QuilActors.Actors;
using QuilActors.Actors.Market;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

/// <summary>Accounts, holders and a market, each with the production actors.</summary>
[Trait("speed", "slow")]
public sealed class RentingTests
{
    const ulong Rent = SimMarket.RentPerMiB;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(6);

    [Fact]
    public void Two_accounts_rent_the_same_holders_and_one_is_restored_through_the_market()
    {
        using var sim = new RecoveryWorld(intervalSeconds: 20, holders: 0);
        var (market, first, key) = (Open(sim), sim.Member, KeyOf(sim));
        (sim.Member, _, var other) = sim.Network.StartForeign("other");
        var second = sim.Member;
        Join(sim, market, other, 100 * Rent);
        sim.MakeBucket();
        sim.Put("a", "theirs");
        sim.Member = first;
        Join(sim, market, key, 100 * Rent);
        sim.Put("a", "ours");

        Until(sim, "rent is paid", status => status is { UnstripedBytes: 0, Problems: [], Holders.Count: 4 }
            && status.Market!.PaidUnits > 0 && market.State.EscrowOf(other).RentPaid > 0);
        Assert.All(sim.Holders, holder => Assert.Equal(2, holder.Accounts.Disks.Count));
        Assert.NotNull(sim.Status.Market!.MoneyEnds);
        var name = Status(sim).Holders[0].Name;
        Assert.Equal(StorageRefusal.Conflict, sim.Storage<StorageRefused>(new RemoveHolder(name, Force: true)).Kind);
        Assert.Equal(StorageRefusal.Conflict, sim.Storage<StorageRefused>(new JoinMarket(null, Rent)).Kind);

        sim.Backup();
        sim.KillMembers();
        Assert.Equal(RecoveryFault.NotFound,
            Assert.Throws<RecoveryException>(() => sim.Restore(key: new byte[32], market: market.File)).Fault);
        Assert.Equal((1u, "ours"), (sim.Restore(market: market.File).Epoch, sim.Get("a")));
        Until(sim, "the market knows the epoch", _ => market.State.EscrowOf(key).Epoch == 1);
        Assert.Equal((UInt128)(20 * Rent), sim.Status.Market!.BudgetUnits);
        sim.Member = second;
        Assert.Equal("theirs", sim.Get("a"));
    }

    [Fact]
    public void After_a_rotation_new_holders_are_rented_and_paid_and_the_owner_restores_through_the_market()
    {
        using var sim = new RecoveryWorld(intervalSeconds: 20, holders: 0);
        var (market, key, owner) = (Open(sim), KeyOf(sim), new SimOwner(sim.Network, sim.World.Stream("owner")));
        sim.Rotate(owner, isCompromised: false, sim.Member);
        Join(sim, market, key, 100 * Rent);
        sim.Put("a", "one");
        Until(sim, "striped", status => status is { UnstripedBytes: 0, Problems: [], Holders.Count: 4 });

        sim.Rotate(owner, isCompromised: true, sim.Member);
        Assert.True(sim.Storage<KeysAnnounced>(new AnnounceKeys()).IsMarketPending);
        sim.Put("b", "two");
        sim.Backup();
        Until(sim, "the new lists are paid for", status => status.Market!.PaidUnits > 0 && sim.Holders.All(holder
            => market.State.DealOf(key, holder.Identity.PublicKey)!.Content.ListRoot
                == new HolderLog(holder.Disk).Deal.Pieces.Root));
        Assert.Empty(sim.Storage<KeysAnnounced>(new AnnounceKeys()).Problems);
        Assert.Null(market.State.PrincipalOf(key));

        sim.KillMembers();
        Assert.Throws<RecoveryException>(() => sim.Restore(market: market.File));
        sim.Restore(key: owner.Phrase, market: market.File);
        Assert.Equal(("one", "two"), (sim.Get("a"), sim.Get("b")));
        Until(sim, "the market knows the epoch", _ => market.State.EscrowOf(key).Epoch == 1);
    }

    [Fact]
    public void Reads_and_work_are_paid_once_despite_a_lost_steward_an_old_holder_a_rotation_and_a_restore()
    {
        using var sim = new RecoveryWorld(members: 3, intervalSeconds: 20, holders: 0);
        var (market, key) = (Open(sim, readPrice: Rent << 23), KeyOf(sim));
        var members = sim.World.Core.OrderBy(node => sim.Network.IdentityOf(node).PublicKey).ToList();
        (sim.Member, var holder) = (members[^1], sim.Holders[0]);
        Join(sim, market, key, 1_000 * Rent, budget: 200 * Rent);
        sim.Put("a", "one");
        Until(sim, "reads are paid", status => sim.Get("a") == "one" && status.Market!.Vouchers?.ReadUnits > 0);
        var deal = market.State.DealOf(key, holder.Identity.PublicKey)!;
        Pay(100);

        var restoreHolder = holder.Backup();
        Pay(200);
        members[0].Crash(CrashMode.LoseUnsynced);
        holder.Node.Crash(CrashMode.KeepJournal);
        restoreHolder(holder);
        holder.Node.Start();
        Until(sim, "the next steward repeats the voucher", _ => holder.StoredVoucher!.Total.Work == 200);

        members[0].Start();
        sim.Run(10);
        var owner = new SimOwner(sim.Network, sim.World.Stream("owner"));
        sim.Rotate(owner, isCompromised: false, members);
        Until(sim, "the new key signs", _ => sim.Get("a") == "one" && holder.StoredVoucher!.Signer != key);
        sim.Backup();
        var due = market.State.Deals.Find(deal.Key)!.Vouchers.RedeemableAt;
        Pay(250);
        Until(sim, "a new period begins", _ => market.State.Deals.Find(deal.Key)!.Vouchers.RedeemableAt > due);
        Pay(300);

        sim.KillMembers();
        sim.Restore(key: owner.Phrase, market: market.File);
        Assert.Equal(300UL, Pay(0).WorkUnits);
        Assert.True(market.State.EscrowOf(key).Vouchers.WorkPaid < 300);
        Pay(301);
        Until(sim, "all is redeemed", _ => market.State.EscrowOf(key).Vouchers.WorkPaid == 301);
        Assert.True(market.State.EscrowOf(key).Vouchers.ReadsPaid > 0);

        WorkPayment Pay(ulong total)
        {
            var request = new PayForWork(deal.Holder, deal.OpenedAt, total, Rent);
            Until(sim, $"{total} are paid", _ => sim.Storage<WorkPayment>(request).State == PaymentState.Paid);
            return sim.Storage<WorkPayment>(request);
        }
    }

    [Fact]
    public void Beyond_its_budget_and_credit_an_account_is_slowed_down_but_reads_audits_and_is_restored()
    {
        using var sim = new RecoveryWorld(intervalSeconds: 20, holders: 0, pieceBytes: 1 << 20);
        var (market, key, text) = (Open(sim, readPrice: 1UL << 40), KeyOf(sim), new string('x', 1_000_000));
        Join(sim, market, key, 1_000 * Rent, budget: 100 * Rent);
        sim.Put("a", text);
        Until(sim, "released", status => status.StripedBytes > 0 && sim.Member.Blobs.Deleted.Count > 0);
        sim.Backup();
        Until(sim, "the budget is used up", status => sim.Get("a") == text && Mentions(status, "budget is used up"));

        Assert.InRange(Enumerable.Range(0, 300).First(_ => ReadTime() > HolderRanking.HedgeMin), 64, 299);
        Assert.Contains(Enumerable.Range(0, 80).Select(_ => ReadTime()).ToList(), time => time.TotalSeconds > 0.2);
        var status = sim.Storage<StorageCheckView>(new CheckStorage(ReadsAll: true)).Status;
        Assert.Equal(0, status.DegradedStripes);
        Assert.InRange(status.Market!.Vouchers!.ReadUnits, 90 * Rent, 100 * Rent);
        sim.KillMembers();
        sim.Restore(market: market.File);
        Assert.True(sim.Get("a") == text);

        TimeSpan ReadTime()
        {
            var start = sim.World.Now;
            Assert.True(sim.Get("a") == text);
            return sim.World.Now - start;
        }
    }

    [Fact]
    public void Repair_needs_no_market_and_lost_or_leaving_holders_are_replaced()
    {
        using var sim = new RecoveryWorld(intervalSeconds: 20, holders: 0);
        var market = Open(sim);
        Join(sim, market, KeyOf(sim), 0);
        sim.Put("a", "one");
        Until(sim, "money is asked for", status => Mentions(status, "no money"));
        Await(sim, () => market.PayAsync(KeyOf(sim), 100 * Rent));
        Until(sim, "striped", status => status is { UnstripedBytes: 0, Problems: [], Holders.Count: 4 });

        market.Node.Crash(CrashMode.KeepJournal);
        var lost = sim.Holders.MaxBy(holder => holder.Disk.Pieces.Count)!;
        sim.World.Remove(lost.Node);
        sim.Put("b", "two");
        Until(sim, "repaired", status => status is { UnstripedBytes: 0, DegradedStripes: 0 }
            && status.Holders.Any(one => one.State == HolderCondition.Lost) && Mentions(status, "cannot change"));

        market.Node.Start();
        var leaving = sim.Holders.First(holder => holder != lost);
        leaving.Leave();
        Await(sim, market.AddSellerAsync);
        Await(sim, market.AddSellerAsync);
        var staying = sim.Holders.Except([lost, leaving]).Select(holder => holder.Identity.PublicKey).ToHashSet();
        Until(sim, "replaced", status => status is { DegradedStripes: 0, Problems: [] }
            && staying.SetEquals(status.Holders.Select(one => one.Key)));
        sim.World.Remove(leaving.Node);
        sim.World.Remove(sim.Holders.First(holder => !holder.Node.IsRemoved).Node);
        Assert.Equal(("one", "two"), (sim.Get("a"), sim.Get("b")));
    }

    [Fact]
    public void A_budget_for_only_the_smallest_deals_stores_data_and_still_replaces_a_leaving_holder()
    {
        using var sim = new RecoveryWorld(intervalSeconds: 20, holders: 0);
        var (market, key) = (Open(sim), KeyOf(sim));
        Join(sim, market, key, 100 * Rent, budget: 3 * Rent);
        sim.Put("a", "one");
        Until(sim, "rent is paid", status => status is { UnstripedBytes: 0, StripedBytes: > 0, Holders.Count: 3 }
            && status.Market!.PaidUnits > 0);

        var leaving = sim.Holders.First(holder => holder.Disk.Pieces.Count > 0);
        leaving.Leave();
        Until(sim, "replaced", status => status is { DegradedStripes: 0, Holders.Count: 3 }
            && status.Holders.All(one => one.Key != leaving.Identity.PublicKey));
        Assert.Equal(3 * Rent, market.RentOfLimits(key));
        sim.World.Remove(leaving.Node);
        sim.World.Remove(sim.Holders.First(holder => !holder.Node.IsRemoved).Node);
        Assert.Equal("one", sim.Get("a"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_account_leaves_with_its_money_once_its_data_is_deleted_or_taken_back(bool takesBack)
    {
        using var sim = new RecoveryWorld(intervalSeconds: 20, holders: 0, ownPieces: new());
        var (market, key, leave) = (Open(sim), KeyOf(sim), new JoinMarket(null, 0));
        Join(sim, market, key, 100 * Rent);
        sim.Put("a", "one");
        Until(sim, "released", status => status.StripedBytes > 0 && sim.Member.Blobs.Deleted.Count > 0);
        sim.Backup();
        Assert.Equal(StorageRefusal.Conflict, sim.Storage<StorageRefused>(leave).Kind);

        if (takesBack)
        {
            sim.Storage<StorageStatusView>(new AddHolder($"{sim.Network.IdentityOf(sim.Member).PublicKey}"));
            sim.Storage<StorageStatusView>(new SetStorageCode("1/1"));
        }
        else
        {
            // Even a wrong claim that no object is left ends no deal.
            sim.Storage<PurchaseView>(leave with { IsEmpty = true });
            sim.Run(240);
            Assert.Equal("one", sim.Get("a"));
            sim.Delete("a");
        }
        sim.Storage<PurchaseView>(leave with { IsEmpty = !takesBack });

        Until(sim, "left", status => status.Holders.Count == (takesBack ? 1 : 0) && market.RentOfLimits(key) == 0);
        sim.Holders.ToList().ForEach(holder => sim.World.Remove(holder.Node));
        sim.Put("b", "two");
        Assert.Equal((takesBack ? "one" : null, "two"), (sim.Get("a"), sim.Get("b")));
        Until(sim, "no problem remains", status => status is { Problems: [], RetiredBytes: 0 });
    }

    [Fact]
    public void A_copy_of_a_seller_takes_over_its_offer_only_when_the_original_stays_away()
    {
        using var sim = new RecoveryWorld(intervalSeconds: 20, holders: 0);
        var market = new SimMarket(sim.World, sim.Network);
        Await(sim, market.OpenAsync);
        Await(sim, market.AddSellerAsync);
        var original = sim.Holders.Single();
        Until(sim, "offered", _ => IsOfferedAt(original));

        var account = new AccountKey(sim.Network.ClusterKey.Span, sim.Network.Signatures);
        var copy = new SimHolder(sim.World, sim.Network.ShareIdentity(original.Node), account, original.Sale);
        sim.Run(30);
        original.Node.Crash(CrashMode.KeepJournal);
        sim.Run(60);

        Assert.True(IsOfferedAt(original));
        Until(sim, "taken over", _ => IsOfferedAt(copy));

        bool IsOfferedAt(SimHolder holder) => market.State.OfferOf(holder.Identity.PublicKey)?.Addresses is [var one]
            && one == $"{SimNetwork.AddressOf(holder.Node)}";
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Own_holders_earn_on_the_own_chain(bool isRotated)
    {
        using var sim = new RecoveryWorld(intervalSeconds: 20, holders: 4);
        if (isRotated)
            sim.Rotate(new SimOwner(sim.Network, sim.World.Stream("owner")), isCompromised: false, sim.Member);
        var paid = 0;
        sim.World.On<FinalMarketRead>((_, read)
            => paid = read.Final?.State.Market.Escrows.Count(escrow => escrow.EmissionEarned > 0) ?? paid);
        sim.Put("a", "one");
        Until(sim, "all are paid", _ => paid == 4);
    }

    [Fact]
    public void The_first_seed_of_the_campaign_passes()
    {
        var catalog = new SimCatalog();
        var scenario = ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "market.conf"), catalog, []);
        World? world = null;
        var result = ScenarioRun.Execute(scenario, catalog, created => world = created);
        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.Contains(BlockLedger.Released, world!.Hits);
    }

    static Bytes32 KeyOf(RecoveryWorld sim) => new AccountKey(sim.Network.ClusterKey.Span).PublicKey;

    static StorageStatusView Status(RecoveryWorld sim) => sim.Storage<StorageStatusView>(new GetStorageStatus());

    static bool Mentions(StorageStatusView status, string text)
        => status.Problems.Any(problem => problem.Contains(text, StringComparison.Ordinal));

    static SimMarket Open(RecoveryWorld sim, ulong readPrice = 0)
    {
        var market = new SimMarket(sim.World, sim.Network) { ReadPrice = readPrice };
        Await(sim, market.OpenAsync);
        for (var i = 0; i < 4; i++)
            Await(sim, market.AddSellerAsync);
        Until(sim, "the market is open", _ => market.State.IsOpen);
        return market;
    }

    static void Join(RecoveryWorld sim, SimMarket market, Bytes32 account, ulong money, ulong budget = 20 * Rent)
    {
        if (money > 0)
            Await(sim, () => market.PayAsync(account, money));
        sim.Storage<PurchaseView>(new JoinMarket(market.File.ToJson(), budget));
        sim.Storage<StorageStatusView>(new SetStorageCode("2/3"));
    }

    static void Await(RecoveryWorld sim, Func<Task> work) => sim.World.Await(async () =>
    {
        await work();
        return true;
    }, Patience);

    static void Until(RecoveryWorld sim, string what, Func<StorageStatusView, bool> holds)
    {
        for (var end = sim.World.Now + Patience; Status(sim) is var status && !holds(status); sim.Run(2))
        {
            Assert.True(sim.World.Now < end, string.Join<object>('\n',
                [what, status, .. status.Problems, .. status.Holders, .. status.Market?.Deals ?? [],
                    .. sim.World.ToldLines]));
        }
    }
}
