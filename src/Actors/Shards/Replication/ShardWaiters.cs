using Akka.Actor;
using QuilActors.Protocols.Hypergraph.Replication;

namespace QuilActors.Actors.Shards;

/// <summary>A shard's pending callers by ticket: writers wait for a majority, readers for catch-up.</summary>
sealed class ShardWaiters(uint shard)
{
    readonly SortedDictionary<long, (IActorRef Sender, ulong Sequence)> _writers = [];
    readonly SortedDictionary<long, Action<bool>> _readers = [];
    long _tickets;

    public int Writers => _writers.Count;

    public int Readers => _readers.Count;

    /// <summary>Registers the writer of a batch and returns its ticket.</summary>
    public long Add(IActorRef writer, ulong sequence)
    {
        _writers.Add(++_tickets, (writer, sequence));
        return _tickets;
    }

    /// <summary>Registers a reader and returns its ticket. The callback receives whether the shard caught up.</summary>
    public long Add(Action<bool> reader)
    {
        _readers.Add(++_tickets, reader);
        return _tickets;
    }

    public void Answer(MajorityOutcome outcome)
    {
        _writers.Remove(outcome.Ticket, out var writer);
        writer.Sender.Tell(outcome.Reached
            ? new Written(shard, writer.Sequence)
            : new ShardFailed(ShardFault.NoQuorum, "no majority of the replicas journalled the write in time"));
    }

    public void Answer(CatchUpOutcome outcome)
    {
        _readers.Remove(outcome.Ticket, out var then);
        then!(outcome.CaughtUp);
    }
}
