using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.TriggerWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>What topics, schedules, buckets and asynchronous invocations put into an app's event queue.</summary>
public sealed class EventTriggerTests
{
    static readonly AppTrigger EveryMinute = new(TriggerKind.Schedule, "rate(1 minute)");

    readonly TriggerWorld _world = new();

    string Function => new FunctionArn(Name).In(_world.Table.Account);

    [Fact]
    public void A_topic_trigger_gets_matching_publications_in_batches_of_its_size()
    {
        _world.Deploy(new AppTrigger(TriggerKind.Topic, "till/+", BatchSize: 2));
        _world.Publish("till/1", [0xFF, 0]);
        _world.Publish("till/1/other", [1]);
        _world.Publish("till/2", []);
        _world.Publish("till/3", new byte[1 << 20]);
        Assert.Equal([("till/1", "/wA=", true), ("till/2", "", false)], _world.NextEvent().ParseHead()
            .Objects("messages").Select(one => (one.Text("topic")!, one.Text("body")!, one.Flag("base64"))));
        _world.Sqs.Skip(0);
        Assert.Equal(1 << 20, Convert.FromBase64String(Assert.Single(_world.Receive()).Body).Length);
        for (var i = 0; i < 3; i++)
            _world.Publish("till/4", [(byte)'x']);
        _world.Deploy();
        _world.Publish("till/4", [(byte)'y']);
        Assert.Equal(("x:1 x:1", "x:1"), (_world.Handle(), _world.Handle()));
    }

    [Fact]
    public void The_process_of_a_function_gets_publications_one_by_one()
    {
        _world.Do(AppCalls.Deploy(new()
        {
            Name = Name,
            Main = "main.py",
            Triggers = [new(TriggerKind.Topic, "till")],
            Function = new("python3.12", "main.run", "none", "", new("", "", 0)) { Engine = FunctionEngine.Python },
        }));
        _world.Publish("till", [(byte)'a']);
        _world.Publish("till", [(byte)'b']);
        Assert.Equal(("a:1", "b:1"), (_world.Handle(), _world.Handle()));
    }

    [Fact]
    public void A_schedule_keeps_its_slots_across_deploys_and_does_not_catch_up()
    {
        _world.Deploy(EveryMinute);
        _world.Sqs.Skip(40);
        _world.Deploy(EveryMinute);
        Assert.Empty(_world.Peek(Events));
        _world.Sqs.Skip(20);
        var fired = _world.NextEvent().ParseHead();
        Assert.Equal(("scheduled", EveryMinute.Source), (fired.Text("kind"), fired.Text("cron")));
        _world.Sqs.Skip(86_400);
        Assert.Equal(2, _world.Peek(Events).Count);
        _world.Do(AppCalls.SetDisabled(Name, true));
        _world.Sqs.Skip(60);
        _world.Do(AppCalls.SetDisabled(Name, false));
        _world.Sqs.Skip(60);
        Assert.Equal(3, _world.Peek(Events).Count);
    }

    [Fact]
    public void A_schedule_of_events_follows_its_zone_and_fires_on_request()
    {
        var daily = EveryMinute with { Source = "0 9 * * *" };
        _world.Deploy(daily);
        var inUtc = NextTime();
        _world.Deploy(daily with { TimeZone = "Asia/Kolkata" });
        var local = NextTime();
        Assert.Equal(new TimeSpan(5, 30, 0), new DateTime(2000, 1, 1).AddMilliseconds(inUtc - local).TimeOfDay);

        _world.Do(AppSchedules.Start(Name, null));

        Assert.Equal((daily.Source, local), (_world.NextEvent().ParseHead().Text("cron"), NextTime()));

        long NextTime() => Assert.Single(AppSchedules.Read(_world.Ask(AppSchedules.List(Name)))).State.Next!.Value;
    }

