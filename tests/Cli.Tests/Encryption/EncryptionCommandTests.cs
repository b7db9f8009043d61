using System.Text;
using QuilActors.Actors.Systems;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Cluster;
using QuilActors.Host.Encryption;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Plugins;

namespace QuilActors.Cli.Tests.Encryption;

/// <summary>The commands on a home whose stores are opened as a node opens them, without a network.</summary>
public sealed class EncryptionCommandTests : IDisposable
{
    const string Secret = "a-private-name", Off = "quil.encryption.at-rest=off";
    const string DeleteState = "DELETE FROM snapshot WHERE persistence_id = 'encryption'";

    static readonly string[] Right = ["--passphrase-command", "echo right"];
    static readonly string[] Wrong = ["--passphrase-command", "echo no"];

    readonly string _root = Directory.CreateTempSubdirectory("quil-test-").FullName;
    readonly Dictionary<string, string> _variables = [];
    string _home;

    public EncryptionCommandTests() => DevnetSetup.Prepare(new(_home = At("home"), 2, 8600) { HasTls = true });

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task A_new_home_encrypts_all_rows_but_those_of_the_chain()
    {
        await WriteAsync(1);
        await UseAsync(async database
            => await database.Journal.Write([new("chain", [new(1, 0, [.. "public"u8], 1001, "qa.x", "w")], null, 0)]));
        Assert.Matches("n1 +encrypted +unlocked", await MustAsync("encryption", "status"));
        Assert.Empty(await Markers.FilesWithAsync(_home, Secret));
        Assert.Contains("n1/data/journal.db", await Markers.FilesWithAsync(_home, "public"));
        Assert.Contains(Secret, await MustAsync("journal", "show", "s", "--file", At("home/n1/data/journal.db")));

        File.Copy(At("home/n1/data/journal.db"), At("copy.db"));
        Assert.Contains("it is encrypted", await MustAsync("journal", "show", "s", "--file", At("copy.db")));
        File.Copy(At("home/n2/node.key"), At("home/n1/node.key"), overwrite: true);
        Assert.Contains("another node key", (await Assert.ThrowsAsync<SetupException>(() => WriteAsync(1))).Message);
    }

    [Fact]
    public async Task An_interrupted_conversion_leaves_a_usable_node_and_resumes_without_remains()
    {
        await WriteAsync(3_000, Off);
        await UseAsync(async database => await database.Journal.DeleteTo("s", 500));
        var before = await MustAsync("journal", "export");
        using var cancel = new CancellationTokenSource();
        await Assert.ThrowsAsync<OperationCanceledException>(
            () => NodeConversion.RunAsync(Settings(), isOn: true, _ => cancel.Cancel(), cancel.Token));
        Assert.Contains("partly encrypted", await MustAsync("encryption", "status"));
        Assert.NotEmpty(await Markers.FilesWithAsync(_home, Secret));
        Assert.Equal(before, await MustAsync("journal", "export"));

        Assert.Matches("n1 +encrypted", await MustAsync("encryption", "enable"));
        Assert.Empty(await Markers.FilesWithAsync(_home, Secret));
        Assert.Equal(before, await MustAsync("journal", "export"));

        Assert.Matches("n1 +plain", await MustAsync("encryption", "disable"));
        Assert.Empty(await Markers.FilesWithAsync(_home, "encrypted.1:"));
        Assert.Equal(before, await MustAsync("journal", "export"));
        Assert.Equal(ExitCode.Conflict, (await RunAsync("encryption", "enable", "--set", Off)).Exit);
    }

    [Fact]
    public async Task A_conversion_keeps_the_working_copies_whose_history_is_damaged()
    {
        await WriteAsync(1, Off);
        string[] marked = ["databases/1", "volumes/2"];
        string[] all = [.. marked, "databases/3", "code/4"];
        foreach (var copy in all)
            Directory.CreateDirectory(InApps(copy));
        foreach (var copy in marked)
            await File.WriteAllTextAsync(InApps($"{copy}.keep"), "");

        await MustAsync("encryption", "enable");

        Assert.Equal(marked, all.Where(copy => Directory.Exists(InApps(copy))));

        string InApps(string path) => At($"home/n1/data/apps/{path}");
    }

