using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

[Trait("speed", "slow")]
public sealed class FenceTests
{
    const string Newer = "newer than the members' data";

    [Theory]
    [InlineData(ChainLevel.Market)]
    [InlineData(ChainLevel.Highest)]
    public void A_member_from_an_old_backup_only_reads_and_the_phrase_restores_the_newer_data(int level)
    {
        using var sim = RestoredFromBackup(level, members: 1, hasNewerPoint: true);
        sim.AssertReadOnly(Newer);
        Assert.Equal("one", sim.Get("a"));
        sim.Restore();
        Assert.Equal("two", sim.Get("b"));
    }

    [Theory]
    [InlineData(ChainLevel.Market, true)]
    [InlineData(ChainLevel.Highest, false)]
    public void All_members_stay_read_only_over_a_restart_until_an_operator_decides(int level, bool hasNewerPoint)
    {
        using var sim = RestoredFromBackup(level, members: 3, hasNewerPoint);
        sim.World.Nodes.ToList().ForEach(node => node.Crash(CrashMode.KeepJournal));
        sim.World.Core.ToList().ForEach(node => node.Start());
        sim.Run(20);
        foreach (var member in sim.World.Core)
        {
            sim.Member = member;
            sim.AssertReadOnly(Newer);
            sim.Serve("sqs", "ListQueues", []);
        }
        sim.Holders.ToList().ForEach(holder => holder.Node.Start());
        sim.Run(20);
        sim.Storage<AccountStatusView>(new MakeRecoveryPoint(Force: true));
        sim.Run(20);
        foreach (var member in sim.World.Core)
        {
            sim.Member = member;
            sim.Put("c", "three");
        }
        Assert.True(sim.Storage<StorageStatusView>(new GetStorageStatus()) is { Fence: null, UnknownPieces: > 0 });
    }

    static RecoveryWorld RestoredFromBackup(int level, int members, bool hasNewerPoint)
    {
        var sim = new RecoveryWorld(members: members, intervalSeconds: 86_400, level: level);
        sim.Put("a", "one");
        sim.Backup();
        var backups = sim.World.Core.Select(node => node.Backup()).ToList();
        sim.Put("b", "two");
        if (hasNewerPoint) sim.Backup();
        else sim.Run(20);
        foreach (var (node, backup) in sim.World.Core.Zip(backups))
            node.ReplaceDisk(backup);
        sim.World.Core.ToList().ForEach(node => node.Start());
        sim.Run(40);
        return sim;
    }
}
