using QuilActors.Crypto.Files;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;
using QuilActors.Storage.Ports;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

/// <summary>Copies the changes that another process makes to a replica, without a log between them.</summary>
public sealed class DatabaseFileTests : IDisposable
{
    const string Create = "pragma synchronous = off; create table t (id integer primary key, v)";
    const string Summary = "select count(*), total(length(v)), max(hex(substr(v, -8))) from t";
    const int LimitMiB = 64;

    readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("quil-test-");
    readonly List<SqliteProcess> _processes = [];
    readonly List<string> _warnings = [];
    readonly DatabaseFiles _files;
    readonly PageWriter _replica;
    IDatabaseFile _file;
    long _spareBytes = 1 << 30;

    public DatabaseFileTests()
    {
        Directory.CreateSymbolicLink(PathOf("linked"), _root.CreateSubdirectory("data").FullName);
        _files = new(PathOf("linked/databases"))
        {
            BytesMax = LimitMiB << 20,
            SpareBytes = () => _spareBytes,
            RestoreBytes = () => Math.Max(_spareBytes, 16 << 20),
            Encrypted = Encrypted,
            LockWait = TimeSpan.Zero,
            CheckpointPause = TimeSpan.Zero,
        };
        _file = _files.Open(1);
        _replica = new(File.OpenHandle(PathOf("replica.db"), FileMode.CreateNew, FileAccess.Write));
        Directory.CreateDirectory(_file.Folder);
    }

    EncryptedCopies Encrypted => new(PathOf("encrypted"), new(new byte[32]), () => _spareBytes, _warnings.Add);

    string Live => Path.Combine(_file.Folder, DatabaseFile.Name);

    [SqliteFact]
    public async Task A_plain_copy_is_deleted_after_its_grace_unless_it_is_open_again()
    {
        await using var work = new BackgroundWork();
        var (time, grace) = (new ManualTimers(), TimeSpan.FromSeconds(10));
        var files = new DatabaseFiles(PathOf("expiring")) { Grace = new(grace, time, work), Encrypted = Encrypted };
        IDatabaseFile[] copies = [files.Open(1), files.Open(2)];
        foreach (var copy in copies)
        {
            await copy.TryReuseAsync(default);
            copy.Dispose();
        }
        using var reopened = files.Open(2);
        Assert.True(Directory.Exists(copies[0].Folder));
        time.Advance(grace);
        await Eventually.TrueAsync(() => Task.FromResult(work.Running == 0));
        Assert.Equal([false, true], copies.Select(copy => Directory.Exists(copy.Folder)));
    }

