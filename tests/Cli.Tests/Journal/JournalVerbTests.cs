using System.Text.Json;
using Akka.Actor;
using QuilActors.Cli.Shell;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Journal;

/// <summary>The verbs against the real admin API of a fake node, and against files.</summary>
public sealed class JournalVerbTests : IAsyncLifetime, IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil").FullName;
    AdminServer _server = null!;

    string Db => Path.Combine(_folder, "n1", "data", "journal.db");

    public async Task InitializeAsync()
    {
        _server = await AdminServer.StartAsync(allowWrite: true);
        foreach (var number in (int[])[10, 20, 30])
            await _server.Node.Counter.Ask<int>(number, Hang.Limit);
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    Task<(int Exit, string Output, string Error)> Run(params string[] arguments) => Run(_server, arguments);

    static Task<(int Exit, string Output, string Error)> Run(AdminServer server, params string[] arguments)
        => RunAlone(name => name == "QUIL_TOKEN" ? AdminServer.Token : null,
            [.. arguments, "--endpoint", server.Url.ToString()]);

    /// <summary>Without a node: the home folder is the test's own.</summary>
    Task<(int Exit, string Output, string Error)> RunStopped(params string[] arguments)
        => RunAlone(name => name == "QUIL_HOME" ? _folder : null, arguments);

    static async Task<(int Exit, string Output, string Error)> RunAlone(
        Func<string, string?> environment, string[] arguments)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var exit = await CommandTree.RunAsync(new CliContext(output, error, environment), arguments);
        return (exit, output.ToString(), error.ToString());
    }

    [Fact]
    public async Task Ls_shows_streams_with_their_actors_and_what_waits()
    {
        var (exit, output, _) = await Run("journal", "ls");
        Assert.Equal(ExitCode.Ok, exit);
        Assert.Contains("waiting to recover  0 actors", output, StringComparison.Ordinal);
        Assert.DoesNotContain("breakers", output, StringComparison.Ordinal);
        Assert.Matches(@"counter +3 +3 +12 B +\S+ +/user/counter", output);
        using var view = JsonDocument.Parse((await Run("journal", "ls", "-o", "json")).Output);
        Assert.Equal(3, view.RootElement.GetProperty("items")[0].GetProperty("highest").GetInt32());
        Assert.Equal(0, view.RootElement.GetProperty("waitingRecoveries").GetInt32());
    }

    [Fact]
    public async Task Show_gives_the_events_between_two_numbers()
    {
        var (_, output, _) = await Run("journal", "show", "counter", "--from", "2", "--to", "2", "-o", "jsonl");
        using var line = JsonDocument.Parse(output);
        Assert.Equal((2, "I", "20"), (line.RootElement.GetProperty("number").GetInt32(),
            line.RootElement.GetProperty("manifest").GetString(), line.RootElement.GetProperty("text").GetString()));
        Assert.Equal(3, (await Run("journal", "show", "counter")).Output.Split('\n').Length - 1);
    }

    [Fact]
    public async Task Replay_rebuilds_the_state_at_a_number()
    {
        foreach (var (at, sum) in ((string, int)[])[("0", 0), ("1", 10), ("2", 30), ("3", 60)])
        {
            var (exit, output, _) = await Run("journal", "replay", "counter", "--at", at, "-o", "json");
            Assert.Equal(ExitCode.Ok, exit);
            using var state = JsonDocument.Parse(output);
            Assert.Equal($"{sum}", state.RootElement.GetProperty("state")[0].GetProperty("value").GetString());
        }
        Assert.Equal(70, await _server.Node.Counter.Ask<int>(10, Hang.Limit));
    }

    [Theory]
    [InlineData("journal", "show", "nobody")]
    [InlineData("journal", "replay", "nobody", "--at", "1")]
    [InlineData("journal", "export", "nobody")]
    [InlineData("journal", "import", "/nowhere/all.jsonl")]
    [InlineData("snapshot", "ls", "nobody")]
    [InlineData("snapshot", "create", "nobody")]
    [InlineData("snapshot", "delete", "counter", "1")]
    public async Task What_is_not_there_is_exit_3(params string[] arguments)
        => Assert.Equal(ExitCode.NotFound, (await Run(arguments)).Exit);

    [Theory]
    [InlineData("journal")]
    [InlineData("journal", "show")]
    [InlineData("journal", "show", "counter", "--from", "x")]
    [InlineData("journal", "show", "counter", "--from", "5", "--to", "3")]
    [InlineData("journal", "replay", "counter", "--at", "-1")]
    [InlineData("snapshot", "delete", "counter")]
    public async Task Wrong_use_is_exit_2(params string[] arguments)
        => Assert.Equal(ExitCode.Usage, (await Run(arguments)).Exit);

    [Fact]
    public async Task Changes_are_refused_by_a_node_that_does_not_allow_them()
    {
        await using var closed = await AdminServer.StartAsync();
        var file = Path.Combine(_folder, "none.jsonl");
        await File.WriteAllTextAsync(file, "");
        foreach (var verb in (string[][])
        [
            ["journal", "import", file], ["snapshot", "create", "counter"], ["snapshot", "delete", "counter", "1"],
        ])
            Assert.Equal(ExitCode.Denied, (await Run(closed, verb)).Exit);
    }

    [Fact]
    public async Task Verify_names_an_event_that_nobody_can_read_and_is_exit_8()
    {
        Assert.Equal(ExitCode.Ok, (await Run("journal", "verify")).Exit);
        await _server.Node.Journal.Write([new StoredWrite(
            "old", [new JournalRow(1, 1, [1], 1001, "forgotten", "w")], null, 0)]);
        var (exit, output, error) = await Run("journal", "verify");
        Assert.Equal(ExitCode.Integrity, exit);
        Assert.Contains("BAD  old: 1 events", output, StringComparison.Ordinal);
        Assert.Contains("'forgotten'", output, StringComparison.Ordinal);
        Assert.StartsWith("quil: 1 fault in the journal", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hg/ab/2", ExitCode.Ok)]
    [InlineData("other", ExitCode.Integrity)]
    public async Task Verify_lets_a_writer_come_back_to_a_shard_only(string id, int exit)
    {
        var codec = _server.Node.System.Events().CodecFor(7);
        await _server.Node.Journal.Write([new StoredWrite(id, [.. ((string[])["m1", "m2", "m1"]).Select((writer, i)
            => new JournalRow(i + 1, 1, codec.Encode(7), codec.Identifier, codec.Manifest, writer))], null, 0)]);
        Assert.Equal(exit, (await Run("journal", "verify")).Exit);
    }

    [Fact]
    public async Task Verify_names_a_snapshot_that_nobody_can_read()
    {
        await _server.Node.System.Events().Snapshots!.Save(new SnapshotRow("counter", 3, 1, [1], 1001, "lost"));
        var (exit, output, _) = await Run("journal", "verify");
        Assert.Equal(ExitCode.Integrity, exit);
        Assert.Contains("snapshot 3 cannot be read", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Snapshots_are_made_listed_and_deleted()
    {
        Assert.Equal(ExitCode.Ok, (await Run("snapshot", "create", "counter")).Exit);
        Assert.Matches(@"counter +3 +4 B", (await Run("snapshot", "ls")).Output);
        Assert.Equal(ExitCode.Ok, (await Run("snapshot", "delete", "counter", "3")).Exit);
        Assert.Empty((await Run("snapshot", "ls", "counter", "-o", "jsonl")).Output);
    }

    [Fact]
    public async Task An_export_goes_into_the_files_of_a_stopped_node_and_is_read_there()
    {
        await Run("snapshot", "create", "counter");
        var exported = Path.Combine(_folder, "all.jsonl");
        await File.WriteAllTextAsync(exported, (await Run("journal", "export")).Output);
        Assert.Equal(ExitCode.Conflict, (await Run("journal", "import", exported)).Exit);

        Assert.Equal(ExitCode.Unavailable, (await RunStopped("journal", "ls")).Exit);
        await MakeStoppedNode();
        Assert.Equal(ExitCode.Denied, (await RunStopped("journal", "import", exported)).Exit);
        var (exit, output, _) = await RunStopped("journal", "import", exported, "--allow-write", "-o", "json");
        Assert.Equal(ExitCode.Ok, exit);
        using (var imported = JsonDocument.Parse(output))
            Assert.Equal((3, 1), (imported.RootElement.GetProperty("events").GetInt32(),
                imported.RootElement.GetProperty("snapshots").GetInt32()));
        Assert.Contains("\"known\":4", (await RunStopped(
            "journal", "import", exported, "--allow-write", "-o", "jsonl")).Output, StringComparison.Ordinal);

        var shown = await RunStopped("journal", "show", "counter", "-o", "jsonl");
        Assert.Equal((await Run("journal", "show", "counter", "-o", "jsonl")).Output, shown.Output);
        Assert.StartsWith("the node is not running: reading ", shown.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Ok, (await RunStopped("journal", "verify", "--file", Db)).Exit);
        Assert.Equal(ExitCode.NotFound, (await RunStopped("journal", "show", "nobody")).Exit);
        Assert.Equal(ExitCode.NotFound, (await RunStopped("journal", "export", "nobody")).Exit);
        Assert.Equal(ExitCode.Unavailable, (await RunStopped("journal", "replay", "counter", "--at", "1")).Exit);
    }

    [Fact]
    public async Task An_import_makes_the_journal_that_is_missing()
    {
        var exported = Path.Combine(_folder, "all.jsonl");
        await File.WriteAllTextAsync(exported, (await Run("journal", "export")).Output);
        Assert.Equal(ExitCode.Unavailable, (await RunStopped("journal", "import", exported, "--allow-write")).Exit);
        await MakeStoppedNode();
        File.Delete(Db);
        Assert.Equal(ExitCode.Unavailable, (await RunStopped("journal", "ls")).Exit);
        Assert.Equal(ExitCode.Denied, (await RunStopped("journal", "import", exported)).Exit);
        Assert.False(File.Exists(Db));
        Assert.Equal(ExitCode.Ok, (await RunStopped("journal", "import", exported, "--allow-write")).Exit);
        Assert.Matches("counter +3 +3 ", (await RunStopped("journal", "ls")).Output);

        var other = Path.Combine(_folder, "other.db");
        Assert.Equal(ExitCode.NotFound, (await RunStopped("journal", "ls", "--file", other)).Exit);
        Assert.Equal(ExitCode.NotFound, (await RunStopped(
            "journal", "import", exported, "--allow-write", "--file", "/nowhere/journal.db")).Exit);
        Assert.Equal(ExitCode.Ok, (await RunStopped(
            "journal", "import", exported, "--allow-write", "--file", other)).Exit);
        Assert.True(File.Exists(other));
    }

    [Fact]
    public async Task A_running_node_takes_the_streams_of_another_and_refuses_other_histories()
    {
        static string Line(int number, string writer)
            => $$"""{"id":"old","number":{{number}},"manifest":"I","writer":"{{writer}}","payload":"AQAAAA=="}""";
        var file = Path.Combine(_folder, "old.jsonl");
        await File.WriteAllTextAsync(file, $"{Line(1, "a")}\n{Line(2, "a")}");
        Assert.Matches("events +2", (await Run("journal", "import", file)).Output);
        Assert.Matches("there already +2", (await Run("journal", "import", file)).Output);

        await File.WriteAllTextAsync(file, $"{Line(1, "b")}\n{Line(2, "b")}\n{Line(3, "b")}");
        var (exit, _, error) = await Run("journal", "import", file);
        Assert.Equal(ExitCode.Conflict, exit);
        Assert.Contains("event 1 of old differs from the stored one", error, StringComparison.Ordinal);
        Assert.Equal(2, await _server.Node.Journal.Highest("old"));
    }

    [Fact]
    public async Task The_palette_names_each_verb_and_whether_the_node_allows_it()
    {
        await using var closed = await AdminServer.StartAsync();
        foreach (var (server, answer) in ((AdminServer, string)[])[(_server, "yes"), (closed, "no, see --allow-write")])
        {
            var (exit, output, _) = await Run(server, "palette", "ls");
            Assert.Equal(ExitCode.Ok, exit);
            Assert.Matches(@"actor +quil actor tree +yes +GET /api/v1/actors\s", output);
            Assert.Matches($@"journal +quil journal import +{answer} +POST /api/v1/journal/import", output);
        }
    }

    [Fact]
    public async Task A_damaged_file_is_exit_8()
    {
        await MakeStoppedNode();
        await File.WriteAllBytesAsync(Db, new byte[8192]);
        Assert.Equal(ExitCode.Integrity, (await RunStopped("journal", "verify")).Exit);
    }

    [Fact]
    public async Task An_old_file_is_left_alone_where_the_settings_name_a_database()
    {
        await MakeStoppedNode();
        await File.AppendAllTextAsync(Path.Combine(_folder, "n1", "node.conf"),
            $"\nquil.node.key-file = \"{_folder}/node.key\"\nquil.journal.store = postgres"
            + $"\nquil.journal.postgres.host = \"{_folder}\"");
        Host.Setup.NodeKeys.ReadOrCreate("n1", Path.Combine(_folder, "node.key"));
        var file = Path.Combine(_folder, "none.jsonl");
        await File.WriteAllTextAsync(file, "");
        foreach (var verb in (string[][])[["ls"], ["import", file, "--allow-write"]])
        {
            var (exit, _, error) = await RunStopped(["journal", .. verb]);
            Assert.Equal(ExitCode.Usage, exit);
            Assert.Contains($"quil: postgres {_folder}:5432/quil: ", error, StringComparison.Ordinal);
        }
    }

    async Task MakeStoppedNode()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Db)!);
        await File.WriteAllTextAsync(Path.Combine(_folder, "n1", "node.conf"), "quil.node.data = \"./data\"");
        await Storage.Journal.SqliteStore.Open(Db).DisposeAsync();
    }
}
