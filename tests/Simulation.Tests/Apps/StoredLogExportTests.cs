using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class StoredLogExportTests : ProcessTest
{
    readonly Collector _collector;

    public StoredLogExportTests()
        : this(new())
    {
    }

    StoredLogExportTests(Collector collector)
        : base(new() { Logs = new(), LogCollector = collector })
    {
        _collector = collector;
        RollOut(Deploy(Web));
    }

    string? Problem => ((HouseView)World.Nodes[0].View!).Actors.Logs!.ExportProblem;

    [Fact]
    public void Each_line_arrives_once_and_in_order_despite_an_outage_and_a_full_disk()
    {
        var request = new EndedRequest("GET", "/line", 500, true, default, default);
        Runtime.Requests.Count(Live, request);
        Runtime.Requests.Write(Live, LogPart.Problems, new(request, default, "id", null, ""));
        Log(0, 1);
        Net.Run(5);
        Assert.Equal([LogPart.Output, LogPart.Problems], Received().Select(one => one.Part));

        _collector.IsDown = true;
        // More than the memory keeps of stored lines.
        Log(1, 20_000);
        Net.Run(30);
        Assert.Contains(_collector.Address, Problem, StringComparison.Ordinal);
        World.Nodes[0].Blobs.IsAtReserve = true;
        Log(20_001, 2);
        _collector.IsDown = false;
        Net.Run(15);

        Assert.Null(Problem);
        Assert.Equal(Enumerable.Range(0, 20_003).Select(number => $"line {number}"),
            Received().Where(one => one.Part == LogPart.Output).Select(one => one.Text));
    }

    [Fact]
    public void A_line_that_has_waited_for_an_hour_is_given_up_with_a_warning()
    {
        var now = ((HouseView)World.Nodes[0].View!).Actors.Logs!.Now;
        Runtime.Activity.Logs.Add(Live.Serial, now - TimeSpan.MillisecondsPerHour + 10_000, "line 0");
        _collector.IsDown = true;
        Log(1, 1);
        Net.Run(15);
        _collector.IsDown = false;
        Net.Run(15);

        Assert.Equal("line 1", Assert.Single(Received()).Text);
        Assert.Contains(World.LogLines, line => line.Contains("1 lines were not sent", StringComparison.Ordinal));
    }

    void Log(int first, int count)
    {
        foreach (var number in Enumerable.Range(first, count))
            Runtime.Activity.Log(Live, $"line {number}", "");
    }

    IEnumerable<AppLogLine> Received() => _collector.Lines
        .Where(one => one.App == App && one.Line.Text.Contains("line ", StringComparison.Ordinal))
        .Select(one => one.Line);

    sealed class Collector : ILogCollector
    {
        public string Address => "http://collector";

        public bool IsDown { get; set; }

        public List<ExportedLine> Lines { get; } = [];

        public Task<bool> SendAsync(IReadOnlyList<ExportedLine> lines)
        {
            Lines.AddRange(IsDown ? [] : lines);
            return Task.FromResult(!IsDown);
        }
    }
}
