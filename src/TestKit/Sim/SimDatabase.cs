using QuilActors.Storage.Events;
using QuilActors.Storage.Ports;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim;

/// <summary>A simulated PostgreSQL server with a shared journal, snapshots and shard leases. It has low latency and
/// never fails, and requests sent before a node froze or died still arrive.</summary>
public sealed class SimDatabase
{
    const int ServerIndex = -2;

    static readonly TimeSpan WayMin = TimeSpan.FromTicks(1_000);
    static readonly TimeSpan WayMean = TimeSpan.FromTicks(5_000);

    readonly SimNode _server;
    readonly SimRandom _random;
    readonly SortedDictionary<int, Row> _leases = [];
    readonly List<Action> _waiting = [];

    internal SimDatabase(World world)
    {
        World = world;
        _server = new SimNode(world, ServerIndex, "database", _ => { });
        _random = world.Stream("database");
    }

    /// <summary>The stored events, for assertions.</summary>
    internal SimJournal Journal => _server.Journal;

    /// <summary>The number of fenced writes, mostly from superseded lease holders.</summary>
    public int WritesFenced { get; private set; }

    internal World World { get; }

    internal ISnapshots Snapshots => _server.Snapshots;

    internal IJournal JournalFor() => new Session(this);

    /// <summary>Waits for one network hop.</summary>
    internal Task NetworkHop() => _server.Disk.DelayAsync(_random.Exp(WayMin, WayMean));

    /// <summary>Takes the lease and returns its epoch if it is new, released, expired or its holder is dead.</summary>
    internal long? TryTake(ShardId shard, SimProcess holder, TimeSpan length)
    {
        _leases.TryGetValue(shard.Number, out var row);
        if (row is not null && row.Until > World.Now && row.Holder != holder && !row.Holder.IsDead)
            return null;
        var epoch = (row?.Epoch ?? 0) + 1;
        _leases[shard.Number] = new Row(epoch, holder, World.Now + length);
        Journal.SetLease(shard.Number, epoch);
        return epoch;
    }

    /// <summary>Renews a lease; false if it was superseded.</summary>
    internal bool TryProlong(Lease lease, TimeSpan length)
    {
        if (_leases[lease.Shard.Number] is not { } row || row.Epoch != lease.Epoch)
            return false;
        _leases[lease.Shard.Number] = row with { Until = World.Now + length };
        return true;
    }

    internal void GiveBack(Lease lease)
    {
        if (!TryProlong(lease, TimeSpan.Zero))
            return;
        foreach (var hear in _waiting.ToArray())
            hear();
        _waiting.Clear();
    }

    /// <summary>Registers a callback for the next lease release.</summary>
    internal void OnGivenBack(Action hear) => _waiting.Add(hear);

    sealed record Row(long Epoch, SimProcess Holder, TimeSpan Until);

    /// <summary>A node's connection to the journal.</summary>
    sealed class Session(SimDatabase database) : IJournal
    {
        public async ValueTask<WriteResult[]> Write(IReadOnlyList<StoredWrite> batch)
        {
            await database.NetworkHop();
            var results = await database.Journal.Write(batch);
            database.WritesFenced += results.Count(static result => result.Outcome == WriteOutcome.Fenced);
            await database.NetworkHop();
            return results;
        }

        public async IAsyncEnumerable<JournalRow> Replay(string id, long from, long to, long max)
        {
            await database.NetworkHop();
            await foreach (var row in database.Journal.Replay(id, from, to, max))
                yield return row;
        }

        public async ValueTask<long> Highest(string id)
        {
            await database.NetworkHop();
            return await database.Journal.Highest(id);
        }

        public async ValueTask DeleteTo(string id, long n)
        {
            await database.NetworkHop();
            await database.Journal.DeleteTo(id, n);
        }
    }
}
