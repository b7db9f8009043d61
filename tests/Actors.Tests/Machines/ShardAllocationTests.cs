using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using QuilActors.Actors.Machines;
using QuilActors.Protocols.Machines;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Machines;

/// <summary>Cluster Sharding between actor systems of one process, over loopback and with the machines' serializers.
/// </summary>
public sealed class ShardAllocationTests : IAsyncLifetime
{
    static readonly uint[] Shards = [0, 1, 2, 3];

    readonly List<Member> _members = [];
    readonly Channel<string> _taken = Channel.CreateUnbounded<string>();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_members.Select(static one => one.System.Terminate()));

    [Fact]
    public async Task Shards_are_handed_off_to_machines_that_come_also_after_the_coordinator_has_left()
    {
        var (first, leader) = (Join(runsShards: true), Join(runsShards: false));
        await UntilAsync(leader, first, first, first, first);

        // The shard that goes is not given another home before its line is closed.
        var (line, moves) = await OpenAsync(leader, first, 1);
        Assert.Equal($"{first.Machine.Address} 1", await _taken.Reader.ReadAsync().AsTask().WaitAsync(Hang.Limit));
        var second = Join(runsShards: true);
        await moves.WaitAsync(Hang.Limit);
        Assert.Null(await leader.Homes.FindAsync(1, TimeSpan.FromMilliseconds(100)));
        line.Tell(new CloseLine());
        await UntilAsync(leader, first, second, first, second);

        await first.Homes.LeaveAsync(Hang.Limit);
        await CoordinatedShutdown.Get(first.System).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
        await UntilAsync(leader, second, second, second, second);

        var third = Join(runsShards: true);
        await UntilAsync(third, second, third, second, third);
    }

    /// <summary>The coordinator gives no home before the other machine has its state, which is one message.</summary>
    [Fact]
    public async Task Ten_thousand_shards_have_homes_on_two_machines()
    {
        var (first, second) = (Join(runsShards: true), Join(runsShards: true));
        Assert.NotNull(await second.Homes.FindAsync(0, Hang.Limit));
        var found = await second.Homes.FindAllAsync(Enumerable.Sequence(0u, 9_999u, 1u), Hang.Limit);
        Assert.Equal(256, found.Count);
        Assert.All(found.Values, home => Assert.True(home == first.Machine.Address || home == second.Machine.Address));
    }

    static async Task UntilAsync(Member asker, params Member[] homes)
    {
        using var limit = new CancellationTokenSource(Hang.Limit);
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        string?[] wanted = [.. homes.Select(static one => one.Machine.Address)], seen;
        do
        {
            var found = await asker.Homes.FindAllAsync(Shards, TimeSpan.FromSeconds(5));
            seen = [.. Shards.Select(shard => found[shard])];
        }
        while (!seen.SequenceEqual(wanted) && await tick.WaitForNextTickAsync() && !limit.IsCancellationRequested);
        Assert.Equal(wanted, seen);
    }

    static async Task<(IActorRef Line, Task Moves)> OpenAsync(Member from, Member home, uint shard)
    {
        var begun = new TaskCompletionSource<IActorRef>(TaskCreationOptions.RunContinuationsAsynchronously);
        var moves = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        from.Homes.Open(home.Machine, new ShardWanted(shard, 1, 0),
            new LineEvents { Begun = begun.SetResult, Moves = () => moves.TrySetResult() });
        return (await begun.Task.WaitAsync(Hang.Limit), moves.Task);
    }

    Member Join(bool runsShards)
    {
        var machine = new Machine { Name = "m", Host = "127.0.0.1", Port = 0, Roles = MachineRoles.Network };
        var system = ActorSystem.Create(MachineSystem.Name, ConfigurationFactory.ParseString("""
            akka.remote.dot-netty.tcp.enable-ssl = off
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            akka.cluster.failure-detector.acceptable-heartbeat-pause = 3 minutes
            akka.cluster.sharding.rebalance-interval = 200 ms
            """).WithFallback(MachineSystem.SettingsOf(machine, "127.0.0.1", runsShards)));
        var cluster = Cluster.Get(system);
        machine = machine with { Port = (ushort)cluster.SelfAddress.Port!.Value };
        Action<ShardWanted, IActorRef> take = (wanted, line) =>
        {
            line.Tell(new ShardTaken(1));
            _taken.Writer.TryWrite($"{machine.Address} {wanted.Shard}");
        };
        system.ActorOf(Props.Create(() => new ShardChannelListener(take)), ShardChannelListener.Name);
        var member = new Member(system, machine, new ShardAllocation(system));
        _members.Add(member);
        cluster.JoinSeedNodes([MachineSystem.AddressOf(
            system, _members.First(static one => !one.System.WhenTerminated.IsCompleted).Machine)]);
        cluster.RegisterOnMemberUp(member.Homes.Begin);
        return member;
    }

    sealed record Member(ActorSystem System, Machine Machine, ShardAllocation Homes);
}