    [Fact]
    public async Task A_released_home_is_converted_at_once_and_stays_encrypted_on_a_new_disk()
    {
        using var released = ReleasedHome.Third();
        DevnetSetup.Prepare(new(_home = released.Folder, 1, 8600));
        var before = await MustAsync("journal", "export");
        Assert.Matches("n1 +plain", await MustAsync("encryption", "status"));
        Assert.Matches("n1 +encrypted", await MustAsync("encryption", "enable"));
        Assert.Equal(before, await MustAsync("journal", "export"));
        await UseAsync(async database
            => Assert.Equal(ChainLevel.Floor + 1L, await database.Use(one => one.Scalar("PRAGMA user_version"))));

        Directory.Delete(released.PathOf("n1/data"), recursive: true);
        await WriteAsync(1);
        Assert.Empty(await Markers.FilesWithAsync(_home, Secret));
    }

    [Theory]
    [InlineData(DeleteState)]
    [InlineData("UPDATE snapshot SET snapshot = x'0001' WHERE persistence_id = 'encryption'")]
    [InlineData("UPDATE snapshot SET snapshot = unhex('0100' || substr(hex(snapshot), 5)) WHERE sequence_number = 0")]
    public async Task An_edit_of_the_journal_cannot_weaken_its_encryption(string edit)
    {
        await WriteAsync(1);
        await EditAsync(edit);
        var error = await Record.ExceptionAsync(() => WriteAsync(2));
        Assert.Empty(await Markers.FilesWithAsync(_home, Secret));
        Assert.Contains("quil encryption enable", Assert.IsType<SetupException>(error).Hint);
        Assert.Matches("n1 +mismatch", await MustAsync("encryption", "status"));

        Assert.Matches("n1 +encrypted", await MustAsync("encryption", "enable"));
        await WriteAsync(2);
        Assert.Contains(Secret, await MustAsync("journal", "show", "s"));
    }

    [Fact]
    public async Task A_home_of_0_4_0_notices_a_deleted_state_by_its_encrypted_index()
    {
        await WriteAsync(1);
        await UseAsync(database => Task.FromResult(StorageEncryption.PrepareIndexes(database, At("home/n1/data"))));
        await EditAsync(DeleteState);
        File.Delete(At("home/n1/encryption.state"));
        await Assert.ThrowsAsync<SetupException>(() => WriteAsync(2));
        Assert.Matches("n1 +plain", await MustAsync("encryption", "disable"));
        Assert.Empty(await Markers.FilesWithAsync(_home, "encrypted.1:"));
    }

    [Fact]
    public async Task A_record_that_cannot_be_written_beside_the_key_goes_into_the_data_folder()
    {
        Directory.CreateDirectory(At("home/n1/encryption.state"));
        await WriteAsync(1);
        Assert.Equal("encrypted\n", File.ReadAllText(At("home/n1/data/encryption.state")));
        await EditAsync(DeleteState);
        await Assert.ThrowsAsync<SetupException>(() => WriteAsync(2));
    }

    [Fact]
    public async Task A_plain_backup_restores_into_a_home_that_was_encrypted_since()
    {
        await WriteAsync(1, Off);
        await MustAsync("backup", "create", At("backup"));
        await MustAsync("encryption", "enable");
        Directory.Delete(At("home/n1/data"), recursive: true);
        await MustAsync("backup", "restore", At("backup"), "--node", "n1");
        await WriteAsync(2);
        Assert.Matches("n1 +partly encrypted", await MustAsync("encryption", "status"));
    }

    [Theory]
    [InlineData("journal", "message")]
    [InlineData("snapshot", "snapshot")]
    public async Task An_encrypted_journal_rejects_a_plain_row(string table, string column)
    {
        await WriteAsync(1);
        await EditAsync($"UPDATE {table} SET manifest = 'S', {column} = x'41' WHERE persistence_id = 's'");
        var (exit, output, _) = await RunAsync("journal", "verify");
        Assert.Equal(ExitCode.Integrity, exit);
        Assert.Contains("in plain text", output);
    }

    [Theory]
    [InlineData(1002, "S")]
    [InlineData(1, "")]
    public Task Actors_recover_no_plain_row_whatever_serializer_it_names(int serializer, string manifest)
        => UseAsync(async database =>
        {
            var system = NodeSystem.Create("journal", new EventStoresSetup(database));
            var error = Record.Exception(() => system.Serialization.Deserialize([.. "{}"u8], serializer, manifest));
            await system.Terminate();
            Assert.Contains("did not write it", error?.Message);
        });

