using System.Text.Json.Nodes;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Keys;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Simulation.Tests;

/// <summary>Whole nodes of which one has a clock that is wrong by weeks.</summary>
public sealed class WrongClockTests : IDisposable
{
    const string Docs = "docs", Locked = "locked";

    static readonly TimeSpan Second = TimeSpan.FromSeconds(1), Minute = TimeSpan.FromMinutes(1);

    readonly World _world = World.Create(1);
    readonly Dictionary<int, ClockVerdict> _verdicts = [];

    public void Dispose() => _world.Dispose();

    /// <summary>Each node has its turn, so the leader of the table is among them.</summary>
    [Theory]
    [InlineData(3, 40, false)]
    [InlineData(3, -40, false)]
    [InlineData(3, 40, true)]
    [InlineData(3, -40, true)]
    [InlineData(2, 40, false)]
    public void A_node_with_a_wrong_clock_serves_and_nothing_expires_early(int nodes, int days, bool atStart)
    {
        Start(nodes);
        var made = Service(0, Call.Inner, KeyService.Keep, new() { ["Material"] = new string('A', 43) + "=" });
        var key = $"{made.Open()["KeyMetadata"]!["KeyId"]}";
        Service(0, "kms", "ScheduleKeyDeletion", new() { ["KeyId"] = key, ["PendingWindowInDays"] = 7 }).Open();
        for (var node = 0; node < nodes; node++)
        {
            var upload = Ask<UploadBegun>(
                node, new BeginUpload(Docs, "parts", "", new Dictionary<string, string>(), true));
            var before = Put(node, Locked)!;
            Jump(node, days, atStart);
            Assert.Equal(new ObjectsExpired(0, 0), Ask<object>(node, new ExpireObjects()));
            AssertLocked(node, before);
            AssertLocked((node + 1) % nodes, Put(node, Locked)!);
            AssertTrueTime(Put(node, Docs)!.Modified);
            Send(node).Open();
            Ask<GarbageCollected>(node, new CollectGarbage(false));
            Ask<UploadAborted>(node, new AbortUpload(upload.UploadId));
            Assert.Equal([node], _verdicts.Where(pair => pair.Value.IsOff).Select(pair => pair.Key));
            Jump(node, -days);
            _world.Run(12 * Second);
        }
        Assert.Equal(1 + nodes, CountMessages(0));
        Service(0, "kms", "CancelKeyDeletion", new() { ["KeyId"] = key }).Open();
        Assert.DoesNotContain(_verdicts.Values, verdict => verdict.IsOff);
        AssertAllLead();
    }

