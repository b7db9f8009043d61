using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Systems;
using QuilActors.Bench.Journal;
using QuilActors.Protocols.Consensus;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Plugins;

namespace QuilActors.Bench.Consensus;

/// <summary>Gives a node a past: the journals that it would have had it seen all frames.</summary>
sealed class PastJournal : EventSourcedActor
{
    /// <summary>Events written at once.</summary>
    const int Batch = 256;

    readonly string _id;

    PastJournal(string id, IReadOnlyList<object> events, Countdown done)
    {
        _id = id;
        Command<string>(_ =>
        {
            foreach (var batch in events.Chunk(Batch))
                PersistAllAsync(batch, static _ => { });
            DeferAsync(events.Count, count => done.Signal(count));
        });
    }

    public override string PersistenceId => _id;

    /// <param name="file">Of a node that does not run.</param>
    public static void Write(string file, Genesis genesis, PastFrames past)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        var store = SqliteStore.Open(file);
        var system = NodeSystem.Create("past", new EventStoresSetup(store.Database));
        try
        {
            ChainCodecs.Register(system);
            var pulses = Enumerable.Range(0, (int)past.Pulses.Next).Select(number => past.Pulses[(ulong)number]);
            (string Of, IEnumerable<object> Events)[] journals =
            [
                ("master", pulses.Select(pulse => new MasterAppended(pulse))),
                ("chain", past.Frames.Select(node => new FrameAppended(node.Frame, node.Pulses, IsHead: true))),
                ("ledger", past.Frames.Select(node => FramePaid.Of(node, genesis.Profile))),
                ("scores", past.Frames.Select(ScoresClosed.Of)),
            ];
            foreach (var (of, events) in journals)
            {
                using var done = new Countdown(1);
                system.ActorOf(NodeProps.Of(() => new PastJournal($"{of}/{genesis.ShortFilter}", [.. events], done)))
                    .Tell("write", ActorRefs.NoSender);
                done.Wait();
            }
        }
        finally
        {
            Blocking.Wait(system.Terminate());
            Blocking.Wait(store.DisposeAsync().AsTask());
        }
    }
}
