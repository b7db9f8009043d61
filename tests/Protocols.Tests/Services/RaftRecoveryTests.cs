using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Tests.Services;

public sealed class RaftRecoveryTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_that_lost_an_entry_does_not_elect_one_that_never_had_it(bool isWiped)
    {
        var world = new TableWorld(3);
        var (tasks, nodes) = (new Caller(world, "task"), world.Nodes);
        Submit(tasks, "first");
        var lose = isWiped ? nodes[1].Wipe : nodes[1].Backup();
        nodes[2].Crash();
        world.Run(20);
        Submit(tasks, "second");
        nodes[0].Crash();
        lose();
        nodes[1].Start();
        nodes[2].Start();
        world.Run(60);
        Assert.Equal(Refusal.Unavailable, (tasks with { Node = nodes[2] }).Ask("List").Code);

        nodes[0].Start();
        world.Run(20);
        nodes[0].Crash();
        world.Run(20);
        Assert.Equal(2, Count(tasks with { Node = nodes[2] }));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Replicas_restored_from_different_moments_go_on_from_the_newest(int count)
    {
        var world = new TableWorld(count);
        var (tasks, restores) = (new Caller(world, "task"), new List<Action>());
        foreach (var node in world.Nodes)
        {
            Submit(tasks, "before a backup");
            restores.Add(node.Backup());
        }
        Submit(tasks, "after all backups");
        restores.ForEach(static restore => restore());
        Array.ForEach(world.Nodes, static node => node.Start());
        world.Run(20);
        Assert.Equal(count, Count(tasks));
        Assert.All(world.Nodes, static node => Assert.Equal(StateParts.None, node.Verdict.Learners));
    }

    [Fact]
    public void A_newer_backup_of_a_node_that_cannot_be_elected_does_not_stall_the_voters()
    {
        var world = new TableWorld(3, newcomers: 1);
        var tasks = new Caller(world, "task");
        Submit(tasks, "in all backups");
        var restore = world.Nodes[0].Backup() + world.Nodes[1].Backup();
        Submit(tasks, "only in the backup of the guest");
        (restore + world.Nodes[2].Backup())();
        foreach (var node in Enumerable.Reverse(world.Nodes))
        {
            node.Start();
            world.Run(20);
        }
        Assert.Equal(1, Count(tasks));
    }

    [Fact]
    public void A_learner_of_five_recovers_while_another_member_is_down()
    {
        var world = new TableWorld(5);
        var tasks = new Caller(world, "task");
        Submit(tasks, "kept");
        world.Nodes[4].Crash();
        world.Nodes[0].Wipe();
        world.Nodes[0].Start();
        world.Run(40);
        Assert.Equal(StateParts.None, world.Nodes[0].Verdict.Learners);
        Assert.Equal(1, Count(tasks));
    }

    [Fact]
    public void The_last_replica_goes_on_only_after_the_chain_has_expelled_the_others()
    {
        var world = new TableWorld(3);
        var tasks = new Caller(world, "task");
        Submit(tasks, "kept");
        Array.ForEach(world.Nodes[1..], static node => node.Crash());
        world.Active.RemoveRange(1, 2);
        world.Run(30);
        Assert.Equal(Refusal.Unavailable, tasks.Ask("List").Code);
        Array.ForEach(world.Nodes[1..], static node => node.IsExpelled = true);
        world.Run(20);
        Assert.Equal(1, Count(tasks));
    }

    static void Submit(Caller tasks, string data)
    {
        tasks.Do("Submit", new { Data = data });
        tasks.World.Run(1);
    }

    static int Count(Caller tasks) => tasks.Do("List")["Tasks"]!.AsArray().Count;
}
