using System.Security.Cryptography;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The table's rows beside a set of object keys.</summary>
public sealed class DatabaseRetentionTests
{
    const long Day = 86_400_000;

    static readonly Account Account = new(default, new byte[32]);

    readonly HashSet<string> _objects = [];
    readonly List<MemberDisk> _disks = [];
    Rows _rows = Rows.Empty;
    long _now = 1_000 * Day;

    DatabaseSummary Summary => Ask<DatabaseSummary>(DatabaseToolCalls.Describe("shop"));

    ExpiryCause? Shortness => Run(tx => ShortHistory.Find(tx, "shop")) is { } history
        && history.IsShortAt(Instant.FromUnixMilliseconds(_now)) ? history.Cause : null;

    [Fact]
    public void A_restore_on_a_full_disk_names_a_remedy_that_keeps_the_wanted_state()
    {
        var refusal = DatabaseException.NoSpaceToRestore(new("InsufficientStorage", "n2 is full"));
        Assert.Matches("n2 is full.*prune --before", refusal?.Message);
        Assert.Null(DatabaseException.NoSpaceToRestore(new(Refusal.Unavailable, "no majority")));
    }

    [Fact]
    public void Seven_days_stay_restorable_and_the_newest_state_never_expires()
    {
        Create("shop");
        for (var day = 0; day < 10; day++, _now += Day)
            Write("shop", withSnapshot: true);
        _now--;
        Collect();
        Assert.Equal(_now + 1 - (8 * Day), Ask<DatabaseSummary>(DatabaseToolCalls.Describe("shop")).Earliest);

        Write("shop", withSnapshot: false);
        Expire();

        Assert.Equal(["batch", "segment", "snapshot"], _objects.Select(key => key.Split('/')[2]).Order());
    }

    [Fact]
    public void Random_histories_with_branches_lose_no_needed_object_and_leave_nothing_behind()
    {
        for (var seed = 0; seed < Tier.Count(fast: 3, all: 20, soak: 300); seed++)
        {
            var (random, names) = (new Random(seed), new List<string> { Create("origin") });
            for (var step = 0; step < 120; step++, _now += random.NextInt64(Day))
            {
                var (name, choice) = (names[random.Next(names.Count)], random.Next(10));
                if (choice < 2 && names.Count < 5)
                    names.Add(Branch(name, $"branch{step}", random));
                else if (choice == 2 && names.Count > 1 && names.Remove(name))
                    Ask(AppCalls.Remove(name, withData: true, purges: step % 2 == 0));
                else if (choice == 3)
                    Ask(Upload(name));
                else if (choice == 9)
                    Collect(DatabaseToolCalls.Prune(Newest(name)));
                else
                    Write(name, withSnapshot: choice < 6);
                Collect();
                Assert.Empty(Needed().Except(_objects));
            }
            names.ForEach(name => Ask(AppCalls.Remove(name, withData: true)));
            Expire();
            Assert.Empty(_objects);
            Assert.Empty(_rows.Under("app-db"));
        }
    }

    [Fact]
    public void A_branch_holds_only_what_it_shares_and_only_until_it_has_its_own_snapshot()
    {
        Write(Create("shop"), withSnapshot: true);
        Expire();
        Branch("shop", "copy", new(0));
        var shared = Assert.Single(_objects);
        Write("shop", withSnapshot: true);
        Write("shop", withSnapshot: true);
        Ask(AppCalls.Remove("shop", withData: true, purges: true));

        Expire();
        Assert.Equal([shared], _objects.Where(key => key.Contains("snapshot", StringComparison.Ordinal)));

        Write("copy", withSnapshot: true);
        Expire();
        Assert.NotEqual(shared, Assert.Single(_objects));
    }

