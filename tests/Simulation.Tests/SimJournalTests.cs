using Akka.Persistence;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Ports;
using QuilActors.TestKit;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

public sealed class SimJournalConformanceTests : JournalConformance
{
    private protected override ValueTask<JournalUnderTest> Open()
    {
        var world = World.Create(1);
        var journal = world.AddNode(_ => { }).Journal;
        var placement = new MemoryPlacement(journal.SetLease);
        return ValueTask.FromResult(new JournalUnderTest(
            new Driven(world, journal),
            async shard => (await placement.Acquire(new ShardId(shard), default)).Epoch,
            () =>
            {
                world.Dispose();
                return ValueTask.CompletedTask;
            }));
    }

    /// <summary>Runs the world until each call has ended.</summary>
    sealed class Driven(World world, IJournal journal) : IJournal
    {
        static readonly TimeSpan Most = TimeSpan.FromMinutes(1);

        public ValueTask<WriteResult[]> Write(IReadOnlyList<StoredWrite> batch)
            => new(world.Await(() => journal.Write(batch).AsTask(), Most));

        public async IAsyncEnumerable<JournalRow> Replay(string id, long from, long to, long max)
        {
            foreach (var row in world.Await(() => All(id, from, to, max), Most))
                yield return row;
            await Task.CompletedTask;
        }

        public ValueTask<long> Highest(string id) => new(world.Await(() => journal.Highest(id).AsTask(), Most));

        public ValueTask DeleteTo(string id, long n)
        {
            world.Await(() => DoneAsync(journal.DeleteTo(id, n)), Most);
            return ValueTask.CompletedTask;
        }

        static async Task<bool> DoneAsync(ValueTask task)
        {
            await task;
            return true;
        }

        async Task<List<JournalRow>> All(string id, long from, long to, long max)
        {
            var rows = new List<JournalRow>();
            await foreach (var row in journal.Replay(id, from, to, max))
                rows.Add(row);
            return rows;
        }
    }
}

public sealed class SimJournalCrashTests
{
    [Fact]
    public void What_was_acknowledged_survives_a_power_loss_and_what_is_lost_is_a_suffix()
    {
        for (var seed = 0ul; seed < 200; seed++)
        {
            using var world = World.Create(seed);
            var node = world.AddNode(_ => { });
            var acknowledged = 0L;
            for (var number = 1; number <= 20; number++)
            {
                var next = number;
                world.After(TimeSpan.Zero, () => _ = AcknowledgeAsync(
                    node.Journal.Write([new StoredWrite(
                        "a", [new JournalRow(next, 0, [1], 1001, "M", "w")], null, 0)]),
                    next, n => acknowledged = n));
                world.Run(TimeSpan.FromTicks(3_000));
            }
            world.At(world.Now).Crash(node, CrashMode.LoseUnsynced);
            world.Run(TimeSpan.FromTicks(1));
            Assert.InRange(node.Journal.HighestNow("a"), acknowledged, 20);
            Assert.Equal(Enumerable.Range(1, (int)node.Journal.HighestNow("a")).Select(n => (long)n),
                node.Journal.RowsNow("a").Select(row => row.SequenceNumber));
        }
    }

    [Fact]
    public void A_wiped_disk_holds_nothing()
    {
        using var world = World.Create(1);
        var node = world.AddNode(_ => { });
        world.Await(
            () => node.Journal.Write([new StoredWrite(
                "a", [new JournalRow(1, 0, [1], 1001, "M", "w")], null, 0)]).AsTask(),
            TimeSpan.FromSeconds(1));
        Assert.Equal(1, node.Journal.HighestNow("a"));
        world.At(world.Now).Crash(node, CrashMode.WipeDisk);
        world.Run(TimeSpan.FromSeconds(1));
        Assert.Equal(0, node.Journal.HighestNow("a"));
        Assert.Equal(SimNodeState.Wiped, node.State);
    }

    [Theory]
    [InlineData(CrashMode.LoseUnsynced, 2)]
    [InlineData(CrashMode.WipeDisk, 1)]
    public void Epochs_go_on_after_a_crash_and_begin_anew_on_an_empty_disk(CrashMode mode, long next)
    {
        using var world = World.Create(1);
        IShardPlacement? leases = null;
        var node = world.AddNode(context => leases = context.Leases);
        Assert.Equal(1, Take());
        world.At(world.Now).Crash(node, mode).RestartAfter(TimeSpan.FromSeconds(1));
        world.Run(TimeSpan.FromMilliseconds(500));
        Assert.Equal(WriteOutcome.Fenced, Write(0, mode == CrashMode.WipeDisk ? 1 : 2));
        world.Run(TimeSpan.FromSeconds(1));
        Assert.Equal(next, Take());
        Assert.Equal(WriteOutcome.Stored, Write(1, next));

        long Take() => world.Await(
            () => leases!.Acquire(new ShardId(3), default).AsTask(), TimeSpan.FromSeconds(1)).Epoch;

        WriteOutcome Write(int id, long epoch) => world.Await(
            () => node.Journal.Write([new StoredWrite(
                $"{id}", [new JournalRow(1, 0, [1], 1001, "M", "w")], 3, epoch)]).AsTask(),
            TimeSpan.FromSeconds(1))[0].Outcome;
    }

    [Fact]
    public void A_saved_snapshot_survives_with_the_events_before_it_and_a_wiped_disk_has_none()
    {
        for (var seed = 0ul; seed < 50; seed++)
        {
            using var world = World.Create(seed);
            var node = world.AddNode(_ => { });
            var snapshot = world.Await(StoreAsync, TimeSpan.FromSeconds(5));
            world.At(world.Now).Crash(node, CrashMode.LoseUnsynced);
            world.Run(TimeSpan.FromTicks(1));
            Assert.Equal((snapshot, 3L), (Newest(), node.Journal.HighestNow("a")));
            world.At(world.Now).Restart(node);
            world.Run(TimeSpan.FromTicks(1));
            world.At(world.Now).Crash(node, CrashMode.WipeDisk);
            world.Run(TimeSpan.FromTicks(1));
            Assert.Null(Newest());

            async Task<SnapshotRow> StoreAsync()
            {
                await node.Journal.Write([new StoredWrite("a", [.. Enumerable.Range(1, 3).Select(
                    number => new JournalRow(number, 0, [1], 1001, "M", "w"))], null, 0)]);
                var row = new SnapshotRow("a", 3, 0, [2], 1001, "M");
                await node.Snapshots.Save(row);
                return row;
            }

            SnapshotRow? Newest() => world.Await(
                () => node.Snapshots.Load("a", SnapshotSelectionCriteria.Latest).AsTask(), TimeSpan.FromSeconds(1));
        }
    }

    static async Task AcknowledgeAsync(ValueTask<WriteResult[]> write, long number, Action<long> acknowledged)
    {
        await write;
        acknowledged(number);
    }
}
