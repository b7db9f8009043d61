using System.Collections.Immutable;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Tests.Hypergraph;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Services;

public sealed class PagedRowsTests
{
    readonly MemoryPageFile _file = new();

    static RotatingKey Key => RotatingKey.Fixed(new byte[32]);

    RowPager Pager => new("q/", _file.Store, Key, new SeededBytes(1).Next) { BufferBytes = 256 << 10 };

    Rows Empty => Rows.EmptyWith(Pager);

    [Fact]
    public void Every_version_agrees_with_a_sorted_map_while_the_tree_grows_and_shrinks()
    {
        var (random, rows) = (new Random(1), Empty);
        var model = ImmutableSortedDictionary.Create<string, Row>(StringComparer.Ordinal);
        var versions = new List<(Rows Rows, Row[] Expected)>();
        var keys = Enumerable.Range(0, 8_000).Select(_ => $"{"pqr"[random.Next(3)]}/{random.Next(6_000)}").ToList();
        foreach (var (step, key) in keys.Concat(keys).Index())
        {
            var row = new Row(key, step < keys.Count ? new byte[step % 500 == 0 ? 70_000 : random.Next(200)] : null);
            random.NextBytes(row.Value.AsSpan());
            _file.IsFull = step % 1_000 > 900;
            (rows, model) = (rows.With(row), row.Value is null ? model.Remove(key) : model.SetItem(key, row));
            if (step % 1_300 == 0)
                versions.Add((rows, [.. model.Values]));
        }
        Assert.Equal((0, 0L), (rows.Count, rows.Bytes));
        Assert.NotEqual(0, _file.Writes);
        Assert.All(versions, version => Compare(version.Rows, version.Expected));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Batches_of_any_size_agree_with_a_sorted_map(int seed)
    {
        var (random, rows) = (new Random(seed), Empty);
        var model = new SortedDictionary<string, Row>(StringComparer.Ordinal);
        for (var step = 0; step < 120; step++)
        {
            var (prefix, first, spread) = ("pq"[random.Next(2)], random.Next(8_000), 1 + random.Next(3));
            var deletedPercent = step < 60 ? 10 : 100 - random.Next(10);
            Row[] batch = [.. Enumerable.Range(0, 1 << random.Next(13)).Select(index => new Row(
                $"{prefix}/{(first + (index / 2 * spread)) % 8_000:d4}", random.Next(100) < deletedPercent ? null
                : Enumerable.Repeat((byte)index, random.Next(2_000) == 0 ? 70_000 : random.Next(100)).ToArray()))];
            var buffer = new RowBuffer();
            buffer.Add(batch);
            rows = step % 2 == 0 ? rows.With(batch) : rows.With(buffer);
            foreach (var row in batch)
                model[row.Key] = row;
            if (step % 20 == 19)
                Compare(rows, [.. model.Values.Where(row => row.Value is not null)]);
        }
        rows = rows.With(model.Keys.Select(key => new Row(key, null)));
        Assert.Equal((0, 0L), (rows.Count, rows.Bytes));
    }

    [Fact]
    public void Paged_rows_leave_memory_and_are_encrypted_on_disk()
    {
        var written = new List<WeakReference>();
        var rows = Empty.With(Enumerable.Range(0, 20_000).Select(number =>
        {
            var row = new Row($"q/{number:d6}", "canary"u8.ToArray());
            written.Add(new WeakReference(row));
            return row;
        }));
        var read = rows.Under("q/").Select(row => new WeakReference(row)).ToList();
        GC.Collect();
        Assert.InRange(written.Concat(read).Count(row => row.IsAlive), 0, 6_000);
        Assert.Equal(written.Count, rows.CountUnder("q/"));
        var page = new byte[64 << 10];
        _file.Read(1, page);
        Assert.Equal(-1, page.AsSpan().IndexOf("canary"u8));
    }

    [Fact]
    public void A_replay_of_random_keys_gives_the_same_rows_with_a_tenth_of_the_page_writes()
    {
        var (random, log) = (new Random(1), NewLog());
        for (var entry = 0; entry < 2_000; entry++)
        {
            log.Append(new RaftEntry(log.Position, 1, [.. Enumerable.Range(0, 10).Select(index
                => new Row($"q/{random.Next(10_000)}", index < 2 ? null : BitConverter.GetBytes(entry)))]));
        }
        var writes = _file.Writes;

        var replayed = Replay(log);

        Assert.InRange(_file.Writes - writes, 1, writes / 10);
        Compare(replayed.Rows, [.. log.Rows.Under("")]);
    }

    [Theory]
    [InlineData(false, "q/old")]
    [InlineData(true, "q/new")]
    public void Only_a_complete_snapshot_replaces_the_changes_replayed_before_it(bool isComplete, string expected)
    {
        var log = NewLog();
        log.Append(new RaftEntry(log.Position, 1, [new Row("q/old", [1])]));
        log.InstallSnapshotChunk(new(2, 1, new Position(2, 2), 0, isComplete, [new Row("q/new", [2])]));

        Assert.Equal(expected, Assert.Single(Replay(log).Rows.Under("")).Key);
    }

    [Fact]
    public void A_follower_needs_no_snapshot_after_all_nodes_restart()
    {
        var (world, behind) = WithBacklog(mebibytes: 3);
        foreach (var node in world.Nodes)
            node.Start();
        AwaitCatchUp(world, behind);
        Assert.Equal(0, world.LaterCopyParts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_gets_a_long_backlog_from_the_log_unless_it_lost_its_disk(bool isWiped)
    {
        var (world, behind) = WithBacklog(mebibytes: 14);
        if (isWiped)
            behind.Wipe();
        behind.Start();
        AwaitCatchUp(world, behind);
        Assert.Equal(isWiped, world.LaterCopyParts > 0);
        Assert.InRange(behind.Pages.Bytes, 14 << 20, long.MaxValue);
    }

    [Fact]
    public void A_snapshot_continues_after_a_lost_chunk()
    {
        var (world, behind) = WithBacklog(mebibytes: 10);
        var offsets = new List<int>();
        world.Leader.Loses = message =>
        {
            if (message is not TableMessage.InstallSnapshot chunk)
                return false;
            offsets.Add(chunk.Offset);
            return offsets.Count == 5;
        };
        behind.Wipe();
        behind.Start();
        AwaitCatchUp(world, behind);
        Assert.Equal(offsets[4], offsets[5]);
    }

    TableLog NewLog() => new(Key, new SeededBytes(2).Next, Pager);

    TableLog Replay(TableLog log)
    {
        var replayed = NewLog();
        foreach (var (index, stored) in log.TakeWrite().Index())
            replayed.Replay(index + 1, stored);
        return replayed;
    }

    static (TableWorld World, TableWorld.Node Behind) WithBacklog(int mebibytes)
    {
        var world = new TableWorld(3);
        world.Run(10);
        var sqs = new Caller(world, "sqs") { Node = world.Leader };
        sqs.Do("CreateQueue", new { QueueName = "q" });
        world.Run(1);
        var behind = world.Nodes.First(node => node != sqs.Node);
        behind.Crash();
        for (var i = 0; i < mebibytes; i++)
            sqs.Do("SendMessage", new { QueueUrl = "q", MessageBody = new string('x', 1 << 20) });
        return (world, behind);
    }

    static void AwaitCatchUp(TableWorld world, TableWorld.Node node)
    {
        world.Run(40);
        Compare(node.Log.Rows, [.. world.Leader.Log.Rows.Under("")]);
    }

    static void Compare(Rows rows, Row[] expected)
    {
        Assert.Equal(expected.Select(row => row.Key),
            rows.Sections.SelectMany(one => one.Scan(0), (_, row) => row.Key));
        Assert.DoesNotContain(expected, row => !row.Value.AsSpan().SequenceEqual(rows[row.Key]));
        foreach (var prefix in (string[])["", "a", "p/1", "q/", "q/23", "q/x", "z"])
        {
            var under = Array.FindAll(expected, row => row.Key.StartsWith(prefix, StringComparison.Ordinal));
            Assert.Equal(under.Select(row => row.Key), rows.Under(prefix).Select(row => row.Key));
            Assert.Equal(under.Length, rows.CountUnder(prefix));
            Assert.Equal(under.Sum(row => row.Bytes), rows.BytesUnder(prefix));
        }
    }
}
