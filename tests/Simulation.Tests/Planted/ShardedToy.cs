using System.Buffers.Binary;
using System.Globalization;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Planted;

/// <summary>Nodes with one database, and shards that run at one node at a time under the product's leases. A frozen
/// node is replaced, wakes up and goes on writing. Bug: its writes do not carry the epoch.</summary>
sealed class ShardedToy
{
    const int Shards = 4;

    static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(500);

    readonly World _world;
    readonly SimDatabase _database;
    readonly bool _isBroken;
    readonly Dictionary<(int Shard, long Epoch), long> _firstReads = [];

    public ShardedToy(World world, int nodes, bool isBroken)
    {
        (_world, _isBroken) = (world, isBroken);
        _database = world.AddDatabase();
        world.Always("no-stale-commit", _ => Stale());
        world.AddNodes(nodes, Build, _database);
    }

    /// <summary>Writes of owners that were replaced.</summary>
    public int Fenced => _database.WritesFenced;

    /// <summary>Epochs after the first one of each shard.</summary>
    public int Takeovers => _firstReads.Count(read => read.Key.Epoch > 1);

    void Build(SimNodeContext context)
        => context.System.ActorOf(NodeProps.Of(() => new Parent(this, context.Leases)), "shards");

    /// <summary>Behind a new owner's first read there is nothing of an older epoch.</summary>
    string? Stale()
    {
        foreach (var ((shard, epoch), read) in _firstReads)
        {
            var stale = _database.Journal.RowsNow(Id(shard))
                .FirstOrDefault(row => row.SequenceNumber > read && EpochOf(row) < epoch);
            if (stale is not null)
                return $"{Id(shard)}: epoch {EpochOf(stale)} wrote {stale.SequenceNumber} after {epoch} read to {read}";
        }
        return null;
    }

    void Promised(int shard, long epoch, long number)
    {
        var row = _database.Journal.RowsNow(Id(shard)).FirstOrDefault(row => row.SequenceNumber == number);
        if (row is null || EpochOf(row) != epoch)
            _world.Break("no-promise-without-commit", $"{Id(shard)}: {number} of epoch {epoch} is not there");
    }

    static long EpochOf(JournalRow row) => BinaryPrimitives.ReadInt64BigEndian(row.Message);

    static string Id(int shard) => "shard-" + shard.ToString(CultureInfo.InvariantCulture);

    sealed class Parent : ReceiveActor, IWithTimers
    {
        public Parent(ShardedToy toy, IShardPlacement leases)
        {
            var hosts = Enumerable.Range(0, Shards).Select(shard => new ShardHost(
                Context, leases, new ShardId(shard), Id(shard),
                lease => NodeProps.Of(() => new Writer(toy, lease)))).ToArray();
            foreach (var host in hosts)
                host.Start();
            Receive<LeaseNotice>(notice =>
            {
                if (hosts[notice.Shard.Number].On(notice) is { } started)
                    Context.WatchWith(started, new Gone(notice.Shard.Number));
            });
            Receive<Gone>(gone =>
            {
                hosts[gone.Shard].Ended();
                Timers.StartSingleTimer(gone.Shard, new Again(gone.Shard), Turn);
            });
            Receive<Again>(again => hosts[again.Shard].Start());
        }

        public ITimerScheduler Timers { get; set; } = null!;

        sealed record Gone(int Shard);

        sealed record Again(int Shard);
    }

    sealed class Writer : EventSourcedActor, IWithTimers
    {
        readonly ShardedToy _toy;
        readonly Lease _lease;

        public Writer(ShardedToy toy, Lease lease)
        {
            (_toy, _lease) = (toy, lease);
            var shard = lease.Shard.Number;
            Recover<long>(_ => { });
            Recover<RecoveryCompleted>(_ =>
            {
                toy._firstReads[(shard, lease.Epoch)] = LastSequenceNr;
                Timers.StartPeriodicTimer("turn", "turn", Turn);
            });
            Command<string>(_ => Persist(lease.Epoch, epoch => toy.Promised(shard, epoch, LastSequenceNr)));
        }

        public ITimerScheduler Timers { get; set; } = null!;

        public override string PersistenceId => Id(_lease.Shard.Number);

        protected override int? Shard => _toy._isBroken ? null : _lease.Shard.Number;

        protected override long Epoch => _lease.Epoch;
    }
}