    [Fact]
    public async Task A_wrong_or_missing_passphrase_is_named_and_changes_nothing()
    {
        await WriteAsync(1, Off);
        await MustAsync(["encryption", "lock", .. Right]);
        await MustAsync(["backup", "create", At("backup"), .. Right]);
        var (before, lockOfProcess) = (Files(), KeyLock.OfProcess);
        string[][] commands =
        [
            ["run"], ["init"], ["env"], ["encryption", "enable"], ["encryption", "unlock"],
            ["backup", "create", At("other")], ["backup", "restore", At("backup"), "--home", At("other")],
        ];
        foreach (var command in commands)
        {
            var (wrong, missing) = (await RunAsync([.. command, .. Wrong]), await RunAsync(command));
            Assert.Contains("wrong passphrase", wrong.Error);
            Assert.Contains("no passphrase was given", missing.Error);
            Assert.Equal((ExitCode.Denied, ExitCode.Denied), (wrong.Exit, missing.Exit));
        }
        Assert.Contains("exit code 3", (await RunAsync("env", "--passphrase-command", "exit 3")).Error);
        Assert.Equal(before, Files());
        Assert.Same(lockOfProcess, KeyLock.OfProcess);

        File.WriteAllText(At("home/keys/access.json"), File.ReadAllText(At("home/keys/access.json"))[..^9]);
        Assert.Equal(ExitCode.Integrity, (await RunAsync(["env", .. Right])).Exit);
    }

    [Fact]
    public async Task A_change_of_the_passphrase_resumes_and_unlocking_gives_the_same_files()
    {
        File.WriteAllBytes(At("random"), [0, 255, 10, 7]);
        var before = Files();
        await MustAsync(["encryption", "lock", .. Right]);
        Assert.Equal(5, (await Markers.FilesWithAsync(_home, "quil-locked-key")).Length);
        var unchanged = File.ReadAllBytes(At("home/n2/node.key"));
        string[] change = ["encryption", "change-passphrase", .. Right, "--new-passphrase-file", At("random")];
        await MustAsync(change);
        File.WriteAllBytes(At("home/n2/node.key"), unchanged);
        await MustAsync(change);
        Assert.Equal(ExitCode.Denied, (await RunAsync(["env", .. Right])).Exit);
        await MustAsync("encryption", "unlock", "--passphrase-file", At("random"));
        Assert.Equal(before, Files());
    }

    [Fact]
    public async Task A_home_that_begins_with_a_passphrase_locks_every_later_key()
    {
        Assert.Contains("is not locked", (await RunAsync(["init", .. Right])).Error);
        _home = At("locked");
        await MustAsync(["init", "--nodes", "1", .. Right]);
        await MustAsync(["init", "--nodes", "2", "--machines", "2", .. Right]);
        var keys = Directory.GetFiles(_home, "*.key", SearchOption.AllDirectories);
        Assert.Equal(6, keys.Length);
        Assert.All([.. keys, At("locked/keys/access.json")], file => Assert.True(KeyLock.IsLocked(file), file));
    }

    [Fact]
    public async Task A_locked_backup_holds_no_plain_key_and_restores_a_home_or_one_node()
    {
        await WriteAsync(1);
        await MustAsync(["backup", "create", At("backup"), .. Right]);
        foreach (var key in (string[])["n1/node.key", "keys/cluster.key", "keys/access.json", "keys/tls-ca.key"])
            Assert.Empty(await Markers.FilesWithAsync(At("backup"), File.ReadLines(At($"home/{key}")).First()));
        await MustAsync("backup", "verify", At("backup"));
        Assert.Equal(ExitCode.Denied, (await RunAsync(["backup", "verify", At("backup"), .. Wrong])).Exit);

        Directory.Delete(At("home/n1"), recursive: true);
        await MustAsync(["backup", "restore", At("backup"), "--node", "n1", .. Right]);
        Assert.Contains(Secret, await MustAsync("journal", "show", "s"));
        _home = At("other");
        await MustAsync(["backup", "restore", At("backup"), .. Right]);
        Assert.Matches("n1 +encrypted +locked", await MustAsync("encryption", "status"));
    }

