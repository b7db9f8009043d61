using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services;

public sealed class LeadershipTransferTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 6, all: 12, soak: 300))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void No_call_or_long_poll_through_the_others_fails(int seed)
    {
        var world = Elect(3 + (seed % 3), seed);
        var (old, answers, tasks) = (world.Leader, new List<Answer>(), new Caller(world, "task"));
        var (others, queues) = (world.Nodes.Except([old]).ToList(), new Caller(world, "sqs"));
        queues.Do("CreateQueue", new { QueueName = "q" });
        others[0].Submit(queues.CallOf("ReceiveMessage", new { QueueUrl = "q", WaitTimeSeconds = 20 }), answers.Add);
        var submit = tasks.CallOf("Submit", new { Data = "x" });
        foreach (var step in Enumerable.Range(0, 200))
            world.After(2 * step, () => others[step % others.Count].Submit(submit, answers.Add));
        world.Run(0.1);

        Stop(world, old);
        world.Run(0.5);

        Assert.Contains(world.Leader, others);
        Assert.Equal(201, answers.Count(answer => !answer.IsRefusal));
    }

    [Fact]
    public void Calls_wait_between_the_resignation_and_the_election()
    {
        var world = Elect(3);
        var (old, answers) = (world.Leader, new List<Answer>());
        var submit = new Caller(world, "task").CallOf("Submit", new { Data = "x" });
        old.Loses = static message => message is TableMessage.TimeoutNow;
        world.After(400, () => world.Nodes.Except([old]).First().Submit(submit, answers.Add));

        Stop(world, old);
        world.Run(5);

        Assert.False(Assert.Single(answers).IsRefusal);
    }

    [Fact]
    public void Followers_that_ignore_the_transfer_elect_a_leader_before_their_timeout()
    {
        var world = Elect(3);
        var (old, began) = (world.Leader, world.Now);
        old.Loses = static message => message is TableMessage.Leaving or TableMessage.TimeoutNow;
        Stop(world, old);
        Assert.NotNull(world.Leader);
        Assert.InRange(world.Now - began, 0, 2_500);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void If_all_stop_the_leader_stays_and_serves_their_last_calls(int members)
    {
        var world = Elect(members);
        var (leader, began) = (world.Leader, world.Now);
        Array.ForEach(world.Nodes, static node => node.Do(static router => router.Transfer.Leave()));
        world.Run(0.02);
        Assert.False(leader.Router!.Transfer.IsUnderWay);
        Assert.All(world.Nodes, static node => Assert.False(node.Ask(TableRead.Where).IsRefusal));
        Assert.Same(leader, world.Leader);
        Assert.InRange(world.Now - began, 0, 500);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_distant_leader_hands_over_without_failing_a_call(int seed)
    {
        var world = Elect(3 + (seed % 3), seed);
        var old = world.Leader;
        Spread(world, leaderMs: 600, othersMs: 200);
        CallForHalfAMinute(world);
        Assert.NotSame(old, world.Leader);
        Assert.All(world.Nodes, static node => Assert.Empty(node.Router!.Transfer.LeavingPeers));

        var submit = new Caller(world, "task").CallOf("Submit", new { Data = "x" });
        Assert.Equal(1, RoundTripsAt(world.Leader));
        Assert.Equal(2, RoundTripsAt(world.Nodes.Except([old, world.Leader]).First()));

        double RoundTripsAt(TableWorld.Node node)
        {
            var began = world.Now;
            node.Ask(submit).Open();
            return Math.Round((world.Now - began) / 200.0);
        }
    }

    [Theory]
    [InlineData(300, 200, false)]
    [InlineData(18, 0, false)]
    [InlineData(300, 50, true)]
    public void The_leader_stays_for_a_small_gain_or_if_calls_could_fail(int leaderMs, int othersMs, bool isPauseLost)
    {
        var world = new TableWorld(3);
        world.Run(10);
        var term = world.Leader.Log.Term;
        world.Nodes.Except([world.Leader]).First().Loses = one => isPauseLost && one is TableMessage.CallsPaused;
        Spread(world, leaderMs, othersMs);
        CallForHalfAMinute(world);
        Assert.Equal(term, world.Leader.Log.Term);
    }

    [Theory]
    [InlineData(100, 1, true)]
    [InlineData(140, 1, false)]
    [InlineData(100, 2, false)]
    public void The_leadership_follows_the_only_busy_primary_if_that_is_as_near(int ms, int primaries, bool moves)
    {
        var world = Elect(3);
        var (old, others) = (world.Leader, world.Nodes.Except([world.Leader]).ToList());
        Spread(world, leaderMs: 100, othersMs: ms);
        var commit = DatabaseCalls.Append(new DatabaseRound(new DatabaseLease("app", 1, 1), null));
        foreach (var step in Enumerable.Range(0, 300))
            world.After(200 * step, () => others[step % primaries].Submit(commit, _ => { }));
        world.Run(90);
        Assert.Same(moves ? others[0] : old, world.Leader);
    }

    static void Spread(TableWorld world, int leaderMs, int othersMs)
    {
        foreach (var node in world.Nodes)
        {
            var ms = node == world.Leader ? leaderMs : othersMs;
            (node.Latency, node.Router!.Distance) = (ms / 2, new(TimeSpan.Zero, TimeSpan.FromMilliseconds(ms)));
        }
    }

    static void CallForHalfAMinute(TableWorld world)
    {
        var (answers, submit) = (new List<Answer>(), new Caller(world, "task").CallOf("Submit", new { Data = "x" }));
        foreach (var step in Enumerable.Range(0, 300))
            world.After(100 * step, () => world.Nodes[step % world.Nodes.Length].Submit(submit, answers.Add));
        world.Run(35);
        Assert.Equal(300, answers.Count(static answer => !answer.IsRefusal));
    }

    static TableWorld Elect(int members, int seed = 1)
    {
        var world = new TableWorld(members, seed);
        world.Run(10);
        return world;
    }

    static void Stop(TableWorld world, TableWorld.Node node)
    {
        node.Do(static router => router.Transfer.Leave());
        world.Run(10, () => !node.Router!.Transfer.IsUnderWay);
        node.Crash();
    }
}
