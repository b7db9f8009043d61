using System.Globalization;
using Akka.Persistence;
using QuilActors.Actors.Systems;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Postgres;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Postgres;

/// <summary>A process that holds the node's lease as a node does, and has a persistent actor that stores an event every
/// few milliseconds and writes a line after each. Told "write", it writes past all of them.</summary>
static class NodeProcess
{
    public const string Verb = "node";
    public const string Id = "events";

    public static async Task<int> Run(string address)
    {
        await using var store = await PostgresStore.Open(address);
        await using var placement = await PostgresPlacement.Open(store, "child");
        var lease = await placement.Acquire(ShardId.Node, default);
        store.Database.WriteUnder(lease.Epoch);
        lease.Lost.Register(() => Say($"lease lost"));
        using var system = NodeSystem.Create("node", new EventStoresSetup(store.Database));
        system.ActorOf(NodeProps.Of(() => new Writer(lease)), "writer");
        while (Console.In.ReadLine() is not null)
        {
            var results = await store.Journal.Write([Rows.Write(Id, Rows.Row(await store.Journal.Highest(Id) + 1))]);
            Say($"write {results[0].Outcome}: {results[0].Error}");
        }
        return 0;
    }

    static void Say(FormattableString line) => Console.Out.WriteLine(line.ToString(CultureInfo.InvariantCulture));

    sealed class Writer : EventSourcedActor, Akka.Actor.IWithTimers
    {
        static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(5);

        public Writer(Lease lease)
        {
            Recover<int>(_ => { });
            Recover<RecoveryCompleted>(_ => Timers.StartPeriodicTimer("turn", "turn", Turn));
            Command<string>(_ => Persist(1, _ => Say($"stored {LastSequenceNr} under {lease.Epoch}")));
        }

        public Akka.Actor.ITimerScheduler Timers { get; set; } = null!;

        public override string PersistenceId => Id;

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
            => Say($"failed: {cause.Message}");
    }
}