    [Fact]
    public void A_long_history_is_deleted_in_steps()
    {
        Create("shop");
        for (var count = 0; count < Alarms.StepRows + 5; count++)
            Write("shop", withSnapshot: true);

        Ask(AppCalls.Remove("shop", withData: true, purges: true));
        Assert.Equal(Alarms.StepRows, _rows.CountUnder(DatabaseDeletions.Prefix));
        while (Run(Alarms.TakeDue) is var (kind, name))
        {
            Run(tx =>
            {
                ServiceDispatcher.FireAlarm(tx, kind, name);
                return kind;
            });
        }
        Expire();

        Assert.Equal((0, 0), (_objects.Count, _rows.CountUnder("app-db")));
    }

    [Fact]
    public void Deleted_data_comes_back_for_seven_days_also_after_its_name_was_used_again()
    {
        Write(Create("shop"), withSnapshot: false);
        Run(tx =>
        {
            new AppSource("shop", "seed").Save(tx);
            return tx;
        });
        var first = Summary.Database;
        Ask(AppCalls.Remove("shop", withData: true));
        Assert.Equal(DatabaseRows.NoSuchDatabase, Assert.Throws<Refusal>(() => Summary).Code);
        Write(Create("shop"), withSnapshot: false);
        _now += (7 * Day) - 1;
        Collect();

        Assert.Equal(AppCalls.Conflict, Assert.Throws<Refusal>(() => Undelete(null)).Code);
        Assert.Equal(Refusal.Invalid, Assert.Throws<Refusal>(() => Undelete("old~1")).Code);
        Assert.Equal(first with { App = "old" }, Undelete("old"));
        Assert.Equal("seed", Run(tx => AppSource.Find(tx, "old"))?.Seed);
        Ask(AppCalls.Remove("shop", withData: true));
        Expire();

        Assert.Equal(DatabaseRows.NoSuchDatabase, Assert.Throws<Refusal>(() => Undelete(null)).Code);
        Assert.Equal([true, true], _objects.Select(key => DatabaseObjects.IsOf(first.Id, key)));

        DatabaseRow Undelete(string? name) => Ask<DatabaseSummary>(DatabaseToolCalls.Undelete("shop", name)).Database;
    }

    [Fact]
    public void A_purge_takes_all_that_was_deleted_under_its_name_and_nothing_else()
    {
        foreach (var name in (string[])["shop", "shop", "shop-2"])
            Ask(AppCalls.Remove(Create(name), withData: true));

        Ask(AppCalls.Remove("shop", withData: false, purges: true));

        var left = Assert.Single(Ask<DatabaseSummaryPage>(DatabaseToolCalls.List(null)).Items);
        Assert.Equal("shop-2", left.Database.Deleted?.App);
    }

    [Fact]
    public void Neither_a_removed_app_nor_a_lost_table_deletes_objects()
    {
        Write(Create("shop"), withSnapshot: false);

        Ask(AppCalls.Remove("shop", withData: false));
        Expire();
        Assert.False(Ask<DatabaseSummary>(DatabaseToolCalls.Describe("shop")).HasApp);
        _rows = Rows.Empty;
        Expire();

        Assert.Equal(2, _objects.Count);
    }

    [Fact]
    public void An_import_commits_once_and_never_after_its_deletion_began_even_if_the_clock_goes_back()
    {
        var (done, late) = (Upload(Create("shop")), Upload("shop"));
        var head = Ask<DatabaseReplaced>(done).Head;
        Assert.Equal((head, _now + 1), (Ask<DatabaseReplaced>(done).Head, head.Time));

        _now += Day;
        Assert.Single(Ask<DatabaseGarbage>(DatabaseToolCalls.Collect(null)).Deletions);
        _now -= Day;

        Assert.Matches("expired", Assert.Throws<Refusal>(() => Ask(late)).Message);
    }

    [Fact]
    public void A_history_over_its_limit_loses_its_oldest_part_but_not_the_undo_of_the_last_day()
    {
        Create("shop");
        for (var count = 0; count < 6; count++)
            Write("shop", withSnapshot: true, logMiB: 300);
        Collect();
        Assert.Equal((900, 1_024), (Summary.History.Bytes >> 20, Summary.History.Limit >> 20));

        var undo = DatabaseCalls.Locate("shop", new(Ask<DatabaseReplaced>(Upload("shop")).Head.Sequence - 1));
        Write("shop", withSnapshot: true, logMiB: 2_000);
        Collect();
        Ask(undo);

        _now += Day + 1;
        Collect();
        Assert.Equal(DatabaseCalls.TooEarly, Assert.Throws<Refusal>(() => Ask(undo)).Code);
        Assert.Equal(0, Summary.History.Bytes >> 20);
    }

