using QuilActors.Cli.Tests.Apps;
using QuilActors.Cli.Tests.Up;
using QuilActors.Cli.Up;
using QuilActors.Shared.JournalTck;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Cluster;

[Trait("speed", "slow")]
public sealed class ClusterAppTests
{
    const string Counter = """
        import http.server, os, sqlite3
        db = sqlite3.connect(os.environ["DATABASE_PATH"], isolation_level=None)
        db.execute("create table if not exists visits (id integer primary key)")
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                count = db.execute("insert into visits default values").lastrowid
                self.send_response(200)
                self.end_headers()
                self.wfile.write(b"%d" % count)
        http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
        """;

    [ClusterAppFact]
    public async Task A_process_app_and_its_database_move_with_the_leading_machine()
    {
        await using var machines = new MachineProcesses(2);
        foreach (var machine in machines.All)
            machine.Start();
        var leader = await machines.WaitForLeader(2);
        var standby = machines.All.Single(machine => machine != leader);
        var folder = Directory.CreateDirectory(Path.Combine(machines.Layout.Home, "counter")).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "app.py"), Counter);
        await File.WriteAllTextAsync(Path.Combine(folder, "Procfile"), "web: python3 app.py");
        Assert.NotNull(await S3Curl.RunAsync(
            [], machines.Key, "--retry", "9", "--retry-all-errors", "-X", "PUT", $"{leader.Layout.GatewayUrl}/ready"));

        await RealNodes.Quil(machines.Layout.Home,
            ["--node", $"n1/{leader.Layout.Name}", "app", "deploy", folder, "--public", "--database"]);
        Assert.Equal(("1", "2"), (await VisitAsync(leader), await VisitAsync(standby)));
        await leader.KillAsync(default);

        Assert.Equal("3", await Eventually.ReadAsync(() => VisitAsync(standby), text => int.TryParse(text, out _)));
    }

    static async Task<string> VisitAsync(ChildNode machine)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Hang.Limit };
        http.DefaultRequestHeaders.Host = "counter.localhost";
        using var response = await http.GetAsync($"http://127.0.0.1:{machine.Layout.AppsPort}");
        return await response.Content.ReadAsStringAsync();
    }

    sealed class ClusterAppFactAttribute : FactAttribute
    {
        public ClusterAppFactAttribute()
            => Skip = PostgresServer.WhyNot() ?? ProcessFactAttribute.SkipReason("python3");
    }
}
