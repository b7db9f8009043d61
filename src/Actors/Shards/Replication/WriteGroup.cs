using Akka.Actor;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Group commit: combines this node's writes into one batch, with one signature and one commit per replica.
/// Writes accumulate while the previous batch is replicated, for at most <see cref="WaitMax"/>.</summary>
sealed class WriteGroup(ShardSettings settings, ShardReplica replica)
{
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(20);

    /// <summary>The size limit of a group. A single write may exceed it.</summary>
    const int BytesMax = 512 << 10;
    const int OpsMax = 4096;

    readonly ShardPlacement _placement = settings.Placement();
    readonly Queue<(WriteOps Write, IActorRef Sender, Instant Since)> _writes = new();

    public int Count => _writes.Count;

    /// <summary>When the queued writes are committed without further waiting.</summary>
    public Instant? Deadline => _writes.TryPeek(out var first) ? first.Since + WaitMax : null;

    /// <summary>Validates and queues a write. It is refused here if any replica would refuse it.</summary>
    public void Add(WriteOps write, IActorRef sender, Instant now)
    {
        foreach (var op in write.Ops)
        {
            var refusal = StaticChecks.Check(op, _placement, replica.Shard.Number, settings.Rules);
            if (refusal == OpRefusal.TooLarge)
            {
                sender.Tell(new ShardFailed(ShardFault.TooLarge, "a record's body exceeds the size limit"));
                return;
            }
            Invariant.Require(refusal == OpRefusal.None, $"own ops pass the checks of all replicas, not {refusal}");
        }
        replica.Clock.Observe(write.After);
        _writes.Enqueue((write, sender, now));
    }

    /// <summary>Fails all queued writes.</summary>
    public void Refuse(ShardFailed why)
    {
        while (_writes.TryDequeue(out var next))
            next.Sender.Tell(why);
    }

    /// <summary>Refuses the writes that have expired and would overwrite something.</summary>
    public void RefuseExpired(TimeSpan monotonic)
    {
        for (var left = _writes.Count; left > 0; left--)
        {
            var next = _writes.Dequeue();
            if (next.Write.Expires <= monotonic
                && next.Write.Ops.Any(op => FencedOps.Overwrites(op, replica.State.Find(op.Key))))
                next.Sender.Tell(new WriteExpired());
            else
                _writes.Enqueue(next);
        }
    }

    /// <summary>The next batch, of the first writes; null when there are none or they are refused.</summary>
    public (Batch Batch, IReadOnlyList<IActorRef> Senders)? TryTake(Instant now)
    {
        var (writes, senders) = Take(now);
        if (writes.Count == 0)
            return null;
        var batch = replica.Author(writes.SelectMany(write => write.Ops), writes.SelectMany(write => write.Blobs),
            settings.Signer, now);
        if (batch.Length <= ReplicationLimits.BatchBytesMax)
            return (batch, senders);
        Invariant.Require(writes.Count == 1, "grouped writes fit into one batch");
        senders[0].Tell(new ShardFailed(ShardFault.TooLarge,
            $"the batch has {batch.Length} bytes; the limit is {ReplicationLimits.BatchBytesMax}"));
        return null;
    }

    (List<WriteOps> Writes, List<IActorRef> Senders) Take(Instant now)
    {
        var (writes, senders) = (new List<WriteOps>(), new List<IActorRef>());
        var (bytes, ops, blobs) = (0L, 0, 0);
        while (_writes.TryPeek(out var next))
        {
            bytes += next.Write.Ops.Sum(op => op.Size);
            ops += next.Write.Ops.Count;
            blobs += next.Write.Blobs.Count;
            if (writes.Count > 0 && (bytes > BytesMax || ops > OpsMax || blobs > BatchPage.BlobsMax))
                break;
            _writes.Dequeue();
            if (replica.Clock.Peek(now) + (ulong)ops is var last && last > next.Write.Limit)
            {
                next.Sender.Tell(new RangePassed(last));
                continue;
            }
            writes.Add(next.Write);
            senders.Add(next.Sender);
        }
        return (writes, senders);
    }
}
