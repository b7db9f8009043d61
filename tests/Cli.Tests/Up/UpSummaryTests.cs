using System.Text.Json;
using QuilActors.Cli.Frame;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Tests.Up;

public sealed class UpSummaryTests
{
    static NodeSample Node(string name, byte head, ulong made, ulong followed, ulong earned,
        NodeState state = NodeState.Up) => new(name, state, state == NodeState.Down ? null : new NodeStatus
        {
            Name = name,
            PeerId = "12D3Koo" + name,
            Version = "0",
            Phase = NodePhase.Following,
            Head = new HeadView(head, new Bytes32([.. Enumerable.Repeat(head, 32)]), default, default, ""),
            FramesMade = made,
            FramesFollowed = followed,
            Peers = 2,
            EarnedUnits = earned,
            EmittedUnits = 30,
            MintedUnits = made == 0 ? 0 : 20u,
            Final = new FinalityView(head - made, default, made, ""),
            ProofsAccepted = 4,
        }, earned);

    [Fact]
    public void Summary_takes_the_least_frames_and_the_sum_of_proofs()
    {
        var summary = UpSummary.Of(
            [Node("n1", 9, 3, 6, 10), Node("n2", 9, 2, 7, 11), Node("n3", 9, 4, 4, 9)], 1.234);
        Assert.Equal(8UL, summary.Frames);
        Assert.True(summary.HeadsEqual);
        Assert.Equal(12UL, summary.ProofsAccepted);
        var json = JsonElement.Parse(summary.ToJson());
        Assert.Equal("summary", json.GetProperty("kind").GetString());
        Assert.Equal("11", json.GetProperty("earnedUnits").GetProperty("n2").GetString());
        Assert.Equal("30", json.GetProperty("emissionUnits").GetString());
        Assert.Equal(1.23, json.GetProperty("firstFrameSeconds").GetDouble());
        Assert.Equal([2, 2, 2], json.GetProperty("peers").EnumerateArray().Select(p => p.GetInt32()));
    }

