using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

public sealed class HouseTests
{
    [Theory]
    [InlineData(CryptoMode.Fake)]
    [InlineData(CryptoMode.Real)]
    public void Whole_nodes_grow_one_chain(CryptoMode crypto)
    {
        using var world = World.Create(1);
        world.Net.Default = Link.Wan;
        var heads = new ulong[5];
        world.On<HeadChanged>((node, head) => heads[node.Index] = head.Head.Number);
        HouseNetwork.Build(world, heads.Length, new HouseSettings { Crypto = crypto });
        world.Run(TimeSpan.FromMinutes(10));
        Assert.All(heads, head => Assert.InRange(head, 15ul, 21ul));
        Assert.Empty(world.LogLines);
    }

    /// <summary>32 nodes for ten minutes with crashes, partitions and loss: what <c>quil sim campaign --seeds 200</c>
    /// runs.</summary>
    [Fact]
    [Trait("speed", "slow")]
    public void The_default_scenario_holds_for_many_seeds_some_of_them_run_twice()
    {
        var catalog = new SimCatalog();
        var campaign = new Campaign(ScenarioReader.Default(catalog), catalog);
        List<string>? neverHit = null;
        var (seeds, batch) = Tier.IsSoak ? (200ul, 20ul) : (4ul, 4ul);
        for (var first = 1ul; first <= seeds; first += batch)
        {
            var result = campaign.Run(first, first + batch - 1);
            Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
            Assert.InRange(result.Doubled, 1, 10);
            Assert.True(result.Runs.Sum(run => run.Actions.Count) > result.Runs.Count * 10);
            var missed = result.NeverHit.Select(description => description.Split(',')[0]);
            neverHit = [.. neverHit?.Intersect(missed) ?? missed];
        }
        // The rarest events need all seeds.
        if (Tier.IsSoak)
            Assert.Empty(neverHit!);
    }

    [Fact]
    public void A_check_of_progress_waits_for_new_frames_also_when_it_is_the_only_check()
    {
        var scenario = ScenarioReader.Text(
            "sim { nodes = 3, level = highest, pace = devnet, horizon = 30 s, link.default = lan, faults.points = 0\n"
            + "eventually = [ { name = finality-goes-on, within = 1 m } ] }", "progress.conf", new SimCatalog());
        var result = ScenarioRun.Execute(scenario, new SimCatalog());
        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.True(result.Time > scenario.Horizon, "the check held before any new frame was made");
    }

    [Fact]
    public void Objects_whose_storing_was_acknowledged_are_found_after_a_crash()
    {
        var scenario = ScenarioReader.Text(
            """
            sim {
              nodes = 4, level = highest, horizon = 3 m, link.default = lan
              workload = [ { kind = files, rate = "2/m", size = 2 KiB } ]
              faults.at = [ { t = 90 s, crash = n2, mode = lose-unsynced, restart-after = 10 s } ]
              eventually = [ { name = stored-objects-found, within = 3 m } ]
            }
            """, "files.conf", new SimCatalog());
        SimNode? crashed = null;
        var result = ScenarioRun.Execute(scenario, new SimCatalog(), world => crashed = world.Nodes[1]);
        Assert.True(result.Failure is null, result.Failure?.Report);
        // Each was also found to be what its events make of it.
        Assert.Equal(
            ["anchor", "chain", "finality", "hg", "ledger", "master", "scores", "voters"],
            crashed!.States.Compared.Select(id => id.Split('/')[0]).Distinct());
    }

    [Fact]
    public void A_split_ends_with_a_sweep_for_the_blobs_that_the_old_shards_kept()
    {
        using var world = World.Create(1);
        var (patience, sweeps) = (TimeSpan.FromMinutes(1), 0);
        HouseNetwork.Build(world, 1, HouseSettings.Devnet);
        world.Run(TimeSpan.FromSeconds(8));
        world.On<SweepSoon>((_, _) => sweeps++);
        var shards = ((HouseView)world.Nodes[0].View!).Actors.Shards;

        world.Await(() => shards.Ask<ShardChange>(new ChangeShards(IsSplit: true), patience), patience);

        Assert.True(world.RunUntil(() => sweeps > 0, patience));
    }

    [Fact]
    public void Nodes_that_stop_gracefully_give_their_shards_back()
    {
        var scenario = ScenarioReader.Text(
            """
            sim {
              nodes = 4, level = highest, horizon = 2 m, link.default = lan
              workload = [ { kind = files, rate = "1/s" } ]
              faults.at = [
                { t = 30 s, stop = n3, restart-after = 10 s }
                { t = 60 s, stop = [n1, n4], restart-after = 10 s }
              ]
            }
            """, "stops.conf", new SimCatalog());
        var result = ScenarioRun.Execute(scenario, new SimCatalog());
        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.Equal(2, result.Actions.Count);
    }

    [Fact]
    public void Objects_are_found_while_others_are_stored()
    {
        var scenario = ScenarioReader.Text(
            """
            sim {
              nodes = 4, level = highest, horizon = 1 m, link.default = lan
              workload = [ { kind = files, rate = "4/s", size = 512 B }, { kind = files, rate = "20/m", size = 8 KiB } ]
              eventually = [ { name = stored-objects-found, within = 1 m } ]
            }
            """, "files.conf", new SimCatalog());
        var sizes = new SortedSet<ulong>();
        var result = ScenarioRun.Execute(
            scenario, new SimCatalog(), world => world.On<CompleteUpload>((_, upload) => sizes.Add(upload.Size)));
        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.Equal([512ul, 8_192ul], sizes);
    }
}
