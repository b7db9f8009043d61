using QuilActors.Actors.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using static QuilActors.TestKit.Sim.Apps.SimServices;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class StackTests : ProcessTest
{
    static readonly StackService Db = Of("db", "db") with { Health = new(["check"]) };
    static readonly StackService Site = Of("site", "site", new ServiceDependency("db", DependencyCondition.Healthy));

    bool _isDbHealthy = true;

    public StackTests()
    {
        Processes.Programs["db"] = Processes.Programs["site"] = process => process.ServeAsync(record =>
        {
            Net.Apps.DatabaseOf(process).Append(record);
            return Task.FromResult(Net.Apps.DatabaseOf(process).Records);
        });
        Processes.Programs["check"] = _ => Task.FromResult(_isDbHealthy ? 0 : 1);
        Net.Ask<object>(new CreateBucket(AppNames.Bucket));
    }

    IEnumerable<string> Started => Processes.Started.Select(one => one.Command).Where(command => command != "check");

    [Fact]
    public void Services_start_in_order_restart_alone_stop_in_reverse_and_complete_only_once()
    {
        var site = Site with { DependsOn = [new("job", DependencyCondition.Completed), new("db")] };
        _isDbHealthy = false;
        var rollout = Begin(Deploy(Stack(site, Of("job", "migrate", [.. Site.DependsOn]), Db)));
        Net.Run(4);
        Assert.Equal(["db"], Started);
        _isDbHealthy = true;
        Assert.Null(Finish(rollout).Error);

        Find("site").Exit(0);
        Assert.Equal("a", Write("a"));
        Assert.Equal(["db", "migrate", "site", "site"], Started);

        Find("site").IgnoresTerminate = true;
        var db = Find("db");
        Net.Call(Scale(0)).Open();
        Net.Run(5);
        Assert.True(db.IsRunning);
        Net.Run(7);
        Assert.Empty(Processes.Running);

        Net.Call(Scale(1)).Open();
        Net.Run(2);
        Assert.Equal("a b", Write("b"));
        Assert.Single(Started, "migrate");
    }

    [Fact]
    public void A_service_that_has_failed_is_a_health_issue_of_its_app()
    {
        RollOut(Deploy(Stack(Site, Db with { Restart = RestartPolicy.No })));
        var db = Find("db");
        db.Exit(1);
        Net.Run(1);
        Assert.Contains("the service db of the app shop has failed", IssuesAt(db.Node.Index));
    }

    [Fact]
    public void An_unchanged_service_writes_on_through_deploys_and_all_that_it_answered_survives_its_node()
    {
        RollOut(Deploy(Stack(Site, Db)));
        Write("a");
        Net.Run(3);
        Net.Apps.Volumes.Restores.Clear();
        var (db, answers, isWriting) = (Find("db"), new List<Task<string>>(), true);
        World.Every(TimeSpan.FromMilliseconds(100), () => answers.AddRange(isWriting ? [db.RespondAsync("x")] : []));

        RollOut(Deploy(Stack(Site with { User = "other" }, Db)));
        var failed = Finish(Begin(Deploy(Stack(Of("site", "fail") with { Restart = RestartPolicy.No }, Db))));
        Net.Run(2);
        isWriting = false;
        var last = Net.Await(() => Task.WhenAll(answers))[^1];

        Assert.Equal(["no such table"], failed.Output);
        Assert.Equal(["db", "site", "site", "fail"], Started);
        Assert.Empty(Net.Apps.Volumes.Restores);
        World.After(TimeSpan.Zero, () => db.Node.Crash(CrashMode.KeepJournal));
        Net.Run(20);
        Assert.Equal($"{last} b", Write("b"));
    }

    [Fact]
    public void An_app_with_a_volume_gets_the_exports_and_between_its_starts_a_service_answers_nothing()
    {
        var exports = new Dictionary<string, string> { ["URL"] = $"db://{AppStack.Password}" };
        var code = WithWorker with { Release = "migrate", Volumes = ["/files"] };
        RollOut(Deploy(code with { Stack = new([Db with { Exports = exports }]) }));
        var (db, worker) = (Find("db"), Find("work").Spec);
        Assert.Equal(["db", "migrate", "serve", "work"], Started);
        Assert.Equal($"db://{SimVolumeFile.Password}", worker.Environment["URL"]);
        Assert.Equal(StackHost.AddressOf(db.Spec.Host!.Number), worker.FindService("db"));

        Find("serve").Exit(1);
        var answer = Task.FromResult("");
        World.After(TimeSpan.FromSeconds(0.5), () => answer = db.RespondAsync("held"));
        Net.Run(0.8);

        Assert.False(answer.IsCompleted);
        Assert.Equal("held", Net.Await(() => answer));
        RollOut(Deploy(Web));
        Net.Run(3);
        Assert.False(db.IsRunning);
    }

    [Fact]
    public void An_upgrade_of_postgres_leaves_no_trace_unless_the_app_starts_and_is_repeated_after_a_lost_node()
    {
        var db = Db with { Reference = "postgres:17", Mounts = [new(MountKind.Volume, PostgresServer.DefaultData)] };
        RollOut(Deploy(Stack(Site, db)));
        Write("a");
        Processes.Programs["sh"] = async step =>
        {
            Assert.Single(Processes.Running);
            Net.Apps.DatabaseOf(step).Append("step");
            await step.SleepAsync(2);
            return 0;
        };
        _isDbHealthy = false;
        var failing = Upgrade();
        Net.Run(120);
        Assert.Matches("ServiceFailed", Finish(failing).Error);
        _isDbHealthy = true;
        Net.Run(20);
        Assert.Equal("a b", Write("b"));

        var (rollout, first) = (Upgrade(), Find("sh"));
        World.After(TimeSpan.Zero, () => first.Node.Crash(CrashMode.KeepJournal));
        Assert.Null(Finish(rollout).Error);
        Net.Run(2);

        Assert.Equal("a b step step c", Write("c"));

        long Upgrade() => Begin(AppCalls.UpgradePostgres(App, service: null, db with { Reference = "postgres:18" },
            AppCalls.Read<UploadLease>(Net.Call(FileCleanup.BeginUpload(), Via)).Id));
    }

    [Fact]
    public void A_failed_first_deploy_stops_all_services_and_a_restart_restarts_them()
    {
        var broken = Of("job", "fail") with { Restart = RestartPolicy.OnFailure, RestartsMax = 1 };
        Assert.Matches("job exited with code 1.*quil app rm shop --with-data",
            Finish(Begin(Deploy(new() { Stack = new([Db, broken]) }))).Error);
        Net.Run(1);
        Assert.Empty(Processes.Running);

        RollOut(Deploy(new() { Stack = new([Db]) }));
        RollOut(ProcessCalls.Restart(App));

        Assert.Equal(["db", "db", "db", "fail", "fail"], Started.Order());
    }

    [Fact]
    public void Without_subordinate_ids_only_an_image_without_a_volume_runs()
    {
        var image = new AppProcess { Image = Of("", "serve").Image! with { HasOwners = true }, Instances = 2 };
        Processes.SupportOf = _ => new(null, "linux-x64", []) { ContainerProblem = "no ids" };

        Assert.Contains("no ids", Finish(Begin(Deploy(Stack(Site, Db)))).Error);
        Assert.Contains("no ids", Finish(Begin(Deploy(image with { Instances = 1, Volumes = ["/data"] }))).Error);
        Assert.Contains("runs as user 1000", Finish(Begin(Deploy(image))).Note);
        Assert.Equal([null, null], Processes.Running.Select(one => one.Spec.Container));
    }

    [Fact]
    public void An_image_that_fails_its_own_health_check_is_deployed_with_a_warning()
    {
        var check = new HealthCheck(["fail"]) { Interval = TimeSpan.FromSeconds(1) };
        var image = Of("", "serve").Image! with { HasOwners = true, Health = check, StopSignal = "SIGQUIT" };

        Assert.Contains("no such table", Finish(Begin(Deploy(new() { Image = image }))).Note);
        Assert.Equal((3, ContainerInit.Reaper), (Find("serve").Spec.StopSignal, Find("serve").Spec.Container!.Init));
    }

    string Write(string record) => Net.Await(() => Processes.RequestAsync(World.Nodes[Via], App, record)).Text;
}