    [Fact]
    public void What_is_final_and_what_was_taken_back_is_said_of_nodes_that_are_down_too()
    {
        NodeSample[] samples =
        [
            Node("n1", 9, 3, 6, 8) with { Reverted = 5 }, Node("n2", 9, 0, 9, 8),
            Node("n3", 9, 0, 1, 4, NodeState.Down) with { Reverted = 8_000_000_000 },
        ];
        var summary = UpSummary.Of(samples, null);
        var json = JsonElement.Parse(summary.ToJson());
        Assert.Equal((3, "20", "8000000005"), (json.GetProperty("finalLag").GetInt32(),
            json.GetProperty("minted").GetString(), json.GetProperty("reverted").GetString()));
        Assert.Equal(
        [
            "8 proofs accepted, 0 missed, final up to 3 frames behind the head",
            "0.0000000025 QUIL minted in final frames, 1.000000000625 QUIL reverted",
        ], UpText.Summary(summary).Take(1..3));
        Assert.All(UpText.Summary(summary), line => Assert.InRange(line.Length, 1, 80));
        Assert.EndsWith("nothing known to be final", UpText.Summary(UpSummary.Of([samples[2]], null)).ElementAt(1),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Different_heads_are_said()
        => Assert.False(UpSummary.Of([Node("n1", 9, 1, 1, 1), Node("n2", 8, 1, 1, 1)], null).HeadsEqual);

    [Fact]
    public void A_node_that_is_down_is_named_and_keeps_what_it_earned()
    {
        NodeSample[] samples = [Node("n1", 9, 1, 1, 8), Node("n2", 9, 1, 1, 4, NodeState.Down)];
        var summary = UpSummary.Of(samples, null);
        Assert.False(summary.HeadsEqual);
        Assert.Equal(0UL, summary.Frames);
        Assert.Equal(["n2"], summary.Down);
        Assert.Equal("4", summary.EarnedUnits["n2"]);
        Assert.StartsWith("2 nodes, n2 down,", UpText.Summary(summary).First(), StringComparison.Ordinal);
        Assert.Equal("12", UpStatusLine.Of(samples).EarnedUnits);
        Assert.EndsWith("  n2 down", UpText.Line(samples), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_answers_late_is_slow_and_not_down()
    {
        NodeSample[] samples = [Node("n1", 9, 3, 6, 8), Node("n2", 7, 2, 5, 4, NodeState.Slow)];
        var summary = UpSummary.Of(samples, null);
        Assert.Empty(summary.Down);
        Assert.Equal(["n2"], summary.Slow);
        Assert.Equal(7UL, summary.Frames);
        Assert.False(summary.HeadsEqual);
        Assert.Contains("n2 slow to answer", UpText.Summary(summary).First(), StringComparison.Ordinal);
        Assert.EndsWith("  n2 slow", UpText.Line(samples), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_hears_nobody_is_alone()
    {
        var node = Node("n1", 9, 3, 6, 8);
        var alone = node with
        {
            Status = node.Status! with
            { Phase = NodePhase.Degraded, PhaseReason = "Alone: 2 of 2 peers cannot be heard", SilentPeers = 2 },
        };
        var line = UpText.Line([alone, Node("n2", 9, 3, 6, 8), Node("n3", 9, 3, 6, 8)]);
        Assert.Contains("peers 0/2 2/2 2/2", line, StringComparison.Ordinal);
        Assert.EndsWith("  n1 alone", line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(77, "frame 9  vdf -  peers 2/2 2/2 2/2  shards 0  earned 3000000.0000 QUIL  all up")]
    [InlineData(76, "frame 9  vdf -  peers 2/2 2/2 2/2  earned 3000000.0000 QUIL  all up")]
    [InlineData(59, "frame 9  earned 3000000.0000 QUIL  all up")]
    public void A_line_that_is_too_long_leaves_out_what_says_least(int width, string line)
    {
        const ulong million = 8_000_000_000_000_000;
        Assert.Equal(line, UpText.Line(
            [Node("n1", 9, 3, 6, million), Node("n2", 9, 3, 6, million), Node("n3", 9, 3, 6, million)], width));
    }

    [Fact]
    public void Not_all_are_up_while_a_holder_is_down()
        => Assert.Equal("h1 down", UpText.States([Node("n1", 9, 3, 6, 8)], ["h1"]));

    [Fact]
    public void A_log_says_all_up_as_soon_as_the_shards_serve()
    {
        using var log = new StringWriter();
        var screen = new UpScreen(
            new CliContext(log, TextWriter.Null, static _ => null), new System.CommandLine.RootCommand().Parse([]));
        var (up, health) = (Node("n1", 1, 1, 0, 0), new NodeHealth([new(HealthModel.Startup, true, "", "")]));
        screen.LogTick([up with { Status = up.Status! with { Health = health } }]);
        foreach (var head in (byte[])[2, 3, 10, 10, 11])
            screen.LogTick([Node("n1", head, 1, 0, 0)]);
        Assert.Matches(@"^frame 1 .*n1 starting\s+frame 2 .*all up\s+frame 10 .*all up\s+$", log.ToString());
    }

    [Fact]
    public void Frames_fit_into_80_columns()
    {
        var frame = new FrameView
        {
            Number = 172_800,
            MasterNumber = 17_280,
            EmissionUnits = 409_600_000_000,
            SpacingMilliseconds = 1_234,
            ProverName = "n1",
        };
        var shown = FrameCommand.Columns.Where(column => !column.WideOnly).ToList();
        Assert.Contains("0001-01-01T00:00:00", shown[^1].Value(frame), StringComparison.Ordinal);
        var row = Assert.Single(TableLayout.Lines([frame], shown, 80).Skip(1));
        Assert.EndsWith(Units.Time(frame.Timestamp)[^9..], row, StringComparison.Ordinal);
        Assert.InRange(row.Length, 0, 80);
    }

    [Fact]
    public void What_is_not_known_yet_is_no_zero()
    {
        NodeSample[] samples = [Node("n1", 9, 3, 6, 0) with { Earned = null }, Node("n2", 9, 2, 5, 0)];
        Assert.Contains("earned 0.0000 QUIL and more", UpText.Line(samples), StringComparison.Ordinal);
        Assert.Contains("earned -", UpText.Line([samples[0]]), StringComparison.Ordinal);
        Assert.DoesNotContain("n1", UpSummary.Of(samples, null).EarnedUnits.Keys);
    }
}