    [Theory]
    [InlineData(40)]
    [InlineData(-40)]
    public void With_one_member_down_and_one_started_wrong_reads_go_on_and_the_rest_waits(int days)
    {
        Start(3);
        _world.At(_world.Now).Crash(_world.Nodes[2]);
        Jump(0, days, atStart: true);
        for (var node = 0; node < 2; node++)
        {
            Assert.Equal(TimeGate.Refusal, Ask<object>(node, new ExpireObjects()));
            Assert.Null(Put(node, Docs));
            Assert.Equal(UnknownTime.Message, Send(node).Message);
            Ask<ObjectInfo>(node, new HeadObject(Docs, "key"));
            Service(node, "sqs", "ListQueues", []).Open();
            Assert.StartsWith("disputed: ", _verdicts[node].Text, StringComparison.Ordinal);
        }
        Jump(0, -days);
        AssertTrueTime(Put(0, Docs)!.Modified);
        _world.Run(5 * Second);
        Assert.Equal(1, CountMessages(1));
        _world.At(_world.Now).Restart(_world.Nodes[2]);
        AssertAllLead();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void When_all_clocks_advance_things_expire(int nodes)
    {
        Start(nodes);
        for (var node = 0; node < nodes; node++)
            Jump(node, 40);
        _world.Run(15 * Second);
        Ask<ObjectsExpired>(0, new ExpireObjects());
        Assert.Equal(FilesError.NoSuchKey, Ask<FilesFailed>(0, new HeadObject(Docs, "key")).Error);
        Assert.Equal(0, CountMessages(0));
    }

    /// <summary>After a step back, the next frame must wait until its timestamp is later than that of the head.
    /// </summary>
    [Theory]
    [InlineData(3, 0.8, 0)]
    [InlineData(3, 5, 0)]
    [InlineData(3, 25, 1)]
    [InlineData(3, -5, 0)]
    [InlineData(2, 20, 1)]
    public void Frames_continue_when_all_clocks_step_by_some_seconds(int nodes, double step, int secondsApart)
    {
        Start(nodes);
        foreach (var node in _world.Nodes)
            _world.At(_world.Now + Second + (node.Index * secondsApart * Second)).ClockJump(node, step * Second);
        var (highest, last, longest) = (0UL, _world.Now, TimeSpan.Zero);
        _world.On<HeadChanged>((_, head) =>
        {
            if (head.Head.Number <= highest)
                return;
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, (_world.Now - last).Ticks));
            (highest, last) = (head.Head.Number, _world.Now);
        });
        _world.Run(25 * Second);
        var allowed = (6 + Math.Max(0, -step)) * Second;
        Assert.InRange(longest, TimeSpan.Zero, allowed);
        Assert.InRange(_world.Now - last, TimeSpan.Zero, allowed);
        Assert.DoesNotContain(_verdicts.Values, verdict => verdict.IsOff);
    }

    [Fact]
    public void Members_that_joined_later_outvote_the_only_founder()
    {
        Start(3, newcomers: 2);
        for (var node = 1; node < 3; node++)
        {
            var consensus = ActorsOf(node).Consensus;
            _world.At(_world.Now,
                () => consensus.Tell(new SetDesiredMembership(DesiredMembership.Member), ActorRefs.NoSender));
            _world.Run(1.5 * Minute);
        }
        Jump(0, 40, atStart: true);
        Assert.Equal(new ObjectsExpired(0, 0), Ask<object>(0, new ExpireObjects()));
        Ask<ObjectInfo>(1, new HeadObject(Docs, "key"));
        Assert.True(_verdicts[0].IsOff);
    }

    void Start(int nodes, int newcomers = 0)
    {
        HouseNetwork.Build(_world, nodes, HouseSettings.Devnet with { HasServices = true, Newcomers = newcomers });
        _world.On<ClockCompared>((node, fact) => _verdicts[node.Index] = fact.Verdict);
        _world.Run(8 * Second);
        Ask<BucketCreated>(0, new CreateBucket(Docs));
        Ask<BucketSet>(0, new SetBucket(Docs, BucketSetting.Lifecycle, """
            <LifecycleConfiguration><Rule><Status>Enabled</Status><Expiration><Days>30</Days></Expiration></Rule>
            </LifecycleConfiguration>
            """));
        Ask<BucketCreated>(0, new CreateBucket(Locked) { HasLock = true });
        Ask<BucketSet>(0, new SetBucket(Locked, BucketSetting.Lock, """
            <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>
            <Mode>COMPLIANCE</Mode><Days>30</Days></DefaultRetention></Rule></ObjectLockConfiguration>
            """));
        Assert.NotNull(Put(0, Docs));
        Service(0, "sqs", "CreateQueue", new() { ["QueueName"] = "jobs" }).Open();
        Send(0).Open();
    }

    void Jump(int node, int days, bool atStart = false)
    {
        if (atStart)
            _world.At(_world.Now).Crash(_world.Nodes[node]).RestartAfter(Second);
        _world.At(_world.Now + (Second / 1000)).ClockJump(_world.Nodes[node], TimeSpan.FromDays(days));
        _world.Run(atStart ? 10 * Second : Second / 500);
    }

    void AssertTrueTime(Instant time)
        => Assert.InRange(time - new Instant(NodeClock.StartUtcTicks) - _world.Now, -5 * Second, 5 * Second);

    void AssertLocked(int node, ObjectInfo info) => Assert.Equal(FilesError.Locked,
        Ask<FilesFailed>(node, new DeleteObject(Locked, info.Key) { Version = info.Version }).Error);

    /// <summary>No deadline of the chain or the gossip was left in the future.</summary>
    void AssertAllLead()
    {
        var leaders = new HashSet<(int Node, Bytes32 Leader)>();
        _world.On<HeadChanged>((node, head) => leaders.Add((node.Index, head.Head.Prover)));
        Assert.True(_world.RunUntil(() => leaders.Count == _world.Nodes.Count * _world.Nodes.Count, 3 * Minute),
            string.Join('\n', _world.LogLines.TakeLast(20)));
    }

    NodeActors ActorsOf(int node) => ((HouseView)_world.Nodes[node].View!).Actors;

    T Ask<T>(int node, object request)
    {
        var answer = _world.Await(() => Asking.Ask<object>(ActorsOf(node).Files, request, Minute), Minute);
        Assert.True(answer is T, $"{answer}");
        return (T)answer;
    }

    ObjectInfo? Put(int node, string bucket)
        => _world.Await(() => SimUpload.StoreAsync(ActorsOf(node).Files, bucket, "key", [1], Minute), Minute)?.Info;

    Answer Service(int node, string service, string action, JsonObject input)
        => Ask<CallAnswered>(node, new MakeCall(Call.Of(service, action, input))).Answer;

    Answer Send(int node)
        => Service(node, "sqs", "SendMessage", new() { ["QueueUrl"] = "jobs", ["MessageBody"] = "m" });

    int CountMessages(int node) => Service(node, "sqs", "ReceiveMessage",
        new() { ["QueueUrl"] = "jobs", ["MaxNumberOfMessages"] = 10 }).Open()["Messages"]?.AsArray().Count ?? 0;
}
