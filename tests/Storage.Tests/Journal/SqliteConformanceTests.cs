using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Placement;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Tests.Journal;

public sealed class SqliteJournalConformance : JournalConformance
{
    private protected override ValueTask<JournalUnderTest> Open()
    {
        var folder = new TemporaryFolder();
        var store = SqliteStore.Open(folder.File);
        return new ValueTask<JournalUnderTest>(new JournalUnderTest(
            store.Journal,
            shard => store.TakeLease(shard, "test"),
            async () =>
            {
                await store.DisposeAsync();
                folder.Dispose();
            }));
    }
}

public sealed class SingleProcessPlacementConformance : PlacementConformance
{
    [Fact]
    public async Task A_new_start_has_the_next_epoch_and_what_is_left_of_the_old_one_is_fenced()
    {
        using var folder = new TemporaryFolder();
        for (var start = 1; start <= 3; start++)
        {
            await using var store = SqliteStore.Open(folder.File);
            var placement = new SingleProcessPlacement(store, "test");
            var under = new PlacementUnderTest(store.Journal, placement, store.DisposeAsync);
            var lease = await placement.Acquire(ShardId.Node, default);
            Assert.Equal(start, lease.Epoch);
            Assert.Equal(WriteOutcome.Stored, await Write(under, lease, start));
            var old = lease with { Epoch = start - 1 };
            Assert.Equal(WriteOutcome.Fenced, await Write(under, old, start + 1));
        }
    }

    private protected override ValueTask<PlacementUnderTest> Open()
    {
        var folder = new TemporaryFolder();
        var store = SqliteStore.Open(folder.File);
        return new ValueTask<PlacementUnderTest>(new PlacementUnderTest(
            store.Journal,
            new SingleProcessPlacement(store, "test"),
            async () =>
            {
                await store.DisposeAsync();
                folder.Dispose();
            }));
    }
}

public sealed class SqliteSnapshotConformance : SnapshotConformance, IDisposable
{
    readonly TemporaryFolder _folder = new();
    SqliteStore? _store;

    public override async Task DisposeAsync()
    {
        await _store!.DisposeAsync();
        await base.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    private protected override ValueTask<ISnapshots> Open()
    {
        _store = SqliteStore.Open(_folder.File);
        return new ValueTask<ISnapshots>(_store.Snapshots);
    }
}
