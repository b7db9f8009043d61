using Akka.Actor;
using QuilActors.Actors.Admin.Journal;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Chains whose deals fill many small pages.</summary>
public sealed class IncrementalSnapshotTests
{
    const int Deals = 24, PageRecords = 4;
    const string Pages = "qa.state.page/1";

    [Fact]
    public void Snapshots_add_only_changes_also_after_a_restart_and_replaced_pages_are_deleted()
    {
        using var world = World(members: 1, running: 1);
        var node = world.Nodes[0];
        var before = NewestOf(node).Pages;
        Restart(world, node);
        var after = NextSnapshot(world, node).Pages;
        Assert.Equal(before with { Last = before.Last + 1 }, after);

        var stored = node.Snapshots.Newest(node.ChainId);
        var taken = node.Wait(()
            => PersistentActors.Of(node.System!).TakeSnapshot(node.ChainId, TimeSpan.FromSeconds(1)));
        Assert.Equal(stored.Snapshot, taken!.Snapshot);
        Assert.Equal(0, node.Rebuild(node.ChainId, stored.SequenceNumber).Events);

        for (var i = 0; i < 30 && after.First == before.First; i++)
            after = NextSnapshot(world, node).Pages;
        Assert.NotEqual(before.First, after.First);
        // The older snapshot still needs the first copy.
        Assert.Equal(before.First, node.Journal.Stream("state/").First);
        NextSnapshot(world, node);
        Assert.Equal(after.First, node.Journal.Stream("state/").First);
        Restart(world, node);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failed_write_only_delays_the_snapshot(bool failsPages)
    {
        using var world = World(members: 1, running: 1);
        var node = world.Nodes[0];
        foreach (var restarts in (bool[])[false, true])
        {
            var (before, head) = (NewestOf(node).Pages, node.Head);
            (node.Journal.Broken, node.Snapshots.IsBroken) = (failsPages ? "state/" : null, !failsPages);
            Assert.True(world.Run(30, () => node.Head >= head + 17));
            Assert.Equal(before, NewestOf(node).Pages);
            if (restarts)
                Restart(world, node);
            (node.Journal.Broken, node.Snapshots.IsBroken) = (null, false);
            NextSnapshot(world, node);
            Restart(world, node);
        }
    }

    [Fact]
    public void A_snapshot_with_a_damaged_page_is_skipped_and_replaced_by_a_full_copy()
    {
        using var world = World(members: 1, running: 1);
        var node = world.Nodes[0];
        var damaged = NextSnapshot(world, node).Pages.Last;
        node.Journal.Reading = row => row.Manifest == Pages && row.SequenceNumber == damaged
            ? row with { Message = StateLog.Codec.Encode(new StatePage(new MarketTotals { PaidBytes = 1 })) } : row;
        Restart(world, node, from: node.Snapshots.NumbersOf(node.ChainId)[0]);
        Assert.Equal(damaged + 1, NewestOf(node).Pages.First);
        Restart(world, node);
    }

    [Fact]
    public void The_journal_check_reports_a_snapshot_whose_pages_are_missing()
    {
        using var world = World(members: 1, running: 1);
        var node = world.Nodes[0];
        var (stores, row) = (node.System!.Events(), node.Snapshots.Newest(node.ChainId));
        Assert.Null(node.Wait(() => StreamCheck.UnreadableAsync(stores, node.Journal, row)));
        Assert.NotNull(node.Wait(() => StreamCheck.UnreadableAsync(stores, new MemoryJournal(), row)));
    }

    [Fact]
    public void A_state_from_peers_is_installed_in_pages()
    {
        using var world = World(members: 4, running: 3);
        Assert.True(world.Run(300, () => world.Nodes[0].Head >= 80));
        var node = world.Nodes[3];
        node.Start();
        Assert.True(world.Run(60, () => node.Journal.Stored.ContainsKey("qa.chain.begun/2")));
        Assert.InRange(node.Journal.Stored[Pages], Deals / PageRecords, Deals);
        Assert.True(world.Run(90, () => node.Snapshots.NumbersOf(node.ChainId).Length == 2));
        world.Run(5);
        Restart(world, node);
        world.Run(5);
        ChainNetworkTests.AssertLedgersAgree(world);
    }

    [Fact]
    public void The_anchor_of_a_chain_without_finality_is_kept_in_pages()
    {
        using var world = World(members: 3, running: 3);
        var (node, head) = (world.Nodes[0], world.Nodes[0].Head);
        world.Nodes[2].Kill();
        Assert.True(world.Run(120, () => node.Head >= head + 26));
        Assert.InRange(node.Journal.Stream("anchor/").Events, Deals / PageRecords, Deals);
        Restart(world, node);
        Assert.Contains($"anchor/{world.Genesis.ShortFilter}", node.Recovered.Same);
    }

    /// <summary>Runs until the first node has a snapshot with all deals.</summary>
    static ChainWorld World(int members, int running)
    {
        var world = new ChainWorld(members, orderDelay: 2)
        {
            ReelFrames = 16,
            SnapshotFrames = 8,
            PageRecords = PageRecords,
            Keep = new KeepRule(Frames: 40),
        };
        world.Genesis = world.Genesis with { Level = ChainLevel.Market };
        world.Start([.. Enumerable.Range(0, running)]);
        var node = world.Nodes[0];
        Assert.True(world.Run(30, () => node.Head >= 1));
        var holder = node.Identity.PublicKey;
        for (var i = 0UL; i < Deals; i++)
        {
            holder = ChainHashes.AddressOf(holder);
            var request = new PricedRequest(new SetDeal(node.Identity.PublicKey, holder, 0, 0, 1 << 20))
                .ToRequest(world.Genesis.Filter, i, 20, node.Identity.PublicKey).Signed(world.Seeds[0]);
            node.Consensus.Tell(new SubmitRequest(request), ActorRefs.NoSender);
        }
        Assert.True(world.Run(90, () => node.Head >= 33));
        Assert.InRange(NewestOf(node).Pages.Records, Deals, 3 * Deals);
        return world;
    }

    static IncrementalSnapshot NewestOf(ChainNode node)
        => (IncrementalSnapshot)new IncrementalSnapshotCodec().Decode(node.Snapshots.Newest(node.ChainId).Snapshot);

    static IncrementalSnapshot NextSnapshot(ChainWorld world, ChainNode node)
    {
        var before = node.Snapshots.NumbersOf(node.ChainId)[^1];
        Assert.True(world.Run(30, () => node.Snapshots.NumbersOf(node.ChainId)[^1] > before));
        world.Run(0.1);
        return NewestOf(node);
    }

    /// <param name="from">The snapshot that recovery must use; by default the newest.</param>
    static void Restart(ChainWorld world, ChainNode node, long? from = null)
    {
        world.Run(0.1);
        node.Kill();
        var expected = from ?? node.Snapshots.NumbersOf(node.ChainId)[^1];
        var recovered = node.Facts.OfType<ChainRecovered>().Count();
        node.Journal.Replayed.Clear();
        node.Start();
        Assert.True(world.Run(5, () => node.Facts.OfType<ChainRecovered>().Count() > recovered));
        var replayed = node.Journal.Replayed[node.ChainId];
        Assert.Equal((false, true), (replayed.Contains(expected - 1), replayed.Contains(expected + 1)));
        world.Run(0.1);
        Assert.Empty(node.Recovered.Different);
        Assert.Empty(node.Facts.OfType<ChainStopped>());
    }
}
