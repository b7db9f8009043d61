using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

/// <summary>Each incident of a whole account or of a holder's store, alone in its campaign.</summary>
[Trait("speed", "slow")]
public sealed class AccountIncidentTests
{
    const ulong PhraseSeed = 4;

    [Theory]
    [InlineData("stripes", AccountIncidents.OldBackups, 1, AccountIncidents.OldKept)]
    [InlineData("stripes", AccountIncidents.OldBackups, 2, AccountIncidents.NewerFound)]
    [InlineData("stripes", AccountIncidents.OldBackups, PhraseSeed, AccountIncidents.PhraseUsed)]
    [InlineData("stripes", AccountIncidents.RecentBackups, 1, AccountIncidents.ListWasProof)]
    [InlineData("stripes", AccountIncidents.SecondCopies, 1, AccountIncidents.TwoCopies)]
    [InlineData("stripes", "holder-unmounts", 1, HolderFaults.Unmounted)]
    [InlineData("stripes", "holder-old-logs", 1, HolderFaults.LogLost)]
    [InlineData("market", MarketFaults.EmptyEscrows, 1, MarketFaults.RanOut)]
    public void The_account_survives(string campaign, string incident, ulong seed, string hit)
    {
        var result = ScenarioRun.Execute(Only(campaign, incident, seed), new SimCatalog());

        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.Contains(hit, result.Hits);
    }

    [Fact]
    public void Dropping_the_pieces_that_restored_members_do_not_know_is_detected()
    {
        var scenario = Only("stripes", AccountIncidents.OldBackups, PhraseSeed);

        var result = ScenarioRun.Execute(
            scenario with { Always = [.. scenario.Always, nameof(DroppingCatalog)] }, new DroppingCatalog());

        Assert.Equal(AccountIncidents.Restorable, result.Failure?.Invariant);
    }

    static Scenario Only(string campaign, string incident, ulong seed)
        => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", $"{campaign}.conf"), new SimCatalog()) with
        {
            Seed = seed,
            UpgradeShare = 0,
            Horizon = TimeSpan.FromSeconds(30),
            Workload = [new("objects", 1, 600), new(incident, 1, 1, Count: 1)],
        };

    /// <summary>Once the members run on their backup, the holders lose the pieces that were stored after it.</summary>
    sealed class DroppingCatalog : SimCatalog
    {
        public DroppingCatalog() => AddAlways(nameof(DroppingCatalog), run =>
        {
            var disks = run.Part<HouseNetwork>().Holders.Select(holder => holder.Disk.Pieces).ToList();
            var known = new HashSet<Bytes32>();
            run.World.Every(TimeSpan.FromSeconds(1), () => disks.ForEach(pieces =>
            {
                if (run.Actions.All(action => action.Text != "back up all members"))
                    known.UnionWith(pieces.Keys);
                else if (run.World.Hits.Contains(AccountIncidents.AllRestored))
                    pieces.Keys.Except(known).ToList().ForEach(root => pieces.Remove(root));
            }));
        });
    }
}