    [Fact]
    public async Task Keys_that_stay_plain_despite_a_passphrase_are_reported_even_when_quiet()
    {
        await WriteAsync(1);
        _variables["QUIL_PASSPHRASE_COMMAND"] = "echo right";
        Assert.Contains("not locked", (await RunAsync("backup", "create", At("plain"), "-q")).Error);
        Assert.Empty((await RunAsync("backup", "create", At("locked"), "--lock", "-q")).Error);
        Assert.Contains("not locked", (await RunAsync("init", "--home", At("new"), "-q")).Error);
        _variables.Clear();
        _home = At("restored");
        Assert.Contains("not locked", (await RunAsync(["backup", "restore", At("plain"), "-q", .. Right])).Error);
    }

    [Theory]
    [InlineData("gru\u0308n", "utf-8", "gr\u00fcn")]
    [InlineData("\ud55c", "utf-16", "\u1112\u1161\u11ab")]
    [InlineData("\u00e4u\u0308", "utf-8", "a\u0308\u00fc")]
    public async Task Equal_text_unlocks_however_it_is_encoded(string saved, string encoding, string typed)
    {
        await File.WriteAllTextAsync(At("saved"), saved + "\r\n", Encoding.GetEncoding(encoding));
        await MustAsync("encryption", "lock", "--passphrase-file", At("saved"));
        _variables["QUIL_PASSPHRASE"] = typed;
        await MustAsync("encryption", "unlock");
    }

    [Fact]
    public async Task A_UTF16_file_still_unlocks_what_was_locked_with_its_bytes()
    {
        await File.WriteAllTextAsync(At("saved"), "a", Encoding.Unicode);
        await MustAsync("encryption", "lock", "--passphrase-command", "echo fffe6100");
        await MustAsync("encryption", "unlock", "--passphrase-file", At("saved"));
    }

    [Fact]
    public void A_locked_file_of_the_first_version_opens()
    {
        File.WriteAllLines(At("stored"),
            ["quil-locked-key/1",
            "AAAAAAAAAAAAAAAAAAAAAAABAgMEBQYHCAkKCwwNDg8QERITFBUWF6KX6pl09c7lZeesQuyPNvwk0MQ8vpXs"]);
        Assert.Equal("key"u8.ToArray(), new KeyLock(() => "right").Read(At("stored")));
    }

    string At(string path) => Path.Combine(_root, path);

    string[] Files() => [.. Directory.GetFileSystemEntries(_root, "*", SearchOption.AllDirectories).Order()
        .Select(path => path + Convert.ToHexString(File.Exists(path) ? File.ReadAllBytes(path) : []))];

    NodeSettings Settings(params string[] sets)
        => SettingsLoader.Read(SettingsLoader.LoadTree([Path.Combine(_home, "n1/node.conf")], sets, _ => null));

    Task WriteAsync(int events, params string[] sets) => UseAsync(async database =>
    {
        var text = Encoding.UTF8.GetBytes(Secret);
        JournalRow[] rows = [.. Enumerable.Range(1, events).Select(i => new JournalRow(i, 0, text, 1002, "S", "w"))];
        await database.Journal.Write([new("s", rows, null, 0), new("deleted", rows[..1], null, 0)]);
        await database.Journal.DeleteTo("deleted", 1);
        await database.Snapshots.Save(new("s", events, 0, text, 1002, "S"));
    }, sets);

    Task EditAsync(string sql) => UseAsync(database => database.Use(connection => connection.Scalar(sql)));

    async Task UseAsync(Func<JournalDatabase, Task> use, params string[] sets)
    {
        var (settings, ends) = (Settings(sets), new Stack<Func<ValueTask>>());
        try
        {
            var store = await StoreSetup.OpenAsync(
                settings, NodeKeys.Read("n1", settings.Node.KeyFile), ends.Push, _ => { }, waits: false, default);
            await use(store.Actors.Database!);
        }
        finally
        {
            while (ends.TryPop(out var end))
                await end();
        }
    }

    async Task<string> MustAsync(params string[] arguments)
    {
        var (exit, output, error) = await RunAsync(arguments);
        Assert.True(exit == ExitCode.Ok, error);
        return output;
    }

    async Task<(int Exit, string Output, string Error)> RunAsync(params string[] arguments)
    {
        using StringWriter output = new(), error = new();
        var exit = await CommandTree.RunAsync(
            new(output, error, name => name == "QUIL_HOME" ? _home : _variables.GetValueOrDefault(name)), arguments);
        return (exit, output.ToString(), error.ToString());
    }
}
