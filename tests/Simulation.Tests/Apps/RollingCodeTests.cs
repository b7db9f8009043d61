using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using static QuilActors.TestKit.Sim.Apps.SimServices;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Code that keeps no data is replaced beside its services, and reaches them from any member.</summary>
public sealed class RollingCodeTests : ProcessTest
{
    static readonly AppProcess Shop = WithPostgres(WithWorker with { Web = "query", Release = "migrate" }, "db");
    static readonly StackService Proxy = Of("proxy", "proxy"), Api = Of("api", "api") with { Ports = [80], User = "a" };

    public RollingCodeTests()
    {
        Processes.Programs["db"] = process => process.ServeAsync(record =>
        {
            if (record != "")
                Net.Apps.DatabaseOf(process).Append(record);
            return Task.FromResult(Net.Apps.DatabaseOf(process).Records);
        });
        Processes.Programs["query"] = async process =>
        {
            await process.SleepAsync(1);
            return await process.ServeAsync(async request =>
            {
                await process.SleepAsync(request == "slow" ? 25 : 0.1);
                return await Processes.CallAsync(process, process.Spec.Environment["PGHOST"], request);
            });
        };
        Processes.Programs["import"] = async process =>
        {
            await process.SleepAsync(20);
            return await Processes.CallAsync(process, "postgres", "imported") is [_, ..] ? 0 : 1;
        };
        // Like nginx, it looks its upstream up only once.
        Processes.Programs["proxy"] = process =>
        {
            var api = process.Spec.FindService("api")!;
            return process.ServeAsync(request => Processes.CallAsync(process, api, request));
        };
        Processes.Programs["api"] = async process =>
        {
            await process.SleepAsync(5);
            return await process.ServeAsync(async request =>
            {
                await process.SleepAsync(request == "slow" ? 25 : 0.1);
                return process.Spec.Container!.User!;
            });
        };
        Net.Ask<object>(new CreateBucket(AppNames.Bucket));
    }

    [Fact]
    public void Deploys_secrets_and_broken_versions_delay_no_request_and_leave_the_database_alone()
    {
        RollOut(Deploy(Shop with { Instances = 3 }));
        var (db, primary) = (Find("db"), Live.Plan!.Primary()!.Id);
        Assert.Equal(3, Processes.Running.Where(one => one.Command == "query").DistinctBy(one => one.Node).Count());

        var longest = LongestWait(() =>
        {
            RollOut(Deploy(Shop with { Instances = 3 }));
            RollOut(AppCalls.SetSecret(App, "KEY", "new"));
            Assert.NotNull(Finish(Begin(Deploy(Shop with { Web = "fail" }))).Error);
            Assert.NotNull(Finish(Begin(Deploy(Shop with { Release = "fail" }))).Error);
        });

        Assert.InRange(longest, 0, 0.5);
        Assert.Equal((true, primary), (db.IsRunning, Live.Plan.Primary()!.Id));
        Assert.All(Processes.Running.Where(one => one != db), one => Assert.Contains(
            $":{SimVolumeFile.Password}@postgres:", one.Spec.Environment[AddOns.DatabaseVariable]));
    }

    [Fact]
    public void A_long_request_and_a_long_command_outlast_a_restart()
    {
        RollOut(Deploy(Shop));
        var client = Runtime.Processes;
        var request = Net.Await(() => Task.FromResult(Processes.RequestAsync(World.Nodes[0], App, "slow")));
        var command = Net.Await(() => Task.FromResult(
            client.RunAsync(App, ["import"], false, new(Stream.Null, Stream.Null, Stream.Null), default)));
        Net.Run(2);

        RollOut(ProcessCalls.Restart(App));

        Assert.Equal(new(200, "imported slow"), Net.Await(() => request));
        Assert.True(Net.Await(() => command).IsSuccess);
    }

    [Fact]
    public void An_app_whose_web_process_holds_the_volume_gains_this_where_it_is()
    {
        RollOut(Deploy(Shop with { Idle = TimeSpan.FromHours(1) }));
        var db = Find("db");
        Write("a");
        Net.Run(3);
        Net.Apps.Volumes.Restores.Clear();

        Assert.InRange(LongestWait(() => RollOut(Deploy(Shop))), 0, 1);

        Assert.True(db.IsRunning && Live.Plan!.Primary()!.HoldsServices);
        Assert.Equal("a b", Write("b"));
        Assert.Empty(Net.Apps.Volumes.Restores);
    }

