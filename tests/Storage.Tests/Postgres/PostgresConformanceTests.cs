using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Postgres;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Postgres;

[Collection(PostgresTests.Name)]
[NeedsPostgres]
public sealed class PostgresJournalConformance(PostgresDatabase database) : JournalConformance
{
    private protected override async ValueTask<JournalUnderTest> Open()
    {
        var store = await database.Open();
        var placement = await PostgresPlacement.Open(store, "test");
        return new JournalUnderTest(
            store.Journal,
            async shard => (await placement.Acquire(new ShardId(shard), default)).Epoch,
            async () =>
            {
                await placement.DisposeAsync();
                await store.DisposeAsync();
            });
    }
}

[Collection(PostgresTests.Name)]
[NeedsPostgres]
public sealed class PostgresPlacementConformance(PostgresDatabase database) : SharedPlacementConformance
{
    readonly List<PostgresPlacement> _open = [];
    PostgresStore? _store;

    private protected override async ValueTask<PlacementUnderTest> Open()
    {
        var store = _store = await database.Open();
        return new PlacementUnderTest(store.Journal, await NewHolder(), async () =>
        {
            foreach (var one in _open)
                await one.DisposeAsync();
            await store.DisposeAsync();
        });
    }

    private protected override async ValueTask<IShardPlacement> Join(PlacementUnderTest store) => await NewHolder();

    async Task<PostgresPlacement> NewHolder()
    {
        _open.Add(await PostgresPlacement.Open(_store!, "test"));
        return _open[^1];
    }
}

[Collection(PostgresTests.Name)]
[NeedsPostgres]
public sealed class PostgresSnapshotConformance(PostgresDatabase database) : SnapshotConformance
{
    PostgresStore? _store;

    public override async Task DisposeAsync()
    {
        await _store!.DisposeAsync();
        await base.DisposeAsync();
    }

    private protected override async ValueTask<ISnapshots> Open() => (_store = await database.Open()).Snapshots;
}

[Collection(PostgresTests.Name)]
[NeedsPostgres]
public sealed class PostgresPersistentActors(PostgresDatabase database) : PersistentActorConformance
{
    PostgresStore? _store;

    private protected override async ValueTask<JournalDatabase> Open()
        => (_store = await database.Open()).Database;

    protected override ValueTask Close() => _store!.DisposeAsync();
}
