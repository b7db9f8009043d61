using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using static QuilActors.Protocols.Tests.Services.Hosts.HostedWorld;

namespace QuilActors.Protocols.Tests.Services.Hosts;

/// <summary>What a host can add to the table and to the object store has a limit.</summary>
public sealed class HostedGrowthTests : HostedTest
{
    const int ObjectBytes = DatabaseLimits.ObjectBytesMax;

    [Fact]
    public void Large_snapshot_rows_end_at_a_limit_beyond_which_only_a_repair_fits()
    {
        var (id, draft) = (World.Database(Shop).Id, World.BeginSnapshot(Shop));
        World.Commit(draft, World.UploadSnapshot(Host, draft)).Open();
        var first = World.Rows[DatabaseRows.SnapshotKey(id, 2)]!;
        // The limit in bytes leaves room for as many honest rows as the limit on their number.
        Assert.InRange(first.Length + 200, 0, HostedSnapshots.OwnRowBytesMax / HostedSnapshots.SnapshotsMax);

        var (lost, count) = (string.Concat(Enumerable.Repeat("\U0001F600", 512)), 0);
        while (count < 1_000 && !Commit(lost).IsRefusal)
            count++;

        Assert.InRange(count, 500, 700);
        Assert.Same(World.Newest(Shop), World.Newest(Shop));
        Commit(lostFiles: null).Open();
        Refused(Refusal.OverLimit, Host, DatabaseToolCalls.BeginSnapshot(World.Lease(Shop), 2));

        Answer Commit(string? lostFiles)
        {
            World.Append(Shop, World.NextBatch(Shop)).Open();
            var next = World.BeginSnapshot(Shop);
            return World.Commit(next, World.UploadSnapshot(Host, next, lostFiles));
        }
    }

    [Fact]
    public void When_all_snapshots_fill_their_share_of_the_table_only_short_histories_grow()
    {
        var part = new byte[1 << 20];
        World.Rows = World.Rows.With(Enumerable.Range(0, HostedSnapshots.RowBytesMax >> 20)
            .Select(index => new Row(DatabaseRows.SnapshotKey(0, index), part)));
        var row = World.Rows.Under(DatabaseRows.SnapshotPrefix(World.Database(Shop).Id)).Last().Value;
        World.Rows = World.Rows.With(Enumerable.Range(10, 500)
            .Select(sequence => new Row(DatabaseRows.SnapshotKey(World.Database(Shop).Id, sequence), row)));

        Refused(Refusal.OverLimit, Host, DatabaseToolCalls.BeginSnapshot(World.Lease(Shop), 2));
        World.BeginSnapshot(Bank);
    }

    [Fact]
    public void Claimed_sizes_cannot_make_more_expire_than_was_stored()
    {
        for (var index = 0; index < 6; index++)
        {
            World.Append(Shop, World.NextBatch(Shop)).Open();
            var draft = World.BeginSnapshot(Shop);
            var (honest, size) = (World.UploadSnapshot(Host, draft), index % 2 * long.MaxValue);
            var shared = honest.Shared! with { EarlierBytes = size };
            World.Commit(draft, honest with { LogBytes = size, Shared = shared }).Open();
        }

        var newest = World.Newest(Shop);
        while (World.Transact(tx => DatabaseRetention.Prune(tx, DatabaseRows.Require(tx, Shop), newest)))
            Assert.InRange(World.Transact(DatabaseDeletions.ExpiredBytes), 0, 6 * 300_000);
    }

    [Fact]
    public void Deletions_that_keep_failing_do_not_hide_those_of_other_databases()
    {
        var ids = Enumerable.Range(1_000, DatabaseDeletions.ClaimsMax + 1).ToList();
        World.Transact(tx =>
        {
            ids.ForEach(id => DatabaseDeletions.AddBefore(tx, id, 1, delayMs: 0));
            return true;
        });

        Assert.Equal(ids[^1], Assert.Single(Collect(after: Collect(after: 0).Max())));

        IEnumerable<long> Collect(long after)
            => DatabaseToolCalls.Read<DatabaseGarbage>(World.Ask(DatabaseToolCalls.Collect(null, after))).Deletions
                .Select(one => one.Database);
    }

