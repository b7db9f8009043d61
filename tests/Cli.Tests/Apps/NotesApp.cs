using System.Globalization;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>A process app with a database. GET /TEXT adds a note, and every request returns all notes.</summary>
static class NotesApp
{
    public const string Needs = "python3 -c 'import sqlite3'";

    public const string Settings = "process.web = python3 server.py\ndatabase = on";

    const string Server = """
        import http.server, os, sqlite3
        db = sqlite3.connect(os.environ["DATABASE_PATH"], isolation_level=None, timeout=60)
        db.execute("create table if not exists notes (text)")

        class Notes(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                if self.path != "/":
                    db.execute("insert into notes values (?)", [self.path[1:]])
                self.send_response(200)
                self.end_headers()
                self.wfile.write(" ".join(text for text, in db.execute("select text from notes")).encode())

        http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Notes).serve_forever()
        """;

    /// <param name="startup">Python code that runs before the server.</param>
    public static async Task<TestApp> DeployAsync(
        RunningNetwork network, string name, string startup = "", string settings = "", string? pool = null)
    {
        var app = new TestApp(network, name) { Pool = pool }.Configure($"{Settings}\n{settings}");
        await app.Write("server.py", $"{startup}\n{Server}").DeployAsync();
        return app;
    }

    /// <summary>Makes an app and its branch, whose data is in a large batch, a snapshot, a segment and rows, and an
    /// app with a volume.</summary>
    /// <returns>The check of a network that was restored from this one.</returns>
    public static async Task<Func<RunningNetwork, Task>> FillAsync(RunningNetwork network)
    {
        var app = await DeployAsync(network, "saved");
        await app.CommandAsync("db shell", "create table bulk as select randomblob(300000)");
        await app.GetAsync("/a");
        var first = await ChangedAsync(app);
        await app.GetAsync("/b");
        await app.CommandAsync("db branch", "saved-copy");
        await app.CommandAsync("db restore", "--at", first);
        Assert.Equal("a c", await app.GetAsync("/c"));
        var checkVolume = await FilesApp.FillAsync(network);
        return async restored =>
        {
            await using TestApp again = new(restored, "saved"), copy = new(restored, "saved-copy");
            await Eventually.ReadAsync(
                () => restored.RunAsync("", "app", "db", "shell", again.Name, ""), static run => run.Exit == 0);
            Assert.Equal("a c d", await again.GetAsync("/d"));
            Assert.Equal("a b", await ReadAsync(copy));
            await again.CommandAsync("db restore", "--at", first);
            Assert.Equal("a", await ReadAsync(again));
            await checkVolume(restored);
        };
    }

    /// <summary>The time of the last commit, in a zone other than UTC.</summary>
    public static async Task<string> ChangedAsync(TestApp app)
        => ((DateTimeOffset)(await app.CommandAsync("db show"))["changed"]!).ToOffset(TimeSpan.FromHours(2))
            .ToString("O", CultureInfo.InvariantCulture);

    /// <summary>Reads the notes with SQL, which also works for a private app, and checks the file.</summary>
    public static async Task<string> ReadAsync(TestApp app)
    {
        var rows = (await app.CommandAsync("db shell", "pragma integrity_check; select * from notes"))["items"]!;
        Assert.Equal("ok", $"{rows[0]!["integrity_check"]}");
        return string.Join(' ', rows.AsArray().Skip(1).Select(static row => row!["text"]));
    }
}
