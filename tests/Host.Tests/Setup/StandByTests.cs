using QuilActors.Host.Cluster;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Setup;

public sealed class StandByTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    [PostgresFact]
    public async Task Of_two_processes_of_one_node_the_second_stands_by_until_the_first_ends()
    {
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        string[] sets =
        [
            "quil.journal.store=postgres", $"quil.journal.postgres.host={server.Folder}",
            $"quil.journal.postgres.user={PostgresServer.User}", "quil.journal.postgres.database=postgres",
        ];
        var (first, second) = (new Side(sets, Key), new Side(sets, Key));
        var store = await first.OpenAsync();
        Assert.Equal((ShardId.Node, 1L), (store.Node.Shard, store.Node.Epoch));
        Assert.Empty(await store.Shared!.StandingBy());

        var waiting = second.OpenAsync();
        Assert.Contains("stands by", await second.Said, StringComparison.Ordinal);
        var machine = Assert.Single(await store.Shared.StandingBy());
        Assert.False(waiting.IsCompleted);
        store.Shared.LeaveTo(machine);
        await first.CloseAsync();
        Assert.True(store.Node.Lost.IsCancellationRequested);
        Assert.Equal(2, (await waiting).Node.Epoch);
        await second.CloseAsync();
    }

    [PostgresFact]
    public async Task A_node_that_ran_and_one_that_stands_by_wait_for_a_server_that_restarts()
    {
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        string[] sets =
        [
            "quil.journal.store=postgres", $"quil.journal.postgres.host={server.Folder}",
            $"quil.journal.postgres.user={PostgresServer.User}", "quil.journal.postgres.database=postgres",
        ];
        var (first, second) = (new Side(sets, Key), new Side(sets, Key));
        var store = await first.OpenAsync();
        var waiting = second.OpenAsync();
        await second.Said;
        server.Stop();
        await first.CloseAsync();
        var again = new Side(sets, Key);
        var starting = again.OpenAsync(waits: true);
        Assert.Contains("waits for its database", await again.Said, StringComparison.Ordinal);
        Assert.False(waiting.IsCompleted);
        server.GoOn();
        var next = await await Task.WhenAny(waiting, starting);
        // An epoch is used up if the stopping server grants the lease, but its reply is lost.
        Assert.InRange(next.Node.Epoch, 2, 3);
        await (next == await OrNull(waiting) ? second : again).CloseAsync();
        Assert.Equal(next.Node.Epoch + 1, (await Task.WhenAll(waiting, starting)).Max(one => one.Node.Epoch));
        await second.CloseAsync();
        await again.CloseAsync();

        static async Task<StoreSetup?> OrNull(Task<StoreSetup> task) => task.IsCompleted ? await task : null;
    }

    [PostgresFact]
    public async Task A_node_that_ran_outlasts_a_server_that_stops_during_its_start()
    {
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        var layout = new DevnetLayout(_folder, 1, 1_300);
        DevnetSetup.Prepare(layout);
        string[] sets =
        [
            "quil.journal.store=postgres", $"quil.journal.postgres.host={server.Folder}",
            $"quil.journal.postgres.user={PostgresServer.User}", "quil.journal.postgres.database=postgres",
        ];
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([layout.Nodes[0].ConfigFile], sets, _ => null));
        await using var store = await StoreSetup.OpenToReadAsync(
            settings.Journal.Postgres, NodeKeys.Read("n1", settings.Node.KeyFile));
        // The first write of a start gets the error of a server that shuts down.
        await store.Database.Use(connection => connection.Scalar("""
            CREATE FUNCTION shut_down() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE admin_shutdown; END $$;
            CREATE TRIGGER shut_down BEFORE INSERT ON snapshot EXECUTE FUNCTION shut_down()
            """));
        using var cancel = new CancellationTokenSource(Hang.Limit);
        await using var log = new CancellingLog("lost its database while starting", cancel);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Node.StartAsync(settings, log, isAgain: true, cancel.Token));

        Assert.True(log.HasSaid, $"{log}");
    }

    [Fact]
    public async Task A_server_that_does_not_answer_is_named_with_what_to_check()
    {
        var side = new Side(["quil.journal.store=postgres", $"quil.journal.postgres.host={_folder}"], Key);
        var refused = await Assert.ThrowsAsync<JournalFaultException>(() => side.OpenAsync());
        Assert.StartsWith($"postgres {_folder}:5432/quil: ", refused.Message, StringComparison.Ordinal);
        Assert.EndsWith("; check that the server runs and that host and port are right", refused.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_start_names_a_kept_copy_and_deletes_what_sandboxes_left_before_the_actors_run()
    {
        var layout = new DevnetLayout(_folder, 1, 1_300);
        DevnetSetup.Prepare(layout);
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([layout.Nodes[0].ConfigFile], [], _ => null));
        var copy = Directory.CreateDirectory(Path.Combine(settings.Node.Data, "apps/databases/1"));
        await File.WriteAllTextAsync($"{copy.FullName}.keep", "");
        var left = Directory.CreateDirectory(Path.Combine(settings.Node.Data, "apps/processes/running/1/changes"));
        using var cancel = new CancellationTokenSource(Hang.Limit);
        await using var log = new CancellingLog("is kept in plain text", cancel);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Node.StartAsync(settings, log, isAgain: false, cancel.Token));

        Assert.True(log.HasSaid, $"{log}");
        Assert.False(Directory.Exists(left.FullName));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    string Key => Path.Combine(_folder, "node.key");

    sealed class CancellingLog(string awaited, CancellationTokenSource cancel) : StringWriter
    {
        public bool HasSaid => ToString().Contains(awaited, StringComparison.Ordinal);

        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            if (HasSaid)
                cancel.Cancel();
        }
    }

    /// <summary>What a process of the node opens.</summary>
    sealed class Side(string[] sets, string keyFile)
    {
        readonly Stack<Func<ValueTask>> _ends = new();
        readonly TaskCompletionSource<string> _said = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Said => _said.Task;

        public Task<StoreSetup> OpenAsync(bool waits = false)
        {
            var settings = SettingsLoader.Read(SettingsLoader.LoadTree([], sets, _ => null));
            return StoreSetup.OpenAsync(
                settings, NodeKeys.ReadOrCreate("n1", keyFile), _ends.Push, text => _said.TrySetResult(text),
                waits, default);
        }

        public async Task CloseAsync()
        {
            while (_ends.TryPop(out var end))
                await end();
        }
    }
}
