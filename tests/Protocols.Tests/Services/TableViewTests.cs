using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Tests.Services.Mqtt;

namespace QuilActors.Protocols.Tests.Services;

public sealed class TableViewTests
{
    const string Secret = "canary", QueueUrl = "q.fifo", Front = "urn:quilactors:service:";

    [Fact]
    public void Each_thing_is_shown_without_its_content_and_found_by_any_of_its_terms()
    {
        var mqtt = new MqttWorld();
        var (world, address) = (mqtt.Table, new string('A', 64));
        var sqs = new Caller(world, "sqs");
        sqs.Do("CreateQueue", new { QueueName = QueueUrl, Attributes = new { FifoQueue = true } });
        foreach (var group in (string[])["a", "b", "c"])
        {
            sqs.Do("SendMessage",
                new { QueueUrl, MessageBody = Secret, MessageGroupId = group, MessageDeduplicationId = group });
        }
        sqs.Do("ReceiveMessage", new { QueueUrl });
        var second = sqs.Do("ReceiveMessage", new { QueueUrl })["Messages"]![0]!;
        sqs.Do("DeleteMessage", new { QueueUrl, ReceiptHandle = $"{second["ReceiptHandle"]}" });
        new Caller(world, "kms").Do("CreateKey", new { AliasName = "alias/k" });
        var target = new { Arn = world.Account.Arn("sqs", QueueUrl), Input = Secret, SqsParameters = Group };
        new Caller(world, "scheduler").Do(
            "CreateSchedule", new { Name = "s", ScheduleExpression = "rate(1 day)", Target = target });
        new Caller(world, "iam").Do("CreateUser", new { UserName = "u" });
        var key = new Caller(world, "iam").Do("CreateAccessKey", new { UserName = "u" })["AccessKey"]!;
        new Caller(world, "task").Do("Submit", new { Data = Secret, Priority = 7 });
        new Caller(world, "lease").Do("Acquire", new { Name = "a:b/c", Owner = "me" });
        var away = new Client(mqtt).Connect("away", 600);
        away.Subscribe(1, "ipc/#");
        away.Leave();
        new Client(mqtt) { Answers = false }.Connect("slow").Subscribe(1, "ipc/#");
        mqtt.Admin.Do("Publish", new { Topic = "ipc/" + address, Text = Secret + new string('.', 600) });
        mqtt.Admin.Do("Publish", new { Topic = "a <b>/%2F/ü", Text = Secret, Retain = true });

        var view = Read(world.Nodes[0], world);
        var all = Match(view).ToList();
        Assert.Equal("Queue QueueNode QueueNode Key Schedule AccessKey Task Lease IPCMessage IPCMessage IPCMessage",
            string.Join(' ', Match(view, null, RdfNames.Type).Select(quad => quad.Object.Text.Split('#')[1])));
        Assert.DoesNotContain(all, quad => $"{quad}".Contains(Secret, StringComparison.Ordinal)
            || $"{quad}".Contains($"{key["SecretAccessKey"]}", StringComparison.Ordinal));
        Assert.All(all, quad =>
        {
            Statements.RequireValid(quad);
            Assert.False(Statements.IsUsers(quad));
            Assert.True(TableView.MayMatch(quad.Subject, quad.Predicate, quad.Object));
            Assert.Equal([quad], Match(view, quad.Subject, quad.Predicate, quad.Object));
            Assert.Contains(quad, Match(view, value: quad.Object));
            Assert.InRange(view.Estimate(null, quad.Predicate, quad.Object), 1, all.Count);
        });
        var head = Assert.Single(Match(view, Term.Iri(Front + "queue/q.fifo"), Os("HeadNode"))).Object;
        var next = Assert.Single(Match(view, head, Os("NextNode"))).Object;
        Assert.Equal(("a 1 InFlight", "c 0 Visible"), (StateOf(head), StateOf(next)));
        Assert.Equal(head, Assert.Single(Match(view, null, Osx("visibleAt"))).Subject);
        Assert.Empty(Match(view, next, Os("NextNode")));
        Assert.Equal(["away", "slow"], Match(view, null, Os("ToAddress"), Term.Literal(new string('a', 64)))
            .Select(quad => Match(view, quad.Subject, Osx("clientId")).Single().Object.Text));
        foreach (var other in (string[])["message/q.fifo/0", "message/q.fifo/x", "task/", "waiting/", "lease/a:b/c"])
            Assert.Empty(Match(view, Term.Iri(Front + other)));

        string StateOf(Term node) => string.Join(' ', ((string[])["groupId", "receiveCount", "state"])
            .Select(name => Match(view, node, Osx(name)).Single().Object.Text));
    }

    [Fact]
    public void A_replica_that_lags_waits_and_rows_of_a_leader_that_was_replaced_do_not_count()
    {
        var world = new TableWorld(3);
        world.Run(10, () => world.Leader is not null);
        var (old, others) = (world.Leader, world.Nodes.Where(node => node != world.Leader).ToArray());
        Acquire(old, "first");
        others[0].Side = 1;
        Acquire(old, "second");
        var read = new TableRead(others[0].Log, world.Account);
        Assert.True(read.TryHold());
        Assert.Null(read.Confirm(old.Ask(TableRead.Where)));
        Assert.False(read.TryHold());
        others[0].Side = 0;
        Assert.Equal("first second", LeasesIn(Read(others[0], world)));

        // It held rows that nobody else ever had, and hears of its successor before the answer.
        read = new TableRead(old.Log, world.Account);
        old.Side = 1;
        old.Submit(new Caller(world, "lease").CallOf("Acquire", new { Name = "lost", Owner = "me" }), static _ => { });
        Assert.True(read.TryHold());
        Assert.Throws<Refusal>(() => read.Confirm(old.Ask(TableRead.Where)));
        old.Side = 0;
        world.Run(10);
        Assert.Null(read.Confirm(old.Ask(TableRead.Where)));
        Assert.Equal("first second", LeasesIn(Read(old, world)));

        void Acquire(TableWorld.Node node, string name) => new Caller(world, "lease") { Node = node }
            .Do("Acquire", new { Name = name, Owner = "me", TtlSeconds = 600 });

        static string LeasesIn(TableView view)
            => string.Join(' ', Match(view, null, Osx("leaseName")).Select(quad => quad.Object.Text));
    }

    static object Group => new { MessageGroupId = "g" };

    static TableView Read(TableWorld.Node node, TableWorld world)
    {
        var read = new TableRead(node.Log, world.Account);
        for (var round = 0; round < 2; round++)
        {
            world.Run(10, read.TryHold);
            if (read.Confirm(node.Ask(TableRead.Where)) is { } view)
                return view;
        }
        throw new InvalidOperationException("two rounds are enough under one leader");
    }

    static IEnumerable<Quad> Match(TableView view, Term? subject = null, Term? predicate = null, Term? value = null)
        => view.Match(subject, predicate, value, static () => { });

    static Term Os(string name) => Term.Iri(Vocabulary.OsPrefix + name);

    static Term Osx(string name) => Term.Iri(Vocabulary.OsxPrefix + name);
}