    [Fact]
    public void A_history_gives_up_only_as_much_as_the_fullest_disk_lacks()
    {
        Create("shop");
        for (var count = 0; count < 8; count++)
            Write("shop", withSnapshot: true, logMiB: 100);
        _disks.AddRange(new(9_000L << 20, 1_000 << 20, 10L << 30), new(750 << 20, 1_000 << 20, 10L << 30));
        Collect();
        Assert.Equal((500, 550), (Summary.History.Bytes >> 20, Summary.History.Limit >> 20));

        _disks.Add(new(0, 1_000 << 20, 10L << 30));
        Collect();
        Assert.Equal(100, Summary.History.Bytes >> 20);
    }

    [Fact]
    public void A_history_gives_up_only_what_the_caches_cannot()
    {
        Create("shop");
        for (var count = 0; count < 8; count++)
            Write("shop", withSnapshot: true, logMiB: 100);
        _disks.Add(new(750 << 20, 1_000 << 20, 10L << 30) { CacheBytes = 250 << 20 });
        Collect();
        Assert.Equal((800, null), (Summary.History.Bytes >> 20, Shortness));

        _disks[0] = _disks[0] with { CacheBytes = 200 << 20 };
        Collect();
        Assert.Equal((700, ExpiryCause.Disk), (Summary.History.Bytes >> 20, Shortness));
    }

    [Fact]
    public void The_default_limit_waits_for_seven_days_in_a_table_from_below_the_floor()
    {
        Write(Create("shop"), withSnapshot: true, logMiB: 2_000);
        Run(tx =>
        {
            DatabaseRetention.BeginGrace(tx);
            return true;
        });
        Collect();
        _now += 6 * Day;
        Write("shop", withSnapshot: true, logMiB: 2_000);
        Collect();
        Assert.Null(Shortness);

        _now += Day;
        Collect();
        Assert.Equal(ExpiryCause.Limit, Shortness);
    }

    [Fact]
    public void A_history_is_short_from_an_early_expiry_until_it_has_seven_days_again_or_is_pruned()
    {
        Write(Create("shop"), withSnapshot: true, logMiB: 2_000);
        Assert.Null(Shortness);
        Collect();
        _now += 6 * Day;
        Assert.Equal(ExpiryCause.Limit, Shortness);
        _now += Day;
        Assert.Null(Shortness);

        Write("shop", withSnapshot: true, logMiB: 2_000);
        Collect();
        Assert.Equal(ExpiryCause.Limit, Shortness);
        Collect(DatabaseToolCalls.Prune(Newest("shop")));
        Assert.Null(Shortness);
    }

    [Fact]
    public void An_interrupted_snapshot_is_deleted_and_a_committed_one_stays()
    {
        Write(Create("shop"), withSnapshot: false);
        var (lease, database) = (new DatabaseLease("shop", 1, Run(tx => AppLeases.Grant(tx, 1))), Summary.Database);
        var (interrupted, repeated) = (UploadSnapshot(), UploadSnapshot());
        Collect();
        Assert.Empty(_objects.Intersect(interrupted.Snapshot.Objects.Keys()));
        Assert.Throws<Refusal>(() => Ask(DatabaseToolCalls.CommitSnapshot(interrupted)));

        Ask(DatabaseToolCalls.CommitSnapshot(repeated));
        Ask(DatabaseToolCalls.CommitSnapshot(repeated));
        Ask(DatabaseToolCalls.Abandon(repeated.Deletion));
        UploadSnapshot();
        Expire();

        Assert.Equal(repeated.Snapshot.Objects.Keys().Order(), _objects.Order());

        CommitSnapshotRequest UploadSnapshot()
        {
            var deletion = Ask<DatabaseDeletion>(DatabaseToolCalls.BeginSnapshot(lease, database.Head.Sequence));
            var pages = new ChunkObjects(deletion.Import!, 1, 1);
            _objects.UnionWith(pages.Keys());
            return new(lease, deletion, database.SnapshotOf(pages));
        }
    }

