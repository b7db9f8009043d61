using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class DatabaseLogTests
{
    Rows _rows = Rows.Empty;
    long _now = 1_000;

    [Fact]
    public void An_append_counts_once_and_must_follow_the_log()
    {
        var lease = Open();
        var first = Append(lease, 1);
        _now += 5;

        Assert.Equal(first, Append(lease, 1));
        AssertRefused(AppLeases.Fenced, () => Append(lease, 1, checksum: 2));
        AssertRefused(AppLeases.Fenced, () => Append(lease, 3));
    }

    [Theory]
    [InlineData(200, 10, true), InlineData(200, 1, false), InlineData(20_000, 10, false)]
    public void Dirty_content_with_a_short_log_is_stored_when_the_disk_fills(long spareMiB, int minutes, bool isDue)
    {
        var image = new VolumeState(Bytes: 1 << 30, Files: 164, Checksum: 1).ToImage();
        var none = ChunkObjects.None;
        var snapshot = new SnapshotRow(new(1, 0, image), none) { Shared = new(0, none, 0, 0) };
        var log = new DatabaseRow("music", 1, new(2, 0, image), ReplayCost: 26_000);
        var upkeep = new LogUpkeep(new(log, snapshot, 0), default)
        {
            SpareBytes = spareMiB << 20,
            Extents = new() { DirtyBytes = 246 << 20, ManifestBytes = 10_000 },
        };

        Assert.Equal(isDue, upkeep.IsSnapshotDue(log, default, agreedTime: minutes * 60_000));
    }

    [Fact]
    public void An_earlier_primary_can_neither_write_nor_confirm_a_read()
    {
        var (old, current) = (Open(), Open());

        AssertRefused(AppLeases.Fenced, () => Append(old, 1));
        AssertRefused(AppLeases.Fenced, () => Run<DatabaseRow>(DatabaseCalls.Append(new(old, null))));
        AssertRefused(AppLeases.Fenced, () => AddSegment(old, 1, 1));
        var before = _rows;
        Run<DatabaseRow>(DatabaseCalls.Append(new(current, null)));
        Assert.Same(before, _rows);
    }

    [Fact]
    public void A_time_names_its_position_after_a_clock_was_ahead_and_is_refused_where_it_is_ambiguous()
    {
        const long Ahead = 86_400_000;
        var (lease, times) = (Open(), new long[] { 1_000, 5_000, Ahead, 20_000, 30_000 });
        for (var sequence = 1; sequence < times.Length; sequence++)
        {
            _now = times[sequence];
            Assert.Equal(_now, Append(lease, sequence).Head.Time);
        }
        var steps = Run<RestorePlan>(DatabaseCalls.Locate(lease.App, new())).ClockSteps!;

        Assert.Equal((0, 3, 4), (Resolve(4_000, now: 40_000), Resolve(25_000, 40_000), Resolve(35_000, 40_000)));
        Assert.Matches("position:1 .*position:2 ", Assert.Throws<Refusal>(() => Resolve(10_000, 40_000)).Message);
        Assert.Matches("position:1 .*position:3 ", Assert.Throws<Refusal>(() => Resolve(25_000, 2 * Ahead)).Message);

        long Resolve(long time, long now)
            => RestoreTimes.Choose([.. RestoreTimes.RangesFor(time, steps, head: 4).Select(MatchIn)], steps, now);

        TimeMatch MatchIn(RestoreTarget range)
        {
            var last = Enumerable.Range(0, times.Length).Last(one => range.Includes(new(one, times[one], default)));
            return new(last, times[last], last + 1 < times.Length ? times[last + 1] : null);
        }
    }

    [Fact]
    public void Times_do_not_fall_with_a_small_step_of_the_clock()
    {
        var lease = Open();
        _now = 500;

        Assert.Equal(1_000, Append(lease, 1).Head.Time);
        AssertRefused(DatabaseCalls.TooEarly, () => Run<RestorePlan>(DatabaseCalls.Locate(lease.App, new(Time: 999))));
    }

    [Fact]
    public void Segments_never_overlap_or_leave_a_gap()
    {
        var lease = Open();
        var id = Enumerable.Range(1, 4).Max(sequence => Append(lease, sequence).Id);

        foreach (var (first, last) in ((int, int)[])[(2, 3), (1, 2), (1, 2), (1, 3)])
            AddSegment(lease, first, last);

        Assert.Equal(2, Assert.Single(Run<LogPage>(DatabaseCalls.Read(id, after: 1)).Segments).Last);
        Assert.Equal([3L, 4L], PageBatch.DecodeAll(Run<LogPage>(DatabaseCalls.Read(id, after: 2)).Batches)
            .Select(batch => batch.Position.Sequence));
    }

    [Fact]
    public void Full_rows_make_a_database_wait_only_for_its_own_segment()
    {
        var (lease, filler) = (Open(), new byte[1 << 20]);
        _rows = _rows.With(Enumerable.Range(0, 128).Select(one => new Row(DatabaseRows.BatchKey(99, one), filler)));
        Append(lease, 1);

        AssertRefused(Refusal.OverLimit, () => Append(lease, 2));

        AddSegment(lease, 1, 1);
        Assert.Equal(2, Append(lease, 2).Head.Sequence);
    }

    [Fact]
    public void A_snapshot_comes_earlier_on_a_disk_that_is_nearly_full()
    {
        var lease = Open();
        var upkeep = new LogUpkeep(Run<RestorePlan>(DatabaseCalls.Open(lease)), TimeSpan.Zero);
        var database = Append(lease, 1) with { ReplayCost = 8 << 20 };
        Assert.False(upkeep.IsSnapshotDue(database, TimeSpan.Zero, _now));

        upkeep.SpareBytes = 10 << 20;

        Assert.True(upkeep.IsSnapshotDue(database, TimeSpan.Zero, _now));
    }

    [Fact]
    public void A_quiet_database_gets_one_snapshot_after_a_week()
    {
        var (lease, week) = (Open(), (long)DatabaseLimits.SnapshotAge.TotalMilliseconds);
        var upkeep = new LogUpkeep(Run<RestorePlan>(DatabaseCalls.Open(lease)), TimeSpan.Zero);
        var database = Append(lease, 1);

        Assert.False(upkeep.IsSnapshotDue(database, TimeSpan.Zero, _now + week));
        Assert.True(upkeep.IsSnapshotDue(database, TimeSpan.Zero, _now + week + 1));
        upkeep.EndSnapshot(database.SnapshotOf(ChunkObjects.None), _now + week + 1);
        Assert.False(upkeep.IsSnapshotDue(Append(lease, 2), TimeSpan.Zero, _now + week + 2));
        Assert.False(upkeep.IsSnapshotDue(database, TimeSpan.Zero, _now + (9 * week)));
    }

    [Fact]
    public void The_next_primary_dates_a_snapshot_by_its_upload()
    {
        var (lease, week) = (Open(), (long)DatabaseLimits.SnapshotAge.TotalMilliseconds);
        var idle = Append(lease, 1);
        _now += 2 * week;
        Run<DatabaseRow>(DatabaseCalls.AddSnapshot(lease, idle.SnapshotOf(ChunkObjects.None)));

        var upkeep = new LogUpkeep(Run<RestorePlan>(DatabaseCalls.Open(lease)), TimeSpan.Zero);

        Assert.False(upkeep.IsSnapshotDue(Append(lease, 2), TimeSpan.Zero, _now + week));
        Assert.True(upkeep.IsSnapshotDue(Append(lease, 3), TimeSpan.Zero, _now + week + 1));
    }

    [Fact]
    public void Rewritten_data_gets_a_snapshot_while_that_still_fits()
    {
        var upkeep = new LogUpkeep(Run<RestorePlan>(DatabaseCalls.Open(Open())), TimeSpan.Zero);
        var first = new DatabaseRow("shop", 1, new(1, _now, new(4_096, 1 << 18, 0)));
        Assert.True(upkeep.TryAdopt(first.SnapshotOf(new(DatabaseObjects.PrefixOf(1), 1, 900 << 20))));
        var later = first with { Head = first.Head with { Sequence = 2 }, LogBytes = 500 << 20 };
        Assert.Equal((900 << 20, 1 << 30), (upkeep.EstimateSnapshot(first), upkeep.EstimateSnapshot(later)));
        Assert.False(upkeep.IsSnapshotDue(later, TimeSpan.Zero, _now));

        upkeep.SpareBytes = 2L << 30;

        Assert.True(upkeep.IsSnapshotDue(later, TimeSpan.Zero, _now));
    }

    [Theory]
    [InlineData(0, 512, 0)]
    [InlineData(3, 512, 0)]
    [InlineData(1, 511, 0)]
    [InlineData(1, 100_000, 0)]
    [InlineData(1, 512, 2)]
    public void A_chunk_that_does_not_fit_its_file_is_damaged(int page, int bytes, int cut)
        => Assert.Throws<DatabaseException>(() => PageChunk.Decode(
            PageChunk.Encode([page], new byte[bytes]).AsSpan(..^cut), new(512, 2, 0), new byte[1_024]));

    [Theory]
    [InlineData(79, 79, "^$")]
    [InlineData(80, 0, "database has 80 of at most 100 MiB")]
    [InlineData(0, 80, "log has 80 of at most 100 MiB")]
    public void A_warning_comes_before_the_limit(int size, int wal, string warning)
        => Assert.Matches(warning, DatabaseLimits.SizeWarning(size << 20, wal << 20, 100 << 20) ?? "");

    static void AssertRefused(string code, Action call) => Assert.Equal(code, Assert.Throws<Refusal>(call).Code);

    DatabaseLease Open()
    {
        var lease = new DatabaseLease("shop", 1, Transact(tx => AppLeases.Grant(tx, 1)));
        Run<RestorePlan>(DatabaseCalls.Open(lease));
        return lease;
    }

    DatabaseRow Append(DatabaseLease lease, long sequence, ulong checksum = 1) => Run<DatabaseRow>(
        DatabaseCalls.Append(new(lease, new(new(sequence, 0, new(512, 1, checksum)), 0, [], ChunkObjects.None))));

    void AddSegment(DatabaseLease lease, long first, long last)
        => Run<DatabaseRow>(DatabaseCalls.AddSegment(lease, new("key", 0, first, last, _now, 1)));

    T Run<T>(Call call) => DatabaseJson.Default.Decode<T>(Transact(tx => ServiceDispatcher.Respond(tx, call)));

    T Transact<T>(Func<TableTransaction, T> work)
    {
        var tx = new TableTransaction(_rows, new(default, new byte[32]), _now, count => new byte[count], RowJson.Of)
        {
            Level = ChainLevel.Highest,
        };
        (var result, _rows) = (work(tx), tx.Rows);
        return result;
    }
}