    [Fact]
    public void While_the_services_change_or_move_as_planned_requests_wait_and_none_fails()
    {
        RollOut(Deploy(Shop with { Instances = 3 }));
        var first = Find("db");
        Write("a");

        LongestWait(() =>
        {
            RollOut(AppCalls.Deploy(new() { Name = App, Process = Shop with { Instances = 3 }, Outbound = ["*"] }));
            Net.Run(5);
            Net.Call(DrainCalls.Begin(new(Live.Plan!.Primary()!.Member!.Value, [], []))).Open();
            Net.Run(10);
        });

        Assert.NotEqual(first.Node, Find("db").Node);
    }

    [Fact]
    public void A_member_that_stops_lets_the_code_on_the_others_finish_before_its_services_end()
    {
        RollOut(Deploy(Shop with { Instances = 3 }));
        var old = Find("db").Node;

        LongestWait(() =>
        {
            Net.Run(1);
            var drain = new MemberDrain(old.System!, Net.Os(old.Index));
            Assert.Empty(Net.Await(() => drain.RunAsync(ProcessShutdown.Limit)));
            Net.Run(3);
        });

        Assert.NotEqual(old, Find("db").Node);
    }

    [Fact]
    public void A_linked_app_loses_nothing_with_the_machine_of_the_database_and_its_name_ends_with_the_link()
    {
        RollOut(Deploy(Shop));
        var db = Find("db");
        Net.Call(AppCalls.Deploy(new() { Name = "reports", Process = Web with { Instances = 3 } })).Open();
        Net.Call(ProcessCalls.Link("reports", new(App, "postgres"))).Open();
        Net.Run(5);
        var client = Processes.Running.First(one => one.Command == "serve" && one.Node != db.Node);
        Assert.Equal("a", Net.Await(() => Processes.CallAsync(client, "postgres.shop.internal", "a")));

        World.After(TimeSpan.Zero, () => db.Node.Crash(CrashMode.KeepJournal));
        Net.Run(5);

        Assert.Equal("a b", Net.Await(() => Processes.CallAsync(client, "postgres.shop.internal", "b")));
        Net.Call(ProcessCalls.Unlink("reports", new(App)), Via).Open();
        Net.Run(1);
        Assert.Null(client.Spec.PrivateNames!.PortsOf("postgres.shop.internal"));
    }

    [Fact]
    public void Code_starts_again_with_a_password_that_has_changed()
    {
        RollOut(Deploy(Shop));
        var before = Find("query");

        // The primary finds that the table's copy is wrong, as it is after a restore, and corrects it.
        Net.Call(ProcessCalls.SharePassword(ProcessRequest.Of(App, Live.Plan!.Primary()!, "node"), "other")).Open();
        Net.Run(5);

        Assert.False(before.IsRunning);
        Assert.Equal(SimVolumeFile.Password, Find("query").Spec.Environment["PGPASSWORD"]);
    }

    [Fact]
    public void The_web_service_of_a_compose_file_serves_until_its_successor_answers_unless_it_has_a_volume()
    {
        var site = Of("site", "query") with { Environment = new Dictionary<string, string> { ["PGHOST"] = "db" } };
        var broken = Of("site", "fail") with { Restart = RestartPolicy.No };
        RollOut(Deploy(Stack(site, Of("db", "db"))));
        var slow = Net.Await(() => Task.FromResult(Processes.RequestAsync(World.Nodes[0], App, "slow")));

        var longest = LongestWait(() =>
        {
            Assert.NotNull(Finish(Begin(Deploy(Stack(broken, Of("db", "db"))))).Error);
            RollOut(Deploy(Stack(site with { User = "other" }, Of("db", "db"))));
            RollOut(ProcessCalls.Restart(App));
        });

        Assert.InRange(longest, 0, 0.9);
        Assert.Equal(new(200, "slow"), Net.Await(() => slow));
        Net.Run(1);
        Assert.Equal("other", Find("query").Spec.Container!.User);
        var kept = site with { Mounts = [new(MountKind.Volume, "/data")] };
        Assert.InRange(LongestWait(() => RollOut(Deploy(Stack(kept, Of("db", "db"))))), 1, 60);
    }

