using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using QuilActors.Cli.Doctor;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Status;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Tests.Doctor;

public sealed class DoctorTests : IDisposable
{
    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    async Task<(int Exit, JsonArray Findings, string Error)> Run()
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var context = new CliContext(output, error, name => name == "QUIL_HOME" ? _home : null);
        var exit = await CommandTree.RunAsync(context, ["doctor", "-o", "json"]);
        return (exit, JsonNode.Parse(output.ToString())!["items"]!.AsArray(), error.ToString());
    }

    static JsonObject Of(JsonArray findings, string check)
        => findings.Select(static f => f!.AsObject()).Single(f => f["check"]!.GetValue<string>() == check);

    [Fact]
    public async Task It_looks_at_libraries_clock_disk_and_network()
    {
        var (_, findings, _) = await Run();
        string[] checks = ["libsodium", "libgmp", "clock", "disk", "app sandbox", "process apps", "network"];
        foreach (var check in checks)
            Assert.Equal(["check", "health", "found", "fix"], Of(findings, check).Select(static p => p.Key));
        Assert.Equal("Ok", Of(findings, "libsodium")["health"]!.GetValue<string>());
    }

    [Fact]
    public async Task Nodes_that_do_not_answer_are_faults_with_a_mend_and_exit_1()
    {
        var layout = new DevnetLayout(_home, 2, 18_600);
        DevnetFile.Write(layout);
        Directory.CreateDirectory(layout.Nodes[0].Folder);
        File.WriteAllText(layout.Nodes[0].KeyFile, "");
        File.WriteAllText(layout.Nodes[0].ConfigFile, "quil.node.nmae = x");
        var (exit, findings, error) = await Run();
        Assert.Equal(ExitCode.Failed, exit);
        Assert.Equal("Fault", Of(findings, "n1")["health"]!.GetValue<string>());
        Assert.Contains("quil up", Of(findings, "n1")["fix"]!.GetValue<string>(), StringComparison.Ordinal);
        Assert.Contains("did you mean \"name\"?", Of(findings, "n1 settings")["found"]!.GetValue<string>(),
            StringComparison.Ordinal);
        Assert.Contains("is missing", Of(findings, "n2 settings")["found"]!.GetValue<string>(),
            StringComparison.Ordinal);
        Assert.Equal("Fault", Of(findings, "quorum")["health"]!.GetValue<string>());
        Assert.Contains("hint: ", error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_clock_is_what_the_nodes_found_when_they_compared_it()
    {
        static NodeStatus Node(string name, double? ahead, bool isOff, string clock) => new()
        { Name = name, PeerId = "", Version = "", ClockAheadSeconds = ahead, ClockIsOff = isOff, Clock = clock };
        Assert.Empty(NetworkChecks.Clock([Node("n1", null, false, "not compared yet")]));
        var right = Node("n1", 0, false, "right, as 2 peers say");
        Assert.Equal(Health.Ok, NetworkChecks.Clock([right]).Single().Health);
        var off = NetworkChecks.Clock([right, Node("n2", 120, true, "120 s ahead of 2 peers; set it (NTP)")]).Single();
        Assert.Equal(("clock", Health.Fault), (off.Check, off.Health));
        Assert.StartsWith("n2: 120 s ahead", off.Found, StringComparison.Ordinal);
        Assert.Contains("ntp", off.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(NodePhase.Following, 0, Health.Ok)]
    [InlineData(NodePhase.Following, 1, Health.Warning)]
    [InlineData(NodePhase.Syncing, 0, Health.Fault)]
    void A_node_is_as_well_as_its_health(NodePhase phase, int lost, object expected)
    {
        var status = HealthModel.Apply(
            new NodeStatus { Name = "n1", PeerId = "", Version = "", Phase = phase }, new() { LostBlocks = lost });
        Assert.All(NetworkChecks.States("n1", status), row => Assert.Equal(expected, row.Health));
    }

    [Fact]
    public void Doctor_and_status_say_that_a_node_is_catching_up()
    {
        var status = HealthModel.Apply(
            new() { Name = "n1", PeerId = "", Version = "", Phase = NodePhase.Syncing, FramesBehind = 407 }, new());
        Assert.Contains("407 frames behind", NetworkChecks.States("n1", status).Last().Found, StringComparison.Ordinal);
        var lines = StatusCommand.Lines(status).ToDictionary();
        Assert.Equal(("not ready", "not synced yet"), (lines["health"], lines["earned"]));
        Assert.Contains("407 frames behind", lines["fault"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Left", true, false, true)]
    [InlineData("Evicted", true, true, true)]
    [InlineData("Evicted", false, false, true)]
    [InlineData("Evicted", true, false, false)]
    [InlineData("Active", false, false, false)]
    public void A_replaced_member_is_not_expected_to_run(string state, bool hasKey, bool wasDropped, bool isFormer)
    {
        Bytes32 first = default, second = new([.. Enumerable.Repeat((byte)1, 32)]);
        var former = FormerMembers.Among(new() { ["n1"] = first, ["n2"] = hasKey ? second : null },
            [new() { PublicKey = first, State = "Active" }, new() { PublicKey = second, State = state }],
            wasDropped ? [first] : null);
        Assert.Equal(isFormer ? "n2" : null, former.SingleOrDefault());
    }

    [Fact]
    public void A_port_on_which_another_program_listens_is_not_free()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;
        Assert.False(NetworkChecks.IsFree(port));
        other.Stop();
        Assert.True(NetworkChecks.IsFree(port));
    }

    [Theory]
    [InlineData(3, 3, Health.Ok)]
    [InlineData(3, 2, Health.Warning)]
    [InlineData(3, 1, Health.Fault)]
    [InlineData(4, 2, Health.Fault)]
    public void A_majority_of_the_nodes_must_answer(int nodes, int alive, object health)
        => Assert.Equal(health, NetworkChecks.Quorum(nodes, alive).Health);

    [Theory]
    [InlineData((1L << 30), Health.Ok)]
    [InlineData((1L << 30) - 1, Health.Warning)]
    [InlineData(64L << 20, Health.Warning)]
    [InlineData((64L << 20) - 1, Health.Fault)]
    public void Little_room_on_the_disk_is_said(long free, object health)
        => Assert.Equal(health, MachineChecks.Disk(free, "/home").Health);

    [Fact]
    public void A_processor_that_outlasts_a_slot_is_a_fault()
    {
        var chain = ConsensusProfile.Devnet;
        Assert.Equal(Health.Fault, MachineChecks.Delay(new(chain.DataDifficulty, 512), chain).Health);
        Assert.Equal(Health.Ok, MachineChecks.Delay(new(2 * chain.DataDifficulty, 512), chain).Health);
    }

    [Fact]
    public void A_clock_before_the_program_was_made_is_a_fault()
    {
        Assert.Equal(Health.Fault, MachineChecks.Clock(new DateTime(1970, 1, 1, 0, 0, 0, DateTimeKind.Utc)).Health);
        Assert.Equal(Health.Ok, MachineChecks.Clock(new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc)).Health);
    }
}