    [Fact]
    public void A_raised_limit_keeps_more_history_also_after_the_app_is_removed()
    {
        Write(Create("shop", historyBytes: 3L << 30), withSnapshot: true, logMiB: 2_000);
        Collect();
        Ask(AppCalls.Remove("shop", withData: false));
        Collect();

        Assert.Equal(2_000, Summary.History.Bytes >> 20);
    }

    [Fact]
    public void Nothing_expires_while_the_newest_state_is_damaged()
    {
        Write(Create("shop"), withSnapshot: true);
        Ask(DatabaseCalls.ReportDamage(Newest("shop")));

        Expire();

        Assert.Equal(3, _objects.Count);
    }

    [Fact]
    public void A_version_that_leaves_the_database_unused_is_warned_about()
    {
        Ask(AppCalls.Remove(Create("shop"), withData: false));

        var update = AppCalls.ReadUpdate(Ask(AppCalls.Deploy(new() { Name = "shop", Process = new() { Web = "a" } })));

        Assert.Matches("does not use.*--database", Assert.Single(update.Notes));
    }

    [Fact]
    public void The_source_of_an_undo_is_kept_until_a_later_snapshot_replaces_it()
    {
        Write(Create("shop"), withSnapshot: true);
        Write("shop", withSnapshot: false);
        var source = Newest("shop");
        Assert.Throws<Refusal>(() => Link(source.Database.Head));
        Ask(Upload("shop"));
        var undone = Link(source.Database.Head);
        Ask(Upload("shop"));
        Link(undone);

        Collect(DatabaseToolCalls.Prune(Newest("shop")));
        Expire();
        Assert.Subset(_objects, source.Snapshot.Objects.Keys().ToHashSet());

        Write("shop", withSnapshot: true);
        Expire();
        Assert.Single(_objects);

        DatabasePosition Link(DatabasePosition to) => Ask<DatabaseReplaced>(
            DatabaseToolCalls.Link("shop", Ask<DatabaseDeletion>(DatabaseToolCalls.BeginImport("shop")), to)).Head;
    }

    [Theory]
    [InlineData(61_000)]
    [InlineData(-Day)]
    public void A_reader_that_has_died_holds_up_a_prune_and_the_limit_only_for_its_lease(long laterMs)
    {
        Write(Create("shop"), withSnapshot: true, logMiB: 2_000);
        Ask(DatabaseToolCalls.SetRead(new("shop", "export", From: 0)));
        var (before, prune) = (_rows, DatabaseToolCalls.Prune(Newest("shop")));
        Collect();
        Assert.True(Ask<DatabaseGarbage>(prune).IsInUse);
        Assert.Equal((2_000, false), (Summary.History.Bytes >> 20, DatabaseRetention.WasPrunedBetween(before, _rows)));

        _now += laterMs;
        Assert.False(Ask<DatabaseGarbage>(prune).IsInUse);

        Assert.Equal((0, true), (Summary.History.Bytes >> 20, DatabaseRetention.WasPrunedBetween(before, _rows)));
    }

    RestorePlan Newest(string name) => Ask<RestorePlan>(DatabaseCalls.Locate(name, new()));

    static string KeyOf(long id, string kind, long sequence) => DatabaseObjects.Upload(id, kind, sequence, 1, []);

    string Create(string name, long? historyBytes = null)
    {
        var app = new AppManifest { Name = name, Process = new() { Web = "serve", HasDatabase = true } };
        Ask(AppCalls.Deploy(app with { Limits = app.Limits with { HistoryBytes = historyBytes } }));
        Ask(AppCalls.SetDisabled(name, true));
        return Run(tx => DatabaseRows.Create(tx, name)).App;
    }

