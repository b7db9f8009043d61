using Microsoft.Data.Sqlite;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class DatabaseToolTests(RunningNetwork network)
{
    [ProcessFact(NotesApp.Needs)]
    public async Task Restores_and_branches_have_the_rows_of_their_time_and_only_with_data_deletes()
    {
        await using var app = await NotesApp.DeployAsync(network, "history", "open('/data/upload', 'w').write('x')");
        await using var copy = new TestApp(network, "history-copy");
        await app.GetAsync("/a");
        var then = await NotesApp.ChangedAsync(app);
        await app.GetAsync("/b");

        var branch = await app.CommandAsync("db branch", copy.Name, "--at", then);
        Assert.False((bool)branch["isPublic"]!);
        Assert.Contains("/data/upload", $"{(await app.CommandAsync("show"))["warnings"]}");
        Assert.DoesNotContain("discarded", $"{branch["notes"]}");
        await copy.CommandAsync("db shell", "insert into notes values ('own')");
        var restored = await app.CommandAsync("db restore", "--at", then, "--node", "n2");
        Assert.Equal("a c", await app.GetAsync("/c", node: 2));
        await app.CommandAsync("db restore", "--at", $"{restored["undoAt"]}", "--node", "n3");
        Assert.Equal(("a b", "a own"), (await NotesApp.ReadAsync(app), await NotesApp.ReadAsync(copy)));

        await app.CommandAsync("db restore", "--at", $"position:{restored["position"]}");
        Assert.Equal("a", await NotesApp.ReadAsync(app));
        await app.CommandAsync("db restore", "--at", $"position:{restored["undoPosition"]}");
        await RefusedAsync("ends at position", "restore", app.Name, "--at", "position:999");
        await RefusedAsync("exists", "branch", app.Name, copy.Name);
        await RefusedAsync("begins at", "restore", app.Name, "--at", "2001-01-01T00:00:00Z");
        await RefusedAsync("future", "restore", app.Name, "--at", "2999-01-01T00:00:00Z");
        await RefusedAsync("time zone", "restore", app.Name, "--at", then[..^"+02:00".Length]);

        await app.CommandAsync("rm", "--discard-files");
        Assert.Matches(@"history\s+unused", await network.MustAsync("app", "db", "ls"));
        Assert.Matches("a removed app has left a database.*--adopt-data", (await app.TryDeployAsync()).Error);
        await network.MustAsync("app", "deploy", app.Folder, "--adopt-data");
        Assert.Equal("a b", await app.GetAsync());
        await app.CommandAsync("rm", "--discard-files");
        await app.CommandAsync("rm", "--with-data");
        await RefusedAsync("no database", "show", app.Name);
        Assert.Matches(@"history~\w+\s+deleted", await network.MustAsync("app", "db", "ls"));
        await app.CommandAsync("undelete");
        await network.MustAsync("app", "deploy", app.Folder, "--adopt-data");
        Assert.Equal("a b", await app.GetAsync());
        await app.CommandAsync("rm", "--purge");
        Assert.Matches("no deleted data", (await network.RunAsync("", "app", "undelete", app.Name)).Error);
    }

    [ProcessFact(NotesApp.Needs)]
    public async Task An_import_takes_the_commits_in_the_log_of_its_file_and_refuses_a_damaged_one()
    {
        await using var app = await NotesApp.DeployAsync(network, "transfer");
        var file = Path.Combine(network.Home, "transfer.db");
        await app.GetAsync("/a");
        await app.CommandAsync("db export", file, "--node", "n2");
        var exported = await File.ReadAllBytesAsync(file);

        await using (var local = new SqliteConnection($"Data Source={file};Pooling=false"))
        {
            await local.OpenAsync();
            local.CreateCollation("own", string.CompareOrdinal);
            await using var change = new SqliteCommand("pragma journal_mode = wal; insert into notes values ('b');"
                + "create table sorted (name text collate own unique)", local);
            await change.ExecuteNonQueryAsync();
            await RefusedAsync("would corrupt", "export", app.Name, file);
            await app.CommandAsync("db import", file, "--node", "n3");
        }
        byte[][] damaged = [[], "select 1;"u8.ToArray(), exported[..^9], [.. exported[..^4_096], .. new byte[4_096]]];
        foreach (var content in damaged)
        {
            await File.WriteAllBytesAsync(file, content);
            await RefusedAsync("is damaged|must be an unencrypted", "import", app.Name, file);
        }

        Assert.Equal("a b c", await app.GetAsync("/c"));
    }

    [ProcessFact(NotesApp.Needs)]
    public async Task The_shell_writes_through_any_node_and_keeps_a_transaction_across_lines()
    {
        await using var app = await NotesApp.DeployAsync(network, "queried");
        var other = network.Layout.Nodes[((await app.WebNodesAsync())[0] + 1) % 3].Name;
        string[] shell = ["app", "db", "shell", app.Name, "--node", other];

        var dump = string.Concat(Enumerable.Range(0, 20_000).Select(n => $"insert into t values ('{n};\r\n.quit');\n"));
        var piped = await network.RunAsync($"begin; create table t (a);\n{dump}commit;\n-- done\n.tables\r\n"
            + "select count(*) n from t where instr(a, char(13))", shell);
        Assert.Equal((ExitCode.Ok, "name\nnotes\nt\nn\n20000\n"), (piped.Exit, piped.Output));
        const string Values = "vacuum; select 9007199254740993 a, null a, x'00ff' b, 'ä' c";
        Assert.Equal("""{"a":9007199254740993,"a:1":null,"b":{"base64":"AP8="},"c":"ä"}""",
            (await network.MustAsync([.. shell, Values, "-o", "jsonl"])).Trim());

        using StringWriter output = new(), error = new();
        await CommandTree.RunAsync(new CliContext(output, error, name => name == "QUIL_HOME" ? network.Home : null)
        {
            IsInteractive = true,
            Input = new StringReader("begin;\ninsert into notes\nvalues ('a');\nwrong;\ncommit;\ndelete from notes"),
        }, shell);
        Assert.Matches(@"queried\*> error: .*syntax error", $"{error}");

        await RefusedAsync("without COMMIT", "shell", app.Name, "begin; delete from notes");
        await RefusedAsync("no such table", "shell", app.Name, "select * from absent; delete from notes");
        await RefusedAsync("other files", "shell", app.Name, $"vacuum into '{network.Home}/queried.db'");
        await RefusedAsync("journaled", "shell", app.Name, "pragma journal_mode = delete");
        Assert.Equal("a", await app.GetAsync());
    }

    async Task RefusedAsync(string cause, params string[] arguments)
    {
        var (exit, _, error) = await network.RunAsync("", ["app", "db", .. arguments]);
        Assert.Matches(cause, error);
        Assert.NotEqual(ExitCode.Ok, exit);
    }
}
