using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services;

public sealed class TableTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 1, all: 6, soak: 150))];

    /// <summary>The id of a task is a counter: who begins after an answer must get a higher one, and see that task.
    /// </summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public void Calls_are_linearizable_and_none_is_lost_under_cuts_crashes_and_changing_members(int seed)
    {
        var world = new TableWorld(3 + (seed % 3), seed, newcomers: seed % 2);
        var (tasks, random, stored) = (new Caller(world, "task"), world.Random, new SortedList<long, string>());
        var leaders = new Dictionary<long, TableWorld.Node>();
        stored.Add((long)tasks.Do("Submit", new { Data = "first" })["Id"]!, "first");
        world.Loss = 0.02;
        for (var step = 0; step < 1_000; step++)
        {
            var (newest, data) = (stored.Keys[^1], $"{step}".PadRight(step % 20 == 0 ? 100_000 : 0));
            Any().Submit(tasks.CallOf("Submit", new { Data = data }), answer =>
            {
                if (answer.Code == Refusal.Unavailable)
                    return;
                Assert.True((long)answer.Open()["Id"]! > newest);
                stored.Add((long)answer.Open()["Id"]!, data);
            });
            Any().Submit(tasks.CallOf("Get", new { Id = newest }), answer
                => Assert.True(answer.Code == Refusal.Unavailable || $"{answer.Open()["Data"]}" == stored[newest]));
            if (random.Next(25) == 0)
                Disturb(world, random.Next(2) == 0 ? world.Leader ?? Any() : Any());
            world.Run(random.NextDouble() / 2);
            foreach (var node in world.Nodes.Where(node => node.Router?.Leader == node.Key))
                Assert.True(leaders.TryAdd(node.Log.Term, node) || leaders[node.Log.Term] == node);
        }
        world.Loss = 0;
        world.Run(60);

        Assert.True(stored.Count > 100 && leaders.Count > 2, $"{stored.Count} tasks, {leaders.Count} terms");
        Assert.All(stored, task => Assert.Equal(task.Value, $"{tasks.Do("Get", new { Id = task.Key })["Data"]}"));
        Assert.Equal(world.Active.Select(node => node.Key).Order(), world.Leader!.Router!.Voters);
        AllDisksHaveTheLeadersRows(world);

        TableWorld.Node Any() => world.Nodes[random.Next(world.Nodes.Length)];
    }

    [Fact]
    public void A_leader_on_the_minority_side_acknowledges_nothing_and_what_it_wrote_there_is_undone()
    {
        var world = new TableWorld(5);
        new Caller(world, "task").Do("List");
        var few = new Caller(world, "task") { Node = world.Leader };
        var others = world.Nodes.Except([few.Node]).ToList();
        few.Node.Side = others[0].Side = 1;
        var codes = new List<string>();
        few.Node.Submit(few.CallOf("List"), answer => codes.Add(answer.Code));
        codes.Add((few with { Node = others[0] }).Ask("Submit", new { Data = "lost" }).Code);
        codes.Add(few.Ask("Submit", new { Data = "lost" }).Code);
        Assert.Equal(Enumerable.Repeat(Refusal.Unavailable, 3), codes);

        (few with { Node = others[1] }).Do("Submit", new { Data = "kept" });
        var term = world.Leader.Log.Term;
        few.Node.Side = others[0].Side = 0;
        Assert.Single(few.Do("List")["Tasks"]!.AsArray());
        Assert.Equal(term, world.Leader.Log.Term);
    }

    /// <summary>JSON makes 3 MiB of these signs: ten seconds on each line, with no heartbeat between.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_largest_message_goes_over_slow_lines_and_deposes_nobody(bool isAtLeader)
    {
        var world = new TableWorld(3) { BytesPerSecond = 300_000 };
        var (sqs, body) = (new Caller(world, "sqs"), string.Concat(Enumerable.Repeat("😀", 1 << 18)));
        sqs.Do("CreateQueue", new { QueueName = "q" });
        var term = world.Leader.Log.Term;
        sqs = sqs with { Node = world.Nodes.First(node => (node == world.Leader) == isAtLeader) };

        sqs.Do("SendMessage", new { QueueUrl = "q", MessageBody = body });

        sqs = sqs with { Node = world.Nodes.First(node => node != world.Leader) };
        Assert.Equal(body, $"{sqs.Do("ReceiveMessage", new { QueueUrl = "q" })["Messages"]![0]!["Body"]}");
        Assert.All(world.Nodes, node => Assert.Equal(term, node.Log.Term));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_silent_leader_gets_more_time_for_a_large_call_only_until_it_has_spoken_again(bool hasSpoken)
    {
        var world = new TableWorld(3) { BytesPerSecond = 100_000_000 };
        var sqs = new Caller(world, "sqs");
        sqs.Do("CreateQueue", new { QueueName = "q" });
        world.Run(1);
        var first = world.Leader;
        first.Loses = message => !hasSpoken && message is not TableMessage.ExtendTimeout { IsForNextMessage: false };
        first.Submit(sqs.CallOf("SendMessage", new { QueueUrl = "q", MessageBody = "".PadRight(1 << 20) }), _ => { });
        first.Crash();

        world.Run(6.5);
        Assert.Equal(hasSpoken, world.Leader is not null);
        world.Run(5);
        Assert.NotNull(world.Leader);
    }

    [Fact]
    public void A_follower_that_alone_misses_the_leader_for_a_while_gives_up_no_call()
    {
        var world = new TableWorld(3);
        new Caller(world, "task").Do("List");
        var tasks = new Caller(world, "task") { Node = world.Nodes.First(node => node != world.Leader) };
        tasks.Do("List");
        tasks.Node.DeafUntil = world.Now + 7_000;
        Assert.Equal("", tasks.Ask("Submit", new { Data = "x" }).Code);
    }

    [Fact]
    public void Calls_that_come_together_are_one_entry_and_a_read_is_none()
    {
        var world = new TableWorld(3);
        var (tasks, answered) = (new Caller(world, "task"), 0);
        tasks.Do("List");
        var before = world.Leader.Log.Position.Index;
        for (var i = 0; i < 64; i++)
            world.Leader.Submit(tasks.CallOf("Submit", new { Data = "x" }), one => answered += one.IsRefusal ? 0 : 1);
        world.Run(1);
        tasks.Do("List");
        Assert.Equal((64, before + 2), (answered, world.Leader.Log.Position.Index));
    }

    [Fact]
    public void Messages_that_came_and_went_leave_little_and_who_was_away_gets_a_copy()
    {
        var world = new TableWorld(3);
        var (sqs, body) = (new Caller(world, "sqs"), "canary".PadRight(Tier.IsSoak ? 10 : 10_000));
        sqs.Do("CreateQueue", new { QueueName = "q" });
        var away = world.Nodes.First(node => node != world.Leader);
        var flapping = world.Nodes.Single(node => node != world.Leader && node != away);
        sqs = sqs with { Node = world.Leader };
        away.Crash();
        for (var i = 0; i < 12; i++)
            (sqs with { Service = "task" }).Do("Submit", new { Data = new string('x', 200_000) });
        for (var round = 0; round < (Tier.IsSoak ? 100_000 : 200); round++)
        {
            sqs.Do("SendMessageBatch", new
            { QueueUrl = "q", Entries = Enumerable.Range(0, 10).Select(Id => new { Id, MessageBody = body }) });
            // In the midst of sweeps and deletions, too.
            if (round < 200 && round % 7 == 0)
                flapping.Start();
            var got = sqs.Do("ReceiveMessage", new { QueueUrl = "q", MaxNumberOfMessages = 10 })["Messages"]!.AsArray();
            sqs.Do("DeleteMessageBatch", new
            { QueueUrl = "q", Entries = got.Select((one, Id) => new { Id, ReceiptHandle = one!["ReceiptHandle"] }) });
        }
        away.Start();
        world.Run(120);

        Assert.True(world.LaterCopyParts > 0 && flapping.HasTrimmed);
        Assert.InRange(world.Leader.Log.Rows.Count, 36, 44);
        Assert.All(world.Nodes, node => Assert.InRange(node.Disk.Sum(stored => stored.Box.Length), 0, 8 << 20));
        Assert.DoesNotContain(flapping.Disk, stored => stored.Box.AsSpan().IndexOf("canary"u8) >= 0);
        AllDisksHaveTheLeadersRows(world);
    }

    [Fact]
    public void The_table_outlives_all_who_began_it()
    {
        var world = new TableWorld(6, newcomers: 3);
        new Caller(world, "task").Do("Submit", new { Data = "x" });
        for (var i = 0; i < 3; i++)
        {
            world.Active[i] = world.Nodes[i + 3];
            world.Run(8);
            world.Nodes[i].Crash();
        }
        world.Nodes[3].Crash();
        world.Run(8);
        Assert.Single(new Caller(world, "task") { Node = world.Nodes[5] }.Do("List")["Tasks"]!.AsArray());
    }

    [Fact]
    public void Newcomers_who_never_heard_of_the_table_do_not_begin_a_second_one()
    {
        var world = new TableWorld(3, newcomers: 2);
        world.Nodes[0].Side = 1;
        new Caller(world, "task").Do("Submit", new { Data = "x" });
        world.Active.AddRange(world.Nodes[1..]);
        Assert.Equal(Refusal.Unavailable, new Caller(world, "task") { Node = world.Nodes[1] }.Ask("List").Code);
    }

    [Fact]
    public void An_event_opens_only_at_its_place_and_under_its_key()
    {
        var world = new TableWorld(1);
        world.Run(1);
        var first = world.Nodes[0].Disk.Peek();
        Assert.Throws<InvalidDataException>(() => new TableLog(world.Account.JournalKey(), null!).Replay(2, first));
        Assert.Throws<InvalidDataException>(() => new TableLog(new byte[32], null!).Replay(1, first));
    }

    static void Disturb(TableWorld world, TableWorld.Node node)
    {
        var (kind, length) = (world.Random.Next(10), world.Random.Next(12_000));
        if (kind < 4)
        {
            node.Side = 1;
            world.After(length, () => node.Side = 0);
        }
        else if (kind < 8)
        {
            foreach (var one in kind == 7 ? world.Nodes : [node])
            {
                world.After(world.Random.Next(30), one.Crash);
                world.After(30 + world.Random.Next(length / 2), one.Start);
            }
        }
        else if (!world.Active.Contains(node))
            world.Active.Add(node);
        else if (world.Active.Count > 2)
            world.Active.Remove(node);
    }

    static void AllDisksHaveTheLeadersRows(TableWorld world)
    {
        var rows = world.Leader.Log.Rows;
        foreach (var node in world.Nodes)
        {
            node.Start();
            Assert.Equal((rows.Count, rows.Bytes), (node.Log.Rows.Count, node.Log.Rows.Bytes));
            Assert.All(rows.Under(""), row => Assert.True(row.Value.SequenceEqual(node.Log.Rows[row.Key])));
        }
    }
}
