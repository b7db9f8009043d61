using QuilActors.Actors.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class ProcessInstanceTests : ProcessTest
{
    [Fact]
    public void A_crash_loop_backs_off_is_named_and_ends()
    {
        RollOut(Deploy(Web));
        var (serve, web, starts) = (Processes.Programs["serve"], Find("serve"), new List<TimeSpan> { World.Now });
        Processes.Programs["serve"] = _ =>
        {
            starts.Add(World.Now);
            return Task.FromResult(3);
        };
        World.After(TimeSpan.Zero, () => web.Exit(3));
        Net.Run(9);

        Assert.Equal([1, 2, 4], starts.Zip(starts.Skip(1), (last, next) => (int)(next - last).TotalSeconds));
        Assert.Matches("^CrashLoop.*web.1 exited with code 3", Get(Via).Text);
        Assert.Matches("web.1 .* shop", IssuesAt(web.Node.Index));

        Processes.Programs["serve"] = serve;
        Net.Run(40);
        Assert.Equal(new(InstanceState.Ready) { Restarts = 4 }, Assert.Single(Live.Plan!.Instances).Status);
    }

    [Fact]
    public void An_unhealthy_server_and_a_finished_worker_are_restarted()
    {
        RollOut(Deploy(WithWorker with { Health = "/up" }));
        var (web, worker) = (Find("serve"), Find("work"));
        web.IsHealthy = false;
        World.After(TimeSpan.Zero, () => worker.Exit(0));
        Net.Run(22);
        Assert.True(web.IsRunning);
        Net.Run(12);

        Assert.Equal(("serve 1, work 1", 4), (Running, Processes.Started.Count));
        Assert.Matches("^Unhealthy.*GET /up returned 500", Live.Plan!.Instances[0].Status.Error);
    }

    [Fact]
    public void A_node_uses_its_own_instance_until_that_is_busy()
    {
        Processes.Programs["serve"] = process => process.ServeAsync(async _ =>
        {
            await process.SleepAsync(1);
            return process.Node.Name;
        });
        RollOut(Deploy(Web));
        Net.Call(Scale(3)).Open();
        Net.Run(2);

        var responses = Net.Await(
            () => Task.WhenAll(Enumerable.Range(0, 10).Select(_ => Processes.RequestAsync(World.Nodes[0], App))));

        Assert.Equal([6, 2, 2], World.Nodes.Select(node => responses.Count(one => one.Text == node.Name)));
    }

    [Fact]
    public void Affinity_leads_every_node_to_the_same_instance_however_busy_that_is()
    {
        var started = 0;
        Processes.Programs["serve"] = process =>
        {
            var name = $"{++started}";
            return process.ServeAsync(async _ =>
            {
                await process.SleepAsync(1);
                return name;
            });
        };
        RollOut(Deploy(Web));
        Net.Call(Scale(6)).Open();
        Net.Run(2);

        Assert.Equal(6, Enumerable.Range(1, 6).Select(number => Assert.Single(Reached(new(number, null)))).Distinct()
            .Count());
        Assert.Single(Reached(new(null, "192.0.2.1")));
        Assert.Equal(6, Reached(new(7, null)).Count);

        HashSet<string> Reached(Affinity affinity) =>
        [
            .. Net.Await(() => Task.WhenAll(Enumerable.Range(0, 18).Select(
                turn => Processes.RequestAsync(World.Nodes[turn % 3], App, affinity: affinity))))
                .Select(one => one.Text),
        ];
    }

    [Fact]
    public void A_request_that_waits_for_an_instance_does_not_pass_a_new_password()
    {
        RollOut(Deploy(Web with { Idle = TimeSpan.FromSeconds(3) }));
        Net.Run(6);
        Processes.Programs["serve"] = _ => new TaskCompletionSource<int>().Task;
        var request = Net.Await(() => Task.FromResult(Processes.RequestAsync(World.Nodes[Via], App)));

        Net.Call(AppCalls.SetPassword(App, "hash"), Via).Open();

        Assert.Contains("was changed", Net.Await(() => request).Text);
    }

    [Fact]
    public void A_partitioned_node_serves_on_while_its_instance_is_replaced()
    {
        RollOut(Deploy(Web));
        var web = Find("serve");
        var heal = World.Net.Partition([web.Node], [.. World.Nodes.Except([web.Node])], false);
        Net.Run(7);
        Assert.Equal("serve 1", Running);
        Net.Run(13);

        Assert.Equal("serve 1, serve 1", Running);
        Assert.All(World.Nodes, node => Assert.Equal("1", Get(node.Index).Text));
        heal();
        Assert.True(World.RunUntil(() => !web.IsRunning, TimeSpan.FromMinutes(1)));
        Assert.Equal("serve 1", Running);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_idle_app_sleeps_without_table_calls_and_requests_share_its_start(bool hasDatabase)
    {
        RollOut(Deploy(Web with { Idle = TimeSpan.FromSeconds(3), HasDatabase = hasDatabase }));
        var (home, calls) = (Find("serve").Node, 0);
        Net.Run(6);
        World.On<MakeCall>((_, made) => calls += made.Call.Service == ProcessCalls.Service ? 1 : 0);
        Net.Run(5);
        Assert.Equal(("", 0), (Running, calls));

        Assert.Equal(["1"], UnderLoad(() => Net.Run(5)));
        Assert.Equal([home, home], Processes.Started.Select(process => process.Node));
    }

    [Theory]
    [InlineData(false, false, "cat 1, serve 1, work 1")]
    [InlineData(true, false, "cat 1, serve 1, work 1")]
    [InlineData(true, true, "cat 1")]
    public void A_command_gets_its_input_and_returns_its_output(bool hasDatabase, bool isExclusive, string running)
    {
        Processes.Programs["cat"] = async process =>
        {
            var (others, console) = (Running, process.Spec.Console!);
            await console.Input.CopyToAsync(console.Output);
            return others == running ? 7 : 1;
        };
        RollOut(Deploy(WithWorker with { HasDatabase = hasDatabase }));
        Find("serve");
        var (data, client) = (World.Stream("input").Bytes(600_000), Runtime.Processes);
        using MemoryStream input = new(data), output = new();

        UnderLoad(() => Assert.Equal(7, Net.Await(
            () => client.RunAsync(App, ["cat"], isExclusive, new(input, output, Stream.Null), default)).Code));

        Assert.Equal(data, output.ToArray());
        Net.Run(2);
        Assert.Equal(["web.1", "worker.1"], Live.Plan!.Instances.Select(one => one.Name));
    }

    [Fact]
    public void Only_an_exclusive_command_reaches_the_database_of_an_app_that_cannot_start()
    {
        RollOut(Deploy(Web with { HasDatabase = true }));
        var (web, client) = (Find("serve"), Runtime.Processes);
        Processes.Programs["serve"] = Processes.Programs["fail"];
        World.After(TimeSpan.Zero, () => web.Exit(1));

        Assert.Matches("use --exclusive", Migrate(isExclusive: false).Message);
        Assert.True(Migrate(isExclusive: true).IsSuccess);

        ProcessExit Migrate(bool isExclusive) => Net.Await(
            () => client.RunAsync(App, ["migrate"], isExclusive, new(Stream.Null, Stream.Null, Stream.Null), default));
    }

    [Fact]
    public void An_exclusive_command_whose_client_is_lost_gives_way_to_the_app()
    {
        RollOut(Deploy(Web));
        Find("serve");
        var (client, caller) = (Runtime.Processes, World.Nodes[Via]);
        World.After(TimeSpan.Zero,
            () => _ = client.RunAsync(App, ["work"], true, new(Stream.Null, Stream.Null, Stream.Null), default));
        Find("work");
        World.After(TimeSpan.Zero, () => caller.Crash(TestKit.Sim.CrashMode.KeepJournal));

        Assert.True(World.RunUntil(() => Running == "serve 1", TimeSpan.FromMinutes(2)));
    }
}