    [SqliteFact]
    public async Task Deferred_transactions_never_fail_across_100_checkpoints()
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(1));
        for (var checkpoints = 0; checkpoints < 100;)
        {
            var writing = app.RunAsync("begin; select count(*) from t; update t set v = randomblob(9000); commit", 200);
            while (!writing.IsCompleted)
                checkpoints += await ReplicateAsync(CheckpointMode.Now) > 0 && _file.WalBytes == 0 ? 1 : 0;
            await writing;
        }

        await AssertReplicatedAsync(app);
    }

    [SqliteFact]
    public async Task Concurrent_writers_and_readers_see_consistent_data_during_checkpoints()
    {
        const string Append = "begin immediate; insert into t (v) values (randomblob(3000)); "
            + "delete from t where id <= (select max(id) - 50 from t); commit";
        const string Check = "select iif(integrity_check = 'ok', 1, abs(1 << 63)) from pragma_integrity_check";
        var (app, times) = (await StartAttachedAsync(), Tier.Count(fast: 300, all: 2_000, soak: 50_000));

        // Each of the app's own checkpoints waits for a round, and holds up the writers meanwhile.
        (string Text, int Times)[] scripts =
        [
            (Append, times), (Append, times), (Check, times), (Check, times),
            ("pragma wal_checkpoint(truncate)", times / 20),
        ];
        var all = Task.WhenAll(scripts.Select(script => Start()
            .RunAsync($"pragma busy_timeout = 60000; pragma synchronous = off; {script.Text}", script.Times)));
        while (!all.IsCompleted)
            await ReplicateAsync(CheckpointMode.Now);

        await all;
        Assert.Equal($"{2 * times}", await app.RunAsync("select max(id) from t"));
        await AssertReplicatedAsync(app);
    }

    [SqliteFact]
    public async Task The_log_restarts_after_a_checkpoint()
    {
        var app = await StartAttachedAsync();
        for (var round = 0; round < 20; round++)
        {
            await app.RunAsync(Insert(250));
            await ReplicateAsync();
        }

        Assert.InRange(new FileInfo(Live + "-wal").Length, 3 << 20, 5 << 20);
        await AssertReplicatedAsync(app);
    }

    [SqliteFact]
    public async Task A_long_reader_keeps_its_view_and_delays_only_the_checkpoint()
    {
        var (app, reader) = (await StartAttachedAsync(), Start());
        await app.RunAsync(Insert(10));
        var before = await reader.RunAsync($"begin; {Summary}");
        await app.RunAsync($"delete from t; {Insert(5_000)}");

        await AssertReplicatedAsync(app);

        Assert.Null(_file.ReadSnapshot());
        Assert.Equal(before, await reader.RunAsync($"pragma shrink_memory; {Summary}"));
        await reader.RunAsync("commit");
        await ReplicateAsync();
        Assert.NotNull(_file.ReadSnapshot());
    }

    [SqliteFact]
    public async Task A_long_reader_is_known_without_blocking_the_others()
    {
        var (app, reader) = (await StartAttachedAsync(), Start());
        _file.Detach();
        await app.RunAsync("pragma journal_mode = wal; create table u (v)");
        await reader.RunAsync("begin; select count(*) from u");
        using var shared = new SharedFile(Live + "-shm");
        using var index = new WalIndex(shared);
        await app.RunAsync("insert into u values (1)");

        await Eventually.TrueAsync(() => Task.FromResult(index.HasLongReader(index.ReadHeader().Frames)));
        await reader.RunAsync("commit");

        Assert.False(index.HasLongReader(index.ReadHeader().Frames));
    }

    [SqliteTheory]
    [InlineData("delete from t where id % 2; vacuum")]
    [InlineData("pragma auto_vacuum = full; vacuum; delete from t; insert into t (v) values (zeroblob(9000000))")]
    [InlineData("begin exclusive; update t set v = randomblob(5000); rollback; delete from t where id = 1")]
    [InlineData("update t set v = 1; pragma wal_checkpoint(truncate); delete from t where id = 1")]
    [InlineData("pragma wal_checkpoint(truncate)")]
    [InlineData("pragma mmap_size = 100000000; update t set v = randomblob(20000)")]
    public async Task Changes_while_attached_are_replicated(string script)
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(1_000));
        await ReplicateAsync();

        await app.RunAsync(script);

        await AssertReplicatedAsync(app);
    }

    [SqliteTheory]
    [InlineData("pragma locking_mode = exclusive; delete from t")]
    [InlineData("pragma journal_mode = delete")]
    [InlineData("pragma journal_mode = off")]
    [InlineData("pragma journal_mode = memory; pragma page_size = 512; vacuum")]
    [InlineData("pragma journal_mode = truncate; pragma page_size = 65536; vacuum")]
    public async Task Other_modes_fail_while_attached_and_work_while_detached(string mode)
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(20));
        Assert.Equal("error: database is locked", await app.TryAsync(mode));
        app.Kill();
        await ReplicateAsync();
        _file.Detach();

        using (var migration = new SqliteProcess(Live))
            await migration.RunAsync($"{mode}; alter table t add w; {Insert(3)}");
        await _file.AttachAsync();

        await AssertReplicatedAsync(Start());
    }

    [SqliteTheory]
    [InlineData("wal")]
    [InlineData("delete")]
    public async Task The_open_transaction_of_a_killed_process_is_not_replicated(string mode)
    {
        var app = Start();
        await app.RunAsync($"pragma journal_mode = {mode}; {Create}; {Insert(3)}; begin; {Insert(2_000)}");
        app.Kill();

        await _file.AttachAsync();

        await AssertReplicatedAsync(app = Start());
        Assert.Equal("3", await app.RunAsync("select count(*) from t"));
    }

    [SqliteFact]
    public async Task An_app_may_open_its_database_only_after_the_start()
    {
        await _file.AttachAsync();
        var app = Start();
        await app.RunAsync($"{Create}; {Insert(1)}");

        await AssertReplicatedAsync(app);
    }

    [SqliteFact]
    public async Task A_snapshot_is_unaffected_by_later_commits()
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(100));
        await ReplicateAsync(CheckpointMode.Now);
        var (image, snapshot) = (_replica.Image, _file.ReadSnapshot()!);

        await app.RunAsync($"delete from t; {Insert(2_000)}; pragma wal_checkpoint");
        await ReplicateAsync(CheckpointMode.Never);
        await snapshot.ReadAsync();

        Assert.Equal(image, snapshot.Image);
    }

    [SqliteTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_file_is_reused_only_if_it_equals_the_log(bool isReplicated)
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(5));
        if (isReplicated)
            await ReplicateAsync();
        app.Kill();
        Directory.CreateSymbolicLink(Path.Combine(_file.Folder, "out"), _root.FullName);
        _file = _files.Open(1);

        Assert.Equal(isReplicated, await _file.TryReuseAsync(_replica.Image));

        Assert.Equal([Live], Directory.GetFileSystemEntries(_file.Folder));
        await _files.DeleteAsync(serial => serial == 1);
        Assert.Equal((false, true), (Directory.Exists(_file.Folder), File.Exists(PathOf("replica.db"))));
    }

    [SqliteTheory]
    [InlineData("select 1", 0)]
    [InlineData("update t set v = 2", 1)]
    [InlineData("update t set v = 2; pragma wal_checkpoint(truncate)", 1)]
    public async Task Attaching_sends_only_the_pages_that_changed_during_the_start(string script, int pages)
    {
        var app = await StartAttachedAsync();
        await app.RunAsync("insert into t (v) values (1)");
        await ReplicateAsync();
        app.Kill();
        Assert.True(await (_file = _files.Open(1)).TryReuseAsync(_replica.Image));

        await (app = Start()).RunAsync(script);
        await _file.AttachAsync();

        Assert.Equal(pages, await ReplicateAsync());
        await AssertReplicatedAsync(app);
    }

    [SqliteFact]
    public async Task A_lasting_exclusive_lock_is_named()
    {
        await Start().RunAsync($"pragma locking_mode = exclusive; {Create}");

        await AssertFailsAsync(DatabaseFault.Unreplicable, "locking_mode=EXCLUSIVE", _file.AttachAsync);
    }

    [SqliteTheory]
    [InlineData("ln -s ../../../replica.db app.db", "not a link")]
    [InlineData("ln -s ../../../replica.db app.db-wal", "not a link")]
    [InlineData("mkfifo app.db-journal", "regular file")]
    [InlineData("seq 5000 > app.db", "not a SQLite database")]
    [InlineData(@"printf '\331\325\005\371\040\241\143\327' > app.db-journal", "attached databases")]
    public async Task Unusable_files_are_refused(string command, string cause)
    {
        await ShellAsync(command);

        await AssertFailsAsync(DatabaseFault.Unreplicable, cause, _file.AttachAsync);
        Assert.Equal(0, new FileInfo(PathOf("replica.db")).Length);
    }

    [SqliteTheory]
    [InlineData("rm app.db-wal", "deleted or replaced")]
    [InlineData("cp app.db copy && mv copy app.db", "deleted or replaced")]
    [InlineData("echo more >> app.db", "without SQLite's write-ahead log")]
    [InlineData("echo x | dd of=app.db bs=1 seek=200 conv=notrunc && touch -d tomorrow app.db", "without SQLite's")]
    [InlineData(": > app.db-shm", "-shm file was overwritten")]
    [InlineData(": > app.db-wal", "-wal file was truncated")]
    public async Task Changes_that_bypass_SQLite_are_named(string command, string cause)
    {
        await (await StartAttachedAsync()).RunAsync(Insert(1));

        await ShellAsync(command);

        await AssertFailsAsync(DatabaseFault.Unreplicable, cause, () => ReplicateAsync());
    }

    [SqliteFact]
    public async Task Touching_the_files_changes_nothing()
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(5));

        await ShellAsync("touch -d yesterday app.db app.db-wal app.db-shm");

        await AssertReplicatedAsync(app);
    }

    [SqliteTheory]
    [InlineData("full")]
    [InlineData("restart")]
    [InlineData("truncate")]
    public async Task A_checkpoint_of_the_app_completes_and_leaves_a_snapshot_intact(string mode)
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(100));
        await ReplicateAsync(CheckpointMode.Now);
        var (image, snapshot) = (_replica.Image, _file.ReadSnapshot()!);

        var checkpoint = app.RunAsync(
            $"pragma busy_timeout = 60000; delete from t; vacuum; {Insert(9)}; pragma wal_checkpoint({mode})", 5);
        while (!checkpoint.IsCompleted)
            await ReplicateAsync(CheckpointMode.Never);
        await snapshot.ReadAsync();

        Assert.Matches(@"^0 (\d+) \1$", await checkpoint);
        Assert.Equal(image, snapshot.Image);
        await AssertReplicatedAsync(app);
    }

    [SqliteFact]
    public async Task A_writer_that_is_always_in_a_transaction_lets_the_log_restart_and_blocks_no_reader()
    {
        const string Update = "begin immediate; update t set v = randomblob(4000)";
        var (app, reader) = (await StartAttachedAsync(), Start());
        await app.RunAsync($"{Insert(1_000)}; {Update}");

        for (var transaction = 0; transaction < 10; transaction++)
        {
            await ReplicateAsync();
            Assert.Equal("1000", await reader.RunAsync("select count(*) from t"));
            await ReplicateAsync();
            var next = app.RunAsync($"commit; {Update}");
            await Eventually.TrueAsync(async () => await ReplicateAsync() > 0);
            await next;
        }

        await app.RunAsync("commit");
        Assert.InRange(new FileInfo(Live + "-wal").Length, 0, 24 << 20);
        await AssertReplicatedAsync(app);
    }

    [SqliteFact]
    public async Task A_copy_outlives_a_damaged_log_and_its_app_until_the_log_is_replaced()
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(5));
        app.Kill();
        Assert.False(await (_file = _files.Open(1)).TryReuseAsync(_replica.Image));

        await AssertFailsAsync(
            DatabaseFault.Damaged, Live, () => _file.RestoreAsync(_ => throw DatabaseException.Damaged("lost")));
        await _files.DeleteAsync(_ => true);

        Assert.Equal("5", await Start().RunAsync("select count(*) from t"));
        _file.KeepCopy(isLastCopy: false);
        await _files.DeleteAsync(_ => true);
        Assert.False(File.Exists(Live));
    }

    [SqliteTheory]
    [InlineData(0, 0)]
    [InlineData(1, 0)]
    [InlineData(1, 1)]
    public async Task A_driver_without_locks_is_named(int replicatedCommits, int unreadCommits)
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(1), replicatedCommits);
        await ReplicateAsync();
        await app.RunAsync(Insert(1), unreadCommits);

        await Start("vfs=unix-none").RunAsync($"pragma locking_mode = exclusive; {Insert(1)}");

        await AssertFailsAsync(DatabaseFault.Unreplicable, "without SQLite's shared locks", () => ReplicateAsync());
    }

    [SqliteTheory]
    [InlineData("", LimitMiB, "the database would have")]
    [InlineData("begin;", LimitMiB + 12, "write-ahead log is over")]
    public async Task A_write_past_the_limit_is_refused(string begin, int mebibytes, string cause)
    {
        await (await StartAttachedAsync()).RunAsync($"{begin} insert into t (v) values (zeroblob({mebibytes << 20}))");

        await AssertFailsAsync(DatabaseFault.TooLarge, cause, () => ReplicateAsync());
    }

    [SqliteFact]
    public async Task On_a_full_disk_only_growth_is_refused()
    {
        var app = await StartAttachedAsync();
        await app.RunAsync(Insert(5_000));
        await ReplicateAsync();
        _spareBytes = 0;

        await app.RunAsync($"delete from t where id <= 8; {Insert(5)}");
        await AssertReplicatedAsync(app);
        await app.RunAsync(Insert(10));

        await AssertFailsAsync(DatabaseFault.NoSpace, "disk is full", () => ReplicateAsync());
        app.Kill();
        Assert.False(await _files.Open(1).TryReuseAsync(_replica.Image));
        await AssertFailsAsync(DatabaseFault.NoSpace, "is full", () => _files.Open(2).TryReuseAsync(_replica.Image));
    }

    [SqliteTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("wrong-bit", "Encrypted copies")]
    public async Task An_unused_copy_is_encrypted_and_needs_its_log_only_if_it_rots(bool hasRotted)
    {
        var app = await StartAttachedAsync();
        await app.RunAsync($"{Insert(50)}; insert into t (v) values ('a secret')");
        await ReplicateAsync();
        app.Kill();
        _file.Dispose();

        Encrypted.EncryptAll(PathOf("linked/databases"));

        Assert.False(Directory.Exists(_file.Folder));
        var stored = await File.ReadAllBytesAsync(Assert.Single(Encrypted.Files));
        Assert.Equal(-1, stored.AsSpan().IndexOf("a secret"u8));
        stored[stored.Length / 2] ^= Convert.ToByte(hasRotted);
        await File.WriteAllBytesAsync(Encrypted.Files.Single(), stored);
        Assert.Equal(!hasRotted, await (_file = _files.Open(1)).TryReuseAsync(_replica.Image));
        Assert.Empty(Encrypted.Files);
    }

    [SqliteFact]
    public async Task A_copy_that_cannot_be_encrypted_is_kept_and_named_and_goes_only_with_its_app()
    {
        await File.WriteAllTextAsync(Live, "pages");
        _spareBytes = 0;
        Encrypted.Encrypt(_file.Folder);
        Assert.Matches("plain text.*disk is full", Assert.Single(_warnings));

        _spareBytes = 1 << 20;
        Encrypted.Encrypt(_file.Folder);
        await _files.DeleteAsync(serial => serial == 2);
        Assert.Single(Encrypted.Files);
        await _files.DeleteAsync(serial => serial == 1);
        Assert.Empty(Encrypted.Files);
    }

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _file.Dispose();
        _replica.Dispose();
        _root.Delete(recursive: true);
    }

    static string Insert(int pages) => $"with n(i) as (select 1 union all select i + 1 from n where i < {pages}) "
        + "insert into t (v) select randomblob(4000) from n";

    static async Task AssertFailsAsync(DatabaseFault fault, string cause, Func<Task> action)
    {
        var thrown = await Assert.ThrowsAsync<DatabaseException>(action);
        Assert.Contains(cause, thrown.Message, StringComparison.Ordinal);
        Assert.Equal(fault, thrown.Fault);
    }

    string PathOf(string name) => Path.Combine(_root.FullName, name);

    Task<string> ShellAsync(string command)
        => Tool.RunAsync(new("sh", ["-c", command]) { WorkingDirectory = _file.Folder });

    SqliteProcess Start(string options = "")
    {
        _processes.Add(new(Live, options));
        return _processes[^1];
    }

    /// <summary>The connection begins in SQLite's default journal mode, and follows the change to WAL.</summary>
    async Task<SqliteProcess> StartAttachedAsync()
    {
        var app = Start();
        await app.RunAsync(Create);
        await _file.AttachAsync();
        await ReplicateAsync();
        return app;
    }

    /// <returns>The number of pages.</returns>
    async Task<int> ReplicateAsync(CheckpointMode checkpoint = CheckpointMode.WhenDue)
    {
        if (await _file.ReadChangesAsync(checkpoint) is not { } changes)
            return 0;
        while (changes.HasMore)
            await _replica.WriteAsync(changes.Image, await changes.ReadAsync());
        Assert.Equal(changes.Image, _replica.Image);
        return changes.Pages;
    }

    async Task AssertReplicatedAsync(SqliteProcess app)
    {
        await ReplicateAsync();
        using var replica = new SqliteProcess(PathOf("replica.db"), "immutable=1");
        Assert.Equal("ok", await replica.RunAsync("pragma integrity_check"));
        Assert.Equal("ok", await app.RunAsync("pragma integrity_check"));
        Assert.Equal(await app.RunAsync(Summary), await replica.RunAsync(Summary));
    }
}