    [Fact]
    public void A_full_queue_refuses_invocations_and_delays_a_schedule()
    {
        var world = new TriggerWorld(bytesMax: 100_000);
        world.Deploy(EveryMinute);
        var invoke = TriggerCalls.InvokeLater(Name, null, new byte[100_000]);
        world.Do(invoke);
        Assert.Equal(Refusal.OverLimit, world.Ask(invoke).Code);
        world.Sqs.Skip(60);
        world.Handle();
        Assert.Empty(world.Peek(Events));
        world.Sqs.Skip(10);
        Assert.Equal("scheduled", world.NextEvent().ParseHead().Text("kind"));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("\"")]
    [InlineData("\u007f")]
    [InlineData("\U0001F600")]
    public void An_asynchronous_invocation_carries_any_payload_of_1_MiB(string character)
    {
        _world.Deploy();
        var payload = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(character, 1 << 20)))[..(1 << 20)];
        _world.Do(TriggerCalls.InvokeLater(Name, null, payload));
        Assert.True(_world.NextEvent().Body.Span.SequenceEqual(payload));
        Assert.Throws<Refusal>(() => TriggerCalls.InvokeLater(Name, null, [.. payload, 0]));
    }

    [Theory]
    [InlineData("")]
    [InlineData(":$LATEST")]
    public void A_schedule_invokes_a_function_while_its_user_may(string suffix)
    {
        _world.Deploy();
        var user = new TestUser(_world.Table, "ann", "scheduler:* sqs:*");
        var target = new { Arn = Function + suffix, Input = "7" };
        var schedule = new { Name = "s", ScheduleExpression = "* * * * *", Target = target };
        user.Use("scheduler").Refuses(Refusal.Denied, "CreateSchedule", schedule);
        user.Put("Allow", "scheduler:* lambda:InvokeFunction").Open();
        user.Use("scheduler").Do("CreateSchedule", schedule);
        _world.Sqs.Skip(120);
        Assert.Equal(("7:1", "7:1"), (_world.Handle(), _world.Handle()));
        user.Deny("lambda:InvokeFunction", Function);
        user.Use("scheduler").Refuses(Refusal.Denied, "CreateSchedule", schedule with { Name = "t" });
        _world.Sqs.Skip(60);
        Assert.Equal("", _world.Handle());
    }

    [Fact]
    public void A_full_queue_refuses_only_the_topics_of_its_app()
    {
        var world = new TriggerWorld(bytesMax: 100_000);
        world.Deploy(new AppTrigger(TriggerKind.Topic, "t"));
        world.Do(TriggerCalls.InvokeLater(Name, null, new byte[100_000]));
        var ipc = world.Sqs with { Service = "ipc" };
        var refused = ipc.Ask("Publish", new { Topic = "t", Text = "x" });
        Assert.Equal(Refusal.OverLimit, refused.Code);
        Assert.Contains("queue", refused.Message, StringComparison.Ordinal);
        ipc.Do("Publish", new { Topic = "other", Text = "x" });
    }

    [Fact]
    public void Clearing_retained_messages_does_not_grow_a_full_queue()
    {
        var world = new TriggerWorld(bytesMax: 100_000);
        world.Deploy(new AppTrigger(TriggerKind.Topic, "t"));
        Clear().Open();
        Assert.Equal(":1", world.Handle());
        world.Do(TriggerCalls.InvokeLater(Name, null, new byte[100_000]));
        Assert.Equal(Refusal.OverLimit, Clear().Code);
        Assert.Single(world.Peek(Events));

        Answer Clear()
            => (world.Sqs with { Service = "ipc" }).Ask("Publish", new { Topic = "t", Text = "", Retain = true });
    }

    [Fact]
    public void An_event_waits_while_a_deploy_has_removed_the_code_of_its_function()
    {
        _world.Deploy();
        _world.Do(AppCalls.Deploy(new() { Name = Name, Site = new() { Bucket = "pages" } }));
        _world.Do(TriggerCalls.DeliverBucketEvent(
            TriggerJson.Default.Encode(new RoutedBucketEvent(Function, "docs", "a", "kept", 0))));
        _world.Do(AppCalls.Rollback(Name));
        Assert.Equal("kept:1", _world.Handle());
    }

    [Fact]
    public void The_retained_messages_of_one_app_leave_room_for_those_of_another()
    {
        var world = new TriggerWorld(bytesMax: 200_000);
        AppBinding[] bindings = [new("OUT", BindingKind.Topic, "#")];
        foreach (var name in (string[])["large", "small"])
            world.Do(AppCalls.Deploy(new() { Name = name, Main = "index.js", Bindings = bindings }));

        Assert.Equal(["", "", Refusal.OverLimit, "", "", ""], (string[])
        [
            Retain("large", "a"), Retain("large", "a"), Retain("large", "b"), Retain("small", "c"),
            Retain("large", "a", bytes: 0), Retain("large", "b"),
        ]);

        string Retain(string app, string topic, int bytes = 60_000) => world.Ask(Sends.ToCall(new(
            AppCalls.ReadApp(world.Ask(AppCalls.Get(app))), GuestMessage.Of(
                new() { ["op"] = Sends.Topic, ["binding"] = "OUT", ["topic"] = topic, ["retain"] = true },
                new byte[bytes])))).Code;
    }

    [Fact]
    public void A_target_must_spell_the_name_of_its_function_exactly()
    {
        _world.Deploy();
        _world.Do(TriggerCalls.CheckFunction(new(Name)));
        Assert.True(_world.Ask(TriggerCalls.CheckFunction(new("My_Shop"))).IsRefusal);
        Assert.True(_world.Ask(TriggerCalls.CheckFunction(new(Name, "missing"))).IsRefusal);
    }

    [Fact]
    public void A_qualifier_selects_the_version_at_delivery_and_a_deleted_one_makes_a_dead_letter()
    {
        var lambda = _world.Sqs with { Service = FunctionService.Service };
        var alias = new { FunctionName = Name, Name = "stable", FunctionVersion = "1" };
        _world.Deploy();
        lambda.Do("PublishVersion", new { FunctionName = Name });
        lambda.Do("CreateAlias", alias);
        _world.Deploy();
        foreach (var qualifier in (string?[])["stable", null, "stable"])
            _world.Do(TriggerCalls.InvokeLater(Name, qualifier, "{}"u8));
        Assert.Equal(new(1, "1", $"{Function}:stable", 60), Receive().Version);
        Assert.Equal(new(2, "$LATEST", Function, 60), Receive().Version);
        lambda.Do("DeleteAlias", alias);
        Assert.Contains("stable", Assert.Single(Receive().Notes), StringComparison.Ordinal);
        Assert.Single(_world.Peek(Dead));

        ReceiveResponse Receive()
            => TriggerJson.Default.Decode<ReceiveResponse>(_world.Ask(TriggerCalls.Receive(_world.App, Events, 10)));
    }

    [Fact]
    public void A_bucket_event_reaches_triggers_functions_and_queues_with_its_hop_count()
    {
        _world.Sqs.Do("CreateQueue", new { QueueName = "q" });
        _world.Deploy(new(TriggerKind.Bucket, "docs", "in/"), new(TriggerKind.Bucket, "docs", "in/a"),
            new(TriggerKind.Queue, "q"));
        Deliver("", "out/a");
        Deliver("", "in/a");
        Deliver(Function, "f");
        Deliver(_world.Table.Account.Arn("sqs", "q"), "q");
        AppMessage[] received = [.. _world.Receive(), .. _world.Receive(), .. _world.Receive("q")];
        Assert.Equal(["bucket in/a 3", "invocation f 3", " q 3"],
            received.Select(one => $"{one.Content.Origin?.Source} {one.Body} {one.Hops}"));

        void Deliver(string target, string key) => _world.Do(TriggerCalls.DeliverBucketEvent(
            TriggerJson.Default.Encode(new RoutedBucketEvent(target, "docs", key, key, 3))));
    }

    [Fact]
    public void The_prefixes_of_a_bucket_cover_all_apps_and_get_a_new_version_only_by_a_change()
    {
        AppTrigger[] own = [new(TriggerKind.Bucket, "docs", "a/b"), new(TriggerKind.Bucket, "docs", "c")];
        _world.Deploy(own);
        _world.Do(AppCalls.Deploy(
            new() { Name = "other", Main = "index.js", Triggers = [new(TriggerKind.Bucket, "docs", "a/")] }));
        var both = Prefixes();
        Assert.Equal(["a/", "c"], both.Prefixes);
        _world.Deploy(own);
        Assert.False(Prefixes().Supersedes(both));
        _world.Do(AppCalls.Remove("other", withData: true));
        Assert.Equal(["a/b", "c"], Prefixes().Prefixes);
        Assert.True(Prefixes().Supersedes(both));

        TriggerPrefixes Prefixes() => TriggerJson.Default
            .Decode<BucketTriggerPage>(_world.Ask(TriggerCalls.ListBuckets(null))).Buckets["docs"];
    }

    [Fact]
    public void Removing_an_app_removes_its_triggers_and_events()
    {
        _world.Deploy(EveryMinute, new(TriggerKind.Topic, "t"), new(TriggerKind.Bucket, "docs"));
        _world.Publish("t", [1]);
        string[] traces = ["app-schedule/", "app-bucket-trigger/", "mqtt/filter/", "queue-watcher/", "queue/", "q/"];
        Assert.All(traces, trace => Assert.Contains(_world.Keys, key => key.Contains(trace, StringComparison.Ordinal)));
        _world.Do(AppCalls.Remove(Name, withData: true));
        Assert.DoesNotContain(_world.Keys, key => traces.Any(trace => key.Contains(trace, StringComparison.Ordinal)));
    }
}