    /// <summary>Adds a segment of two batches, of which the first is large.</summary>
    void Write(string name, bool withSnapshot, long logMiB = 0) => Run(tx =>
    {
        var database = DatabaseRows.Require(tx, name);
        var (id, head) = (database.Id, new DatabasePosition(database.Head.Sequence + 2, _now, default));
        var segment = new SegmentRow(
            KeyOf(id, DatabaseObjects.Segment, head.Sequence), id, head.Sequence - 1, head.Sequence, _now, 1);
        var pages = new ChunkObjects(KeyOf(id, DatabaseObjects.Snapshot, head.Sequence), withSnapshot ? 1 : 0, 1);
        _objects.UnionWith([segment.Key, KeyOf(id, DatabaseObjects.Batch, segment.First), .. pages.Keys()]);
        tx.Put(DatabaseRows.SegmentKey(id, head.Sequence), segment);
        database = database with { Head = head, LogBytes = database.LogBytes + (logMiB << 20) };
        if (withSnapshot)
            tx.Put(DatabaseRows.SnapshotKey(id, head.Sequence), database.SnapshotOf(pages));
        DatabaseRows.Save(tx, database);
        return head;
    });

    /// <returns>The call that commits it.</returns>
    Call Upload(string name)
    {
        var import = Ask<DatabaseDeletion>(DatabaseToolCalls.BeginImport(name));
        var pages = new ChunkObjects(import.Import!, 2, 2);
        _objects.UnionWith(pages.Keys());
        return DatabaseToolCalls.Replace(new(name, import, default, pages));
    }

    string Branch(string origin, string name, Random random)
    {
        Ask(DatabaseToolCalls.Branch(name, Run(tx =>
        {
            var database = DatabaseRows.Require(tx, origin);
            var oldest = tx.All<SnapshotRow>(DatabaseRows.SnapshotPrefix(database.Id)).First().Position.Sequence;
            var fork = random.NextInt64(oldest, database.Head.Sequence + 1);
            var snapshot = DatabaseRows.SnapshotFor(tx, database.Id, new(fork))!;
            var segments = tx.All<SegmentRow>(DatabaseRows.SegmentPrefix(database.Id))
                .Where(one => one.Last > snapshot.Position.Sequence && one.First <= fork);
            return new BranchPoint(new(database, snapshot, 0), [.. segments], new(fork, _now, default));
        })));
        Ask(AppCalls.SetDisabled(name, true));
        return name;
    }

    IEnumerable<string> Needed() => Run(tx => tx.All<SegmentRow>(DatabaseRows.AllSegments)
        .SelectMany(one => new[] { one.Key, KeyOf(one.Origin, DatabaseObjects.Batch, one.First) })
        .Concat(tx.All<SnapshotRow>(DatabaseRows.AllSnapshots).SelectMany(one => one.Objects.Keys())));

    /// <summary>The first round trims, and the second deletes.</summary>
    void Expire()
    {
        for (var round = 0; round < 2; round++)
        {
            _now += 100 * Day;
            Collect();
        }
    }

    void Collect(Call? step = null)
    {
        while (Ask<DatabaseGarbage>(step ?? DatabaseToolCalls.Collect(null)) is var garbage
            and not { Deletions: [], Next: null })
        {
            foreach (var deletion in garbage.Deletions)
            {
                foreach (var range in deletion.Ranges())
                    _objects.RemoveWhere(range.Contains);
                Ask(DatabaseToolCalls.Deleted(deletion));
            }
        }
    }

    T Ask<T>(Call call) => DatabaseToolCalls.Read<T>(Ask(call));

    Answer Ask(Call call) => Run(tx => ServiceDispatcher.Respond(tx, call));

    T Run<T>(Func<TableTransaction, T> work)
    {
        var tx = new TableTransaction(_rows, Account, _now, RandomNumberGenerator.GetBytes, RowJson.Of)
        {
            Disks = _disks,
        };
        (var result, _rows) = (work(tx), tx.Rows);
        return result;
    }
}
