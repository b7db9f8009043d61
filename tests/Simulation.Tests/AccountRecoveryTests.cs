using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

[Trait("speed", "slow")]
public sealed class AccountRecoveryTests
{
    const int Never = 86_400;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 1, all: 4, soak: 100))];

    [Fact]
    public void Only_a_change_makes_a_recovery_point_and_old_ones_are_freed()
    {
        using var sim = new RecoveryWorld();
        sim.Put("a", "one");
        sim.Run(20);
        var first = sim.Status.RecoveryPoint!;
        Assert.Equal(1, first.Objects);

        Acquire(sim);
        sim.KillMembers();
        sim.Member.Start();
        sim.Run(30);
        Assert.Equal(first, sim.Status.RecoveryPoint);

        sim.Serve("sqs", "CreateQueue", new() { ["QueueName"] = "jobs" });
        sim.Run(15);
        Assert.True(sim.Status.RecoveryPoint!.Rows > first.Rows);

        var pieces = sim.Holders.SelectMany(holder => holder.Disk.Pieces.Keys).ToList();
        sim.Delete("a");
        sim.World.Eventually("freed", _ => !sim.Holders.Any(holder => pieces.Exists(holder.Disk.Pieces.ContainsKey)),
            TimeSpan.FromMinutes(5));
    }

    [Fact]
    public void A_recovery_point_is_kept_and_repaired_after_its_objects_are_deleted()
    {
        using var sim = new RecoveryWorld(intervalSeconds: Never);
        sim.Run(5);
        sim.Put("a", "one");
        sim.Backup();
        sim.Delete("a");
        sim.Run(60);
        sim.World.Remove(sim.Holders[4].Node);
        sim.Run(30);
        sim.KillMembers();
        sim.World.Remove(sim.Holders[3].Node);
        sim.World.Remove(sim.Holders[2].Node);

        Assert.Matches("h3, h4, h5", Assert.Throws<RecoveryException>(() => sim.Restore()).Hint);
        var report = sim.Restore(force: true);
        Assert.Equal((1u, 0L, "one"), (report.Epoch, report.UnreadableStripes, sim.Get("a")));
    }

    [Fact]
    public void A_holder_with_an_old_header_leads_to_the_newest_and_an_account_can_be_restored_twice()
    {
        using var sim = new RecoveryWorld();
        var url = (string?)sim.Serve("sqs", "CreateQueue", new() { ["QueueName"] = "jobs" })["QueueUrl"];
        Acquire(sim, "other");
        sim.Backup();
        sim.Holders[0].Node.Crash(CrashMode.KeepJournal);
        sim.Put("a", "one");
        sim.Backup();
        var token = Acquire(sim);
        sim.KillMembers();
        sim.Holders[0].Node.Start();

        sim.Restore(from: 0);
        Assert.True(Acquire(sim) > token);
        sim.Put("b", "two");
        sim.Backup();
        sim.KillMembers();

        Assert.Equal((2u, "one", "two"), (sim.Restore().Epoch, sim.Get("a"), sim.Get("b")));
        Assert.Equal(url, $"{sim.Serve("sqs", "GetQueueUrl", new() { ["QueueName"] = "jobs" })["QueueUrl"]}");
    }

    [Fact]
    public void The_old_member_drops_nothing_even_at_holders_that_missed_the_restore()
    {
        using var sim = new RecoveryWorld();
        var old = sim.Member;
        sim.Put("a", "one");
        sim.Backup();
        sim.KillMembers();
        sim.Holders[3].Node.Crash(CrashMode.KeepJournal);
        sim.Holders[4].Node.Crash(CrashMode.KeepJournal);
        Assert.Equal(["h4", "h5"], sim.Restore().MissingHolders);
        sim.KillMembers();
        sim.World.Heal([.. sim.Holders.Select(holder => holder.Node)]);
        sim.Run(5);
        var pieces = sim.Holders.SelectMany(holder => holder.Disk.Pieces.Keys).ToList();

        (sim.Member = old).Start();
        sim.Run(90);
        sim.AssertReadOnly("superseded");

        Assert.True(sim.Status.IsSuperseded);
        Assert.Equal(StorageRefusal.Conflict, sim.Storage<StorageRefused>(new MakeRecoveryPoint(Force: true)).Kind);
        Assert.Equal(pieces, sim.Holders.SelectMany(holder => holder.Disk.Pieces.Keys));
    }

    [Fact]
    public void A_wiped_member_does_not_replace_the_recovery_point_and_a_wrong_phrase_is_explained()
    {
        using var sim = new RecoveryWorld();
        sim.Put("a", "one");
        sim.Backup();
        sim.Member.ReplaceDisk(null);
        sim.Member.Start();
        sim.Run(20);
        sim.AddHolders();
        sim.Run(40);
        Assert.Contains("newer than the members' data", Assert.Single(sim.Status.Problems), StringComparison.Ordinal);
        Assert.Contains("valid phrase, but not",
            Assert.Throws<RecoveryException>(() => sim.Restore(key: new byte[32])).Message, StringComparison.Ordinal);

        sim.Restore();
        Assert.Equal("one", sim.Get("a"));
    }

    [Fact]
    public void A_restore_that_is_interrupted_while_it_raises_the_epoch_can_be_repeated()
    {
        using var sim = new RecoveryWorld();
        sim.Put("a", "one");
        sim.Backup();
        var fenced = 0;
        sim.BeforeRestoreRequest = epoch =>
        {
            if (epoch > 0 && ++fenced > 2)
                throw new OperationCanceledException();
        };
        Assert.ThrowsAny<OperationCanceledException>(() => sim.Restore());
        sim.BeforeRestoreRequest = null;

        Assert.Equal((2u, "one"), (sim.Restore(from: 4).Epoch, sim.Get("a")));
        sim.Backup();
        Assert.Equal(5, sim.Status.RestoreFrom.Count);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Crashes_during_concurrent_recovery_points_lose_nothing_that_one_of_them_confirmed(int seed)
    {
        using var sim = new RecoveryWorld((ulong)seed, members: seed % 2 == 0 ? 3 : 1, intervalSeconds: 2);
        var (random, allowed) = (sim.World.Stream("test"), new List<string?>());
        for (var round = 0; round < 4; round++)
        {
            sim.World.Heal();
            sim.Run(8);
            sim.Member = sim.World.Core[random.Below(sim.World.Core.Count)];
            sim.Put("a", $"{round}");
            allowed.Add($"{round}");
            if (round % 2 == 0)
            {
                sim.Backup();
                allowed = [$"{round}"];
            }
            sim.BeginBackup();
            sim.Put("a", $"{round} again");
            allowed.Add($"{round} again");
            var crashAt = sim.World.Events + random.Below(1_500 * sim.World.Core.Count);
            sim.World.RunUntil(() => sim.World.Events >= crashAt, TimeSpan.FromSeconds(5));
            sim.KillMembers();
            sim.Holders[random.Below(4)].Node.Crash(CrashMode.LoseUnsynced);
        }

        Assert.Empty(sim.Restore(from: 4).Omitted);
        Assert.Contains(sim.Get("a"), allowed);
        Assert.Equal(0, sim.Storage<StorageCheckView>(new CheckStorage()).Status.UnreadableStripes);
    }

    static long Acquire(RecoveryWorld sim, string name = "lock")
        => (long)sim.Serve("lease", "Acquire", new() { ["Name"] = name, ["Owner"] = "me" })["Token"]!;
}