    [Fact]
    public void Uploads_end_at_twice_the_limit_until_a_count_finds_that_objects_were_deleted()
    {
        var (host, key) = (World.Primary(Notes), World.NextPrefix(Notes) + "0000");
        var (limit, admitted) = (10 * DatabaseLimits.BytesMax, 0L);
        string? prefix;
        while ((prefix = Upload().MustCount) is null && admitted <= limit)
            admitted += HostUploadBudget.CostOf(ObjectBytes);
        Assert.InRange(limit - admitted, 0, HostUploadBudget.CostOf(ObjectBytes));
        Refused(Refusal.Unavailable, HostedCalls.AdmitWrite(host, key, 1));

        // The member that counts has stopped, so another one takes over.
        World.Skip(10);
        Assert.Equal(prefix, Upload().MustCount);
        World.Ask(HostedCalls.Count(host, prefix!, limit)).Open();
        Refused(Refusal.OverQuota, HostedCalls.AdmitWrite(host, key, 1));
        Refused(Refusal.OverQuota,
            HostedCalls.AdmitSegment(host, HostedCalls.StoreSegment(World.Lease(Notes), 9).Input));

        World.Skip(30);
        World.Ask(HostedCalls.Count(host, Upload().MustCount!, 0)).Open();
        Assert.Null(Upload().MustCount);
        World.Ask(AppCalls.Remove(Notes, withData: true, purges: true)).Open();
        Assert.Empty(World.Rows.Under("app-db-uploads/"));

        UploadPermit Upload()
            => HostedCalls.Read<UploadPermit>(World.Ask(HostedCalls.AdmitWrite(host, key, ObjectBytes)));
    }

    [Fact]
    public void Hosts_that_store_no_segments_leave_rows_to_other_pools_and_to_the_members()
    {
        // As if other apps of the pool had taken their shares.
        var part = new byte[1 << 20];
        for (var index = 0; index < (HostedLog.RowBytesMax >> 20) - 6; index++)
            World.Rows = World.Rows.With(new Row(DatabaseRows.BatchKey(0, index), part));

        var accepted = Enumerable.Range(0, 100).Count(_ => !Append(Shop).IsRefusal);

        Assert.InRange(accepted, 25, 40);
        Assert.Equal(Refusal.OverLimit, Append(Shop).Code);
        Assert.All(Enumerable.Range(0, 15), _ => Append(Bank).Open());
        Assert.All(Enumerable.Range(0, 100), _ => Append(Office).Open());

        Answer Append(string app) => World.Append(app, World.NextBatch(app, DatabaseLimits.InlineBytesMax));
    }

    [Fact]
    public void Abandoned_drafts_must_be_deleted_before_more_begin()
    {
        for (var count = 0; count < HostedSnapshots.DraftsMax; count++)
            World.BeginSnapshot(Shop);
        Refused(Refusal.OverLimit, Host, DatabaseToolCalls.BeginSnapshot(World.Lease(Shop), 2));

        World.BeginSnapshot(Bank);
        var garbage = DatabaseToolCalls.Read<DatabaseGarbage>(World.Ask(DatabaseToolCalls.Collect(null)));
        foreach (var due in garbage.Deletions)
            World.Ask(DatabaseToolCalls.Deleted(due)).Open();
        World.BeginSnapshot(Shop);
    }

    [Fact]
    public void A_history_has_a_limited_number_of_snapshots_and_segments()
    {
        var (id, lease) = (World.Database(Shop).Id, World.Lease(Shop));
        var segment = HostedCalls.AdmitSegment(Host, HostedCalls.StoreSegment(lease, 2).Input);
        Assert.Equal(lease, HostedCalls.Read<UploadPermit>(World.Ask(segment)).Lease);

        Fill(HostedSnapshots.SnapshotsMax, sequence => DatabaseRows.SnapshotKey(id, sequence));
        Fill(HostedObjects.SmallSegmentsMax + (int)(10 * VolumeBytes / DatabaseLimits.SegmentBytes),
            sequence => DatabaseRows.SegmentKey(id, sequence));

        Refused(Refusal.OverLimit, Host, DatabaseToolCalls.BeginSnapshot(lease, 2));
        Refused(Refusal.OverQuota, segment);

        void Fill(int count, Func<int, string> keyOf)
            => World.Rows = World.Rows.With(Enumerable.Range(10, count).Select(one => new Row(keyOf(one), [])));
    }

    [Fact]
    public void A_list_of_objects_has_bounded_entries_and_sizes()
    {
        var entry = new ListedObject("key", ObjectBytes, IsLost: false);
        Assert.Equal(ObjectList.ChunkEntries, Decode(entry, ObjectList.ChunkEntries).Count);
        Assert.Throws<DatabaseException>(() => Decode(entry, ObjectList.ChunkEntries + 1));
        Assert.Throws<DatabaseException>(() => Decode(entry with { Bytes = long.MaxValue }, 2));

        static List<ListedObject> Decode(ListedObject one, int count)
            => ObjectList.Decode(ObjectList.EncodePlain(Enumerable.Repeat(one, count)));
    }
}
