using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Ports;

namespace QuilActors.TestKit.Tests;

public sealed class MemoryJournalTests : JournalConformance
{
    private protected override ValueTask<JournalUnderTest> Open()
    {
        var journal = new MemoryJournal();
        var placement = new MemoryPlacement(journal.SetLease);
        return ValueTask.FromResult(new JournalUnderTest(
            journal, async shard => (await placement.Acquire(new ShardId(shard), default)).Epoch,
            () => ValueTask.CompletedTask));
    }
}

public sealed class MemoryPlacementTests : PlacementConformance
{
    private protected override ValueTask<PlacementUnderTest> Open()
    {
        var journal = new MemoryJournal();
        return ValueTask.FromResult(new PlacementUnderTest(
            journal, new MemoryPlacement(journal.SetLease), () => ValueTask.CompletedTask));
    }
}

public sealed class MemorySnapshotsTests : SnapshotConformance
{
    private protected override ValueTask<ISnapshots> Open() => ValueTask.FromResult<ISnapshots>(new MemorySnapshots());
}
