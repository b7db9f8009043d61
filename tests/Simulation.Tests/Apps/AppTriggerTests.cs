using System.Text.Json.Nodes;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Pollers and bucket triggers on whole nodes.</summary>
public sealed class AppTriggerTests
{
    static readonly AppManifest Shop = new() { Name = "shop", Main = "index.js" };
    static readonly AppTrigger Orders = new(TriggerKind.Queue, "orders", BatchSize: 1);

    readonly List<string> _handled = [];

    [Fact]
    public void Idle_apps_share_one_long_poll_and_leave_the_only_slot_free()
    {
        using var net = new AppNetwork(1, apps: new() { Slots = new(Calls: 1) });
        foreach (var name in Enumerable.Range(0, 100).Select(i => $"idle-{i}"))
            net.Call(AppCalls.Deploy(Shop with { Name = name, Triggers = [new(TriggerKind.Queue, name)] })).Open();
        net.Deploy(Shop with { Triggers = [Orders] }, RecordAsync);
        var calls = new HashSet<MakeCall>();
        net.World.BeforeMessage = (_, _, message) =>
        {
            if (message is MakeCall { Call.Service: TriggerCalls.Service or JobCalls.Service } made)
                calls.Add(made);
        };
        net.Run(30);
        Assert.InRange(calls.Count, 1, 2);
        Send(net, "a");
        net.Run(0.2);
        Assert.Equal(["a:1"], _handled);
    }

    [Fact]
    public void Messages_wait_without_losing_an_attempt_while_the_app_is_disabled_or_has_no_slot()
    {
        using var net = new AppNetwork(1, apps: new() { Slots = new(Calls: 1) });
        net.Deploy(Shop with { Triggers = [Orders] }, async guest =>
        {
            await RecordAsync(guest);
            await guest.SleepAsync(TimeSpan.FromSeconds(25));
            return SimGuest.Output();
        });
        net.Call(AppCalls.SetDisabled(Shop.Name, true)).Open();
        foreach (var letter in "abcd")
            Send(net, $"{letter}");
        net.Run(5);
        Assert.Empty(_handled);
        net.Call(AppCalls.SetDisabled(Shop.Name, false)).Open();
        net.Run(105);
        Assert.Equal(["a:1", "b:1", "c:1", "d:1"], _handled);
        Assert.Empty(net.Peek(Orders.Source));
    }

    [Fact]
    public void Members_that_cannot_run_the_code_cost_no_attempt_and_take_few_messages()
    {
        using var net = new AppNetwork();
        var (able, refused) = (0, 0);
        net.Deploy(Shop with { Triggers = [Orders] }, guest =>
        {
            if (guest.Node.Index == able)
                return RecordAsync(guest);
            refused++;
            throw new SimTrapException(CallOutcome.Unavailable);
        });
        // The leader is the first to receive, and in one of the two rounds it is unable to work.
        for (; able < 2; able++)
        {
            for (var sent = 0; sent < 40; sent++)
            {
                Send(net, "a");
                net.Run(0.5);
            }
            net.Run(10);
        }
        Assert.Equal(Enumerable.Repeat("a:1", 80), _handled);
        Assert.InRange(refused, 1, 40);
    }

    [Fact]
    public void A_bucket_trigger_survives_a_crashed_deploy_a_notification_configuration_and_a_new_bucket()
    {
        using var net = new AppNetwork();
        net.Apps.Handlers[Shop.Name] = RecordAsync;
        net.Ask<BucketCreated>(new CreateBucket("docs"));
        net.Call(AppCalls.Deploy(Shop with { Triggers = [new(TriggerKind.Bucket, "docs", "in/")] }), node: 2).Open();
        net.World.At(net.World.Now).Crash(net.World.Nodes[2]);
        net.Run(20);
        net.Ask<BucketDeleted>(new DeleteBucket("docs"));
        net.Ask<BucketCreated>(new CreateBucket("docs"));
        net.Ask<BucketSet>(new SetBucketTriggers("docs", new(1, ["outdated/"])));
        var function = new FunctionArn(Shop.Name).In(net.Ask<AppScope>(new GetAppScope()).Account);
        net.Ask<BucketSet>(new SetBucket("docs", BucketSetting.Events, $"""
            <NotificationConfiguration><CloudFunctionConfiguration><CloudFunction>{function}</CloudFunction>
            <Event>s3:ObjectRemoved:*</Event></CloudFunctionConfiguration></NotificationConfiguration>
            """));
        var objects = new SimAppObjects(() => net.Os(1));
        foreach (var key in (string[])["in/a", "out/b"])
            net.Await(() => objects.PutAsync(IAppObjects.Root, "docs", key, new byte[1], false, default));
        net.Ask<ObjectDeleted>(new DeleteObject("docs", "out/b"));
        net.Run(2);
        Assert.Equal(["in/a:1", "invoke out/b"], _handled.Order(StringComparer.Ordinal));

        net.Deploy(Shop, RecordAsync);
        Assert.Equal(function, Assert.Single(net.Ask<BucketInfo>(new HeadBucket("docs")).Rules.AllEvents).Queue);
    }

    static void Send(AppNetwork net, string body) => net.Call(
        Call.Of("sqs", "SendMessage", new() { ["QueueUrl"] = Orders.Source, ["MessageBody"] = body })).Open();

    static string KeyIn(JsonNode? notification) => $"{notification!["Records"]![0]!["s3"]!["object"]!["key"]}";

    Task<GuestMessage> RecordAsync(SimGuest guest)
    {
        if (guest.Kind == "invoke")
            _handled.Add($"invoke {KeyIn(guest.Json)}");
        foreach (var message in guest.Event.Objects("messages"))
        {
            var body = message.Required("body");
            var subject = message.Text("source") == "bucket" ? KeyIn(JsonNode.Parse(body)) : body;
            _handled.Add($"{subject}:{message.Text("attempts")}");
        }
        return Task.FromResult(SimGuest.Output());
    }
}
