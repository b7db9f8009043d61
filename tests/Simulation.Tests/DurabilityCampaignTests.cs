using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

public sealed class DurabilityCampaignTests
{
    static readonly string[] Incidents =
    [
        "crashes", "partitions", "wiped-disks", "restored-disks", "damaged-blocks", "wrong-clocks", "member-changes",
        "old-backups", "power-losses", "lagging-members", "long-links", "broken-block-links", "damaged-indexes",
    ];

    readonly SimCatalog _catalog = new();

    Scenario Shipped => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "durability.conf"), _catalog);

    [Fact]
    [Trait("speed", "slow")]
    public void The_first_seeds_pass_and_are_deterministic()
    {
        var result = new Campaign(Shipped, _catalog).Run(1, 3);

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect(["conditional-write-won", "message-delivered", "key-used",
            "lease-granted", "chat-delivered", "lsm-merged", "lsm-reopened", "snapshot-paged", "index-resumed"]));
    }

    [Fact]
    public void Acknowledged_data_survives_a_wiped_disk() => Acknowledged_data_survives("wiped-disks", 1, "disk-wiped");

    [Theory]
    [InlineData("restored-disks", 3, "disk-restored")]
    [InlineData("damaged-blocks", 1, "block-damaged")]
    [InlineData("damaged-indexes", 1, "index-rebuilt")]
    [InlineData("wrong-clocks", 3, "clock-ahead")]
    [InlineData("member-changes", 10, "member-left")]
    [InlineData("lagging-members", 1, "read-forwarded")]
    [InlineData("long-links", 1, "write-lease-raised leader-moved")]
    [InlineData("broken-block-links", 1, "blocks-fell-back")]
    [InlineData("old-backups", 1, "all-members-restored")]
    [Trait("speed", "slow")]
    public void Acknowledged_data_survives(string incident, ulong seed, string hits)
    {
        var result = ScenarioRun.Execute(With([new(incident, 0.25, 1)]) with { Seed = seed }, _catalog);

        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.All(hits.Split(' '), hit => Assert.Contains(hit, result.Hits));
    }

    [Fact]
    public void The_campaign_has_every_incident()
        => Assert.Empty(Incidents.Except(Shipped.Workload.Select(static workload => workload.Kind)));

    [Fact]
    public void The_loss_of_every_copy_is_reported_with_the_history_of_the_object()
    {
        var scenario = With([]) with
        {
            Workload = [new("objects", 2, 100)],
            Horizon = TimeSpan.FromSeconds(10),
            Eventually = [("everything-reads-back", TimeSpan.FromSeconds(2))],
        };

        var result = ScenarioRun.Execute(scenario, _catalog, world => world.At(scenario.Horizon, () =>
        {
            foreach (var node in world.Nodes)
                node.Blobs.Hashes.ToList().ForEach(hash => node.Blobs.Damage(hash, world.Stream("test")));
        }));

        Assert.Equal(SimFailureKind.EventuallyMissed, result.Failure?.Kind);
        Assert.Matches(@"history of \w+/object-\d+:\s+\[.* Write v\d+: Ok\]", result.Failure!.Report);
    }

    Scenario With(WorkloadSettings[] incidents) => Shipped with
    {
        Horizon = TimeSpan.FromMinutes(1),
        Workload = [.. Shipped.Workload.Where(workload => !Incidents.Contains(workload.Kind)), .. incidents],
    };
}
