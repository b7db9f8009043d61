using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Simulation.Tests.Apps;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Alerts;

[Trait("speed", "slow")]
public sealed class ReporterTests : ProcessTest
{
    readonly OutsideServices _outside;

    public ReporterTests()
        : this(new OutsideServices())
    {
    }

    ReporterTests(OutsideServices outside)
        : base(new() { Alerts = outside.PortsOf, KnowsNames = true, AdminTurn = TimeSpan.FromSeconds(1) })
    {
        _outside = outside;
        Net.Call(AlertCalls.AddChannel(OutsideServices.Ops)).Open();
        Net.Call(AlertCalls.AddChannel(new("pulse", AlertChannel.Heartbeat, "https://pulse.example"))).Open();
        Net.Call(AlertCalls.EnableDns(new(DnsHook.Program, ["example.org"], 30, ""), [])).Open();
        Net.Run(20);
    }

    SimNode Reporter => _outside.Beats[^1];

    [Fact]
    public void The_loss_of_any_server_is_one_message_and_its_return_another()
    {
        RollOut(Deploy(Web));
        foreach (var victim in World.Nodes)
        {
            var failover = Find("serve").Node == victim ? "Single app-failover, " : "";
            victim.Crash(CrashMode.LoseUnsynced);
            Expect(40);
            Assert.Equal(World.Nodes.Except([victim]).Select(one => one.Name), _outside.Records);
            Expect(100, failover + "Opened server");
            victim.Start();
            Expect(160, "Resolved server");
            Assert.Equal(3, _outside.Records.Count);
        }
    }

    [Fact]
    public void A_short_restart_sends_nothing_and_a_reporter_that_is_cut_off_leaves_the_records_alone()
    {
        var restarted = Reporter;
        restarted.Crash(CrashMode.LoseUnsynced);
        Net.Run(20);
        restarted.Start();
        Expect(100);

        var victim = Reporter;
        var heal = World.Net.Isolate(victim);
        Expect(100, "Opened majority", "Opened server");
        Assert.Equal(World.Nodes.Except([victim]).Select(one => one.Name), _outside.Records);
        heal();
        Expect(200, "Resolved majority", "Resolved server");
    }

    [Fact]
    public void A_lone_survivor_sends_one_message_even_after_a_restart_and_no_heartbeat()
    {
        foreach (var node in World.Nodes)
            node.Crash(CrashMode.LoseUnsynced);
        _outside.Beats.Clear();
        World.Nodes[2].Start();
        Expect(200, "Opened majority");
        Assert.Empty(_outside.Beats);
        Assert.Equal(3, _outside.Records.Count);
        World.Nodes[0].Start();
        World.Nodes[1].Start();
        Expect(100, "Resolved majority");
        Assert.NotEmpty(_outside.Beats);
    }

    [Fact]
    public void The_heartbeat_stops_while_the_survey_fails()
    {
        _outside.BrokenSurveyor = Reporter;
        Net.Run(15);
        _outside.Beats.Clear();
        Net.Run(70);
        Assert.Empty(_outside.Beats);
        _outside.BrokenSurveyor = null;
        Net.Run(15);
        Assert.NotEmpty(_outside.Beats);
    }

    [Fact]
    public void A_failing_hook_is_an_incident_and_an_overdue_message_stops_the_heartbeat()
    {
        _outside.MessageFailure = _outside.DnsFailure = new("refused");
        Net.Call(DrainCalls.Begin(new(Net.House.IdentityOf(Reporter).PublicKey, [], []))).Open();
        Expect(90);
        World.LetPass(TimeSpan.FromMinutes(10));
        Net.Run(10);
        _outside.Beats.Clear();
        Expect(80);
        Assert.Empty(_outside.Beats);
        _outside.MessageFailure = null;
        // The longest pause between retries, and then the time in which an incident closes.
        Expect(300 + 140, "Opened dns", "Opened notify", "Resolved notify");
        Assert.NotEmpty(_outside.Beats);
    }

    [Fact]
    public void Failed_deploys_and_commands_are_sent_without_the_output_of_the_app()
    {
        var schedule = new AppTrigger(TriggerKind.Schedule, "rate(1 minute)") { Command = "fail" };
        RollOut(AppCalls.Deploy(new() { Name = App, Process = Web, Triggers = [schedule] }));
        Assert.NotNull(Finish(Begin(Deploy(Web with { Web = "fail" }))).Error);
        Net.Run(190);
        Assert.DoesNotContain("no such table", string.Concat(_outside.Messages.SelectMany(one => one.Events)));
        Expect(1, "Single command-failed", "Single deploy-failed");
    }

    void Expect(int seconds, params string[] messages)
    {
        Net.Run(seconds);
        Assert.Equal(messages, _outside.Messages
            .Select(message => string.Join(", ", message.Events.Select(one => $"{one.State} {one.Kind}"))).Order());
        _outside.Messages.Clear();
    }
}