    [Fact]
    public void A_service_behind_a_proxy_is_replaced_with_the_proxy_and_fails_no_request()
    {
        var (db, worker) = (Of("db", "db"), Of("worker", "work"));
        RollOut(Deploy(Stack(Proxy, Api, db, worker)));
        Net.Run(5);
        var (first, bystander) = (Find("api"), Find("db"));
        var slow = Net.Await(() => Task.FromResult(Processes.RequestAsync(World.Nodes[0], App, "slow")));

        var longest = LongestWait(() =>
        {
            var broken = Of("api", "fail") with { Restart = RestartPolicy.No };
            Assert.NotNull(Finish(Begin(Deploy(Stack(Proxy, broken, db, worker)))).Error);
            RollOut(Deploy(Stack(Proxy, Api with { User = "b" }, db, worker with { User = "b" })));
            Assert.Equal("b", Write(""));
            RollOut(Deploy(Stack(Proxy, Api with { User = "c" }, db, worker with { User = "b" })));
        });

        Assert.InRange(longest, 0, 0.9);
        Assert.Equal(new(200, "a"), Net.Await(() => slow));
        Net.Run(1);
        Assert.Equal(("c", false, true), (Write(""), first.IsRunning, bystander.IsRunning));
        Assert.Equal(["api", "db", "proxy", "work"], Processes.Running.Select(one => one.Command).Order());
    }

    [Fact]
    public void A_worker_of_a_compose_file_runs_on_through_a_broken_version()
    {
        RollOut(Deploy(Stack(Of("db", "db"), Of("worker", "work"))));
        var worker = Find("work");

        var broken = Of("worker", "fail") with { Restart = RestartPolicy.No };
        Assert.NotNull(Finish(Begin(Deploy(Stack(Of("db", "db"), broken)))).Error);
        Net.Run(5);

        Assert.Same(worker, Find("work"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_service_keeps_its_address_if_a_caller_has_a_volume_or_files(bool hasVolume)
    {
        var proxy = hasVolume ? Proxy with { Mounts = [new(MountKind.Volume, "/data")] } : Proxy;
        RollOut(Deploy(Stack(proxy, Api)));
        var caller = Find("proxy");
        caller.Written.AddRange(hasVolume ? [] : [new("/uploads", "/uploads/a")]);

        RollOut(Deploy(Stack(proxy, Api with { User = "b" })));
        Net.Run(5);

        Assert.Equal(("b", true), (Write(""), caller.IsRunning));
    }

    [Fact]
    public void A_caller_with_the_address_of_a_failed_successor_starts_again()
    {
        var proxy = Proxy with { Mounts = [new(MountKind.Volume, "/data")] };
        RollOut(Deploy(Stack(proxy, Api)));
        Net.Run(5);
        Processes.Programs["api"] = static _ => Task.FromResult(1);

        var restart = Begin(ProcessCalls.Restart(App));
        Net.Run(100);
        Assert.NotNull(Finish(restart).Error);
        Net.Run(5);

        Assert.Equal("a", Write(""));
    }

    string Write(string record) => Net.Await(() => Processes.RequestAsync(World.Nodes[Via], App, record)).Text;

    /// <summary>The seconds of the slowest request during the changes. None may fail.</summary>
    double LongestWait(Action changes)
    {
        var (waits, isOn) = (new List<Task<double>>(), true);
        World.Every(TimeSpan.FromSeconds(0.2), () => waits.AddRange(World.Nodes.Where(_ => isOn).Select(TimeAsync)));
        changes();
        isOn = false;
        return Net.Await(() => Task.WhenAll(waits)).Max();

        async Task<double> TimeAsync(SimNode node)
        {
            var began = World.Now;
            Assert.Equal(200, (await Processes.RequestAsync(node, App)).Status);
            return (World.Now - began).TotalSeconds;
        }
    }
}
