using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class AppRuntimeTests : IDisposable
{
    static readonly AppManifest Shop = new() { Name = "shop", Main = "index.js" };

    readonly AppNetwork _net = new(house: new() { AdminTurn = TimeSpan.FromSeconds(1) });

    FaultBuilder Now => _net.World.At(_net.World.Now);

    SimNode Third => _net.World.Nodes[2];

    HouseView First => (HouseView)_net.World.Nodes[0].View!;

    public void Dispose() => _net.Dispose();

    [Fact]
    public void A_node_that_missed_the_first_deploy_does_not_claim_that_there_are_no_apps()
    {
        Assert.True(_net.Ask<bool>(new ConfirmNoApps(), 2));
        Now.Crash(Third);
        _net.Call(Call.Of("sqs", "CreateQueue", new() { ["QueueName"] = "q" })).Open();
        Assert.True(_net.Ask<bool>(new ConfirmNoApps()));
        _net.Ask<NotRunning>(new GetAppScope());
        _net.Deploy(Shop, EchoAsync);
        Now.Restart(Third);
        for (var step = 0; step < 1_000; step++)
        {
            _net.Run(0.01);
            Assert.False(_net.Ask<bool>(new ConfirmNoApps(), 2));
        }
        Assert.True(_net.Invoke("shop", node: 2).IsOk);
    }

    [Fact]
    public void A_restarted_node_says_that_it_is_starting_until_it_has_read_the_list_of_apps()
    {
        _net.Deploy(Shop, EchoAsync);
        foreach (var node in _net.World.Nodes)
            Now.Crash(node);
        _net.Run(1);
        Now.Restart(Third);
        _net.Run(20);
        Assert.Contains(Issues(), static issue => issue is { Check: HealthModel.Startup, IsFault: false });

        Now.Restart(_net.World.Nodes[0]);
        _net.Run(20);
        Assert.DoesNotContain(Issues(), static issue => issue.Check == HealthModel.Startup);
        Assert.True(_net.Invoke("shop", node: 2).IsOk);

        IReadOnlyList<HealthIssue> Issues() => _net.Ask<AppsHealth>(new GetAppsHealth(), 2).Issues;
    }

    [Fact]
    public void An_isolated_node_serves_what_it_knows_and_then_catches_up()
    {
        _net.Deploy(Shop, EchoAsync);
        _net.Deploy(Shop with { Name = "old", Http = new(true, ["shop.example"], []) }, EchoAsync);
        Now.Isolate(Third);
        _net.Run(30);
        _net.Call(AppCalls.Remove("old", withData: true)).Open();
        _net.Call(AppCalls.Remove("shop", withData: true)).Open();
        _net.Deploy(Shop with { Http = new(true, ["shop.example"], []) }, EchoAsync);
        Assert.True(_net.Invoke("shop", "stale", node: 2).IsOk);
        Assert.Equal((2, 1), (Runtime(0).Scope.Peers.InReach.Count, Runtime(2).Scope.Peers.InReach.Count));
        Assert.Single(Logs().Unreachable);

        Now.Heal();
        _net.Run(40);
        var directory = Runtime(2).Scope.Ports.Directory;
        Assert.Same(Assert.Single(directory.All()), directory.FindByHost("shop.example"));
        for (var node = 2; node >= 0; node--)
        {
            _net.Invoke("shop", node, node);
            // The clocks of the nodes differ slightly.
            _net.Run(2);
        }
        Assert.Equal(["2", "1", "0"], Logs().Lines.Where(line => line.Outcome is null).Select(line => line.Text));
    }

    [Fact]
    public void A_rollout_reaches_all_members_and_an_unsealed_request_is_refused()
    {
        _net.Deploy(Shop, EchoAsync);
        var members = Runtime(0).Members;
        _net.Call(AppCalls.Deploy(Shop)).Open();
        Assert.Equal(3, _net.Await(() => members.WaitAsync("shop", app => app?.Version == 2, default)).Serving.Count);
        Assert.Equal(3, _net.Await(() => members.WaitAsync("shop", app => app is null, default)).Pending.Count);

        var plain = new SendRequest(_net.House.Identities[1].PeerId, AppPeerMessage.ProtocolId,
            new AppPeerMessage { GetUsage = "" }.Encode(), Deadlines.Replica);
        Assert.IsType<RequestFailed>(_net.Await(() => Asking.Ask<object>(First.Actors.Net, plain, Deadlines.Files)));
    }

    [Fact]
    public void An_app_in_use_switches_once_its_program_is_compiled_unless_a_later_change_came_first()
    {
        var program = Shop with { Main = "main.wasm" };
        _net.Apps.LoadTime = TimeSpan.FromSeconds(8);
        _net.Deploy(program, EchoAsync);
        _net.Invoke("shop");
        _net.Deploy(program, EchoAsync);
        Assert.Equal((1, 2), (Served(0).Version, Served(1).Version));
        _net.Run(5);
        Assert.Equal(2, Served(0).Version);

        _net.Deploy(program, EchoAsync);
        _net.Call(AppCalls.SetDisabled("shop", true)).Open();
        _net.Run(5);
        Assert.Equal((3, true), (Served(0).Version, Served(0).IsDisabled));

        DeployedApp Served(int node) => Runtime(node).Scope.Ports.Directory.Find("shop")!;
    }

    [Fact]
    public void A_restarted_supervisor_follows_the_registry_again()
    {
        _net.Deploy(Shop, EchoAsync);
        _net.World.After(TimeSpan.Zero, () => Third.System!.ActorSelection("/user/os/apps").Tell(Kill.Instance));
        _net.Deploy(Shop, EchoAsync);
        var members = Runtime(0).Members;
        Assert.Equal([2, 2, 2], _net.Await(() => members.StatusAsync("shop")).Select(one => one.Apps![0].Version));
    }

    [Fact]
    public void A_runner_that_keeps_failing_is_a_warning()
    {
        _net.Deploy(Shop, _ => throw new SimTrapException(CallOutcome.RunnerLost));
        for (var call = 0; call < 6; call++)
        {
            _net.Invoke("shop");
            _net.Run(2);
        }
        Assert.Contains(First.Feed!.Status!.Health!.Issues, one => one is { Check: HealthModel.Apps, IsFault: false });
    }

    [Fact]
    public void A_receipt_verifies_elsewhere_until_it_is_forged_and_expires_after_a_day()
    {
        _net.Ask<BucketCreated>(new CreateBucket(AppNames.Bucket));
        _net.Deploy(Shop with { HasReceipts = true }, async guest =>
        {
            for (var i = 0; i < AppLimits.HostCallsMax + 2; i++)
                await guest.Host.AskAsync(GuestMessage.Of(new() { ["op"] = "call.info" }), default);
            return SimGuest.Output($"{guest.Call.Seed} {guest.Now}");
        });
        var (id, other) = (_net.Invoke("shop").CallId, Runtime(1));
        Assert.Equal("Verified", Verify()?.Verdict);
        _net.Await(() => ForgeSeedAsync(other.Scope.Ports.Objects, SignedReceipt.KeyPrefix + id));
        Assert.Equal("the output differs", Verify()?.Reason);
        Assert.Equal((0L, 1L), (ExpireAfter(hours: 23), ExpireAfter(hours: 48)));
        Assert.Null(Verify());

        AppVerificationView? Verify() => _net.Await(() => other.Verifier.VerifyAsync(id, default));

        long ExpireAfter(int hours) => _net.Ask<ObjectsExpired>(
            new ExpireObjects { At = Clock.Now(Third.System!) + TimeSpan.FromHours(hours) }).Versions;
    }

    static Task<GuestMessage> EchoAsync(SimGuest guest)
    {
        guest.Log.Add($"{guest.Json}");
        return Task.FromResult(SimGuest.Output());
    }

    async Task<bool> ForgeSeedAsync(IAppObjects objects, string key)
    {
        var stored = await objects.GetAsync(IAppObjects.Root, AppNames.Bucket, key, SignedReceipt.BytesMax, default);
        var signed = SignedReceipt.Decode(stored!.Content.Span)!;
        var tape = (CallTape.Decode(signed.Tape)! with { Seed = default }).Encode();
        var forged = SignedReceipt.Sign(signed.Receipt with { Tape = CallTape.HashOf(tape) }, tape,
            _net.House.Genesis.Filter, _net.House.Identities[0].Seed.Span);
        return await objects.PutAsync(IAppObjects.Root, AppNames.Bucket, key, forged.Encode(), false, default);
    }

    AppRuntime Runtime(int node) => _net.Ask<AppRuntime>(new GetAppRuntime(HasApp: false), node);

    AppLogPage Logs()
    {
        var members = Runtime(0).Members;
        return _net.Await(() => members.ReadLogsAsync(new("shop")));
    }
}
