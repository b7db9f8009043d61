using System.Text.Json;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Logs;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class StoredLogTests : ProcessTest
{
    readonly DeployedApp _app;

    public StoredLogTests()
        : base(new() { Logs = new() })
    {
        RollOut(Deploy(Web));
        _app = Live;
    }

    [Fact]
    public void Lines_outlast_their_server_and_a_follower_gets_each_once()
    {
        Log("line 1");
        var page = Read(1);
        Assert.Equal("line 1", TextOf(page));
        Log("line 2");
        Net.Run(3);
        World.Nodes[0].Crash(CrashMode.WipeDisk);
        World.Nodes[2].Crash(CrashMode.LoseUnsynced);
        page = Read(1, page.Cursor);
        Assert.Equal(("line 2", 2), (TextOf(page), page.Unreachable.Count));

        World.Nodes[0].Start();
        World.Nodes[2].Start();
        Net.Run(40);
        Log("line 3");
        Assert.Equal("line 3", TextOf(Read(2, page.Cursor)));
        Assert.Equal("line 1, line 2, line 3", TextOf(Read(0)));
    }

    [Fact]
    public void A_member_that_has_lost_its_copy_gets_it_again()
    {
        Log("line 1");
        Net.Run(3);
        World.Nodes[1].Crash(CrashMode.WipeDisk);
        World.Nodes[1].Start();
        Net.Run(90);
        World.Nodes[0].Crash(CrashMode.WipeDisk);
        World.Nodes[2].Crash(CrashMode.WipeDisk);
        Assert.Equal("line 1", TextOf(Read(1)));
    }

    [Fact]
    public void Lines_wait_in_memory_while_the_disk_is_nearly_full()
    {
        World.Nodes[0].Blobs.IsAtReserve = true;
        var stored = ViewOf(0).Feed!.LogBytes;
        Log("line 1");
        Net.Run(5);
        Assert.Equal(("line 1", stored), (TextOf(Read(1)), ViewOf(0).Feed!.LogBytes));
        World.Nodes[0].Blobs.IsAtReserve = false;
        Net.Run(3);
        World.Nodes[0].Crash(CrashMode.WipeDisk);
        Assert.Equal("line 1", TextOf(Read(1)));
    }

    [Fact]
    public void Samples_and_warnings_outlast_their_server_but_no_line_about_a_chat_is_stored()
    {
        Runtime.Activity.RecordProxied(_app, 500, TimeSpan.FromMilliseconds(7));
        foreach (var (level, source) in new[] { ("info", "a"), ("warning", "b"), ("error", "/user/comms/sessions/c") })
        {
            var line = new LogLine(Instant.FromUnixMilliseconds(ViewOf(0).Actors.Logs!.Now), level, source, "x", null);
            ViewOf(0).Feed!.Logs.Add("log", JsonSerializer.SerializeToUtf8Bytes(line, AdminJson.Default.LogLine));
        }
        Net.Run(65);
        World.Nodes[0].Crash(CrashMode.WipeDisk);
        var samples = Net.Await(() => QueriesAt(1).ReadSamplesAsync(_app.Serial, since: 0));
        Assert.True(Assert.Single(samples, one => one.Requests > 0) is { Errors: 1, Latency: 7_000 });
        Assert.Equal("[warning] b: x", TextOf(Net.Await(() => QueriesAt(1).ReadLinesAsync(SeriesId.Node, new("")))));
    }

    [Fact]
    public void Requests_of_all_servers_add_up_at_once_and_outlast_their_server()
    {
        var first = ViewOf(0).Actors.Logs!.Now / TimeSpan.MillisecondsPerMinute;
        var other = Net.Ask<AppRuntime>(new GetAppRuntime(HasApp: true), 1);
        Serve(Runtime, _app, "/orders/1", 3_000);
        Serve(other, _app, "/orders/2", 10);
        Assert.Equal(new("GET /orders/:id", 2, 0, 1_505, 3_000), Assert.Single(Metrics().Totals!.Paths));

        Net.Run(65);
        Serve(other, _app, "/", 10);
        Assert.Equal(3, Metrics().Totals!.Requests);
        World.Nodes[0].Crash(CrashMode.WipeDisk);

        var metrics = Metrics();
        Assert.True(metrics.Totals is { Requests: 3, Latency: { P50: > 9 and < 11, P99: 3_000 } });
        Assert.Single(metrics.Unreachable);
        Assert.Equal(3_000, metrics.Points.Max(point => point.Latency?.Max));
        Assert.Equal(["/orders/1"], PathsOf(LogParts.Problems));
        Assert.Equal(["/", "/orders/1", "/orders/2"], PathsOf(LogParts.All).Order(StringComparer.Ordinal));
        Assert.Empty(PathsOf(LogParts.Output));

        AppMetricsView Metrics() => Net.Await(() => QueriesAt(2).ReadMetricsAsync(_app.Serial, new(first - 720, 722)));

        IEnumerable<string> PathsOf(string part) => Net.Await(() => QueriesAt(2).ReadLinesAsync(
            _app.Serial, new(App) { Grep = "status=" }, LogParts.Named(part)))
            .Lines.Select(one => one.Text.Split(' ')[2]);
    }

    static void Serve(AppRuntime runtime, DeployedApp app, string path, int milliseconds)
    {
        var request = new EndedRequest("GET", path, 200, false, default, TimeSpan.FromMilliseconds(milliseconds));
        var part = runtime.Requests.Count(app, request)!.Value;
        runtime.Requests.Write(app, part, new(request, request.Latency, "id", null, ""));
    }

    static string TextOf(AppLogPage page) => string.Join(", ", page.Lines.Select(line => line.Text));

    HouseView ViewOf(int node) => (HouseView)World.Nodes[node].View!;

    LogQueries QueriesAt(int node) => new(ViewOf(node).Actors.Logs!);

    void Log(string text) => Runtime.Activity.Log(_app, text, "");

    AppLogPage Read(int node, string? cursor = null)
        => Net.Await(() => QueriesAt(node).ReadLinesAsync(_app.Serial, new(App) { Grep = "line ", Cursor = cursor }));

    public sealed class BeforeTheUpgradeIsFinished() : ProcessTest(new() { Logs = new(), Level = ChainLevel.Floor })
    {
        [Fact]
        public void No_member_stores_a_series_that_another_may_not_know()
        {
            RollOut(Deploy(Web));
            Serve(Runtime, Live, "/", 3_000);
            Net.Run(65);

            var archive = ((HouseView)World.Nodes[0].View!).Actors.Logs!;
            Assert.Equal([SeriesKind.Lines, SeriesKind.Samples],
                archive.Store.Streams.Keys.Select(id => id.Kind).Append(SeriesKind.Lines).Distinct().Order());
            Assert.Null(Net.Await(() => new LogQueries(archive).ReadMetricsAsync(Live.Serial, new(0, 1))).Totals);
        }
    }
}
