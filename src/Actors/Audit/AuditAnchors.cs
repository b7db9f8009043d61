using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Rollback;

namespace QuilActors.Actors.Audit;

/// <summary>Reads and moves the anchors of audit logs. A failure is an <see cref="IOException"/>.</summary>
sealed class AuditAnchors(ActorSystem system, ServicesSettings node)
{
    static readonly TimeSpan FrameWaitMax = TimeSpan.FromSeconds(20), FramePoll = TimeSpan.FromMilliseconds(500);

    readonly ShardClient _shards = new(node.Shards, node.Ports.Genesis.Placement);
    readonly long _bytesMax = node.Ports.Audit!.BytesMax;

    /// <summary>A quorum read.</summary>
    public async Task<AuditAnchor> ReadAsync(AuditLogId log)
    {
        if (await _shards.AskAsync(new SyncShards()) is { Failure: { } failed })
            throw new IOException(failed.Message);
        while (true)
        {
            var shard = ShardOf(log);
            var atoms = await _shards.AskAsync(new GetAtomMap(shard));
            if (shard == ShardOf(log))
                return atoms.IsOk ? AuditAnchor.Find(atoms.Value, log) : throw new IOException(atoms.Failure.Message);
        }
    }

    /// <summary>Moves the anchor of this node's log to its end, and applies retention. Each end moves only over
    /// batches that were just verified, or leaves a finding in the anchor.</summary>
    public async Task<AuditAnchor> AdvanceAsync(AuditLogId log, AuditStore store, AuditPosition end)
    {
        var stored = await ReadAsync(log);
        var verdict = RollbackStatus.Of(system).Verdict;
        if (verdict.Check != StateCheck.Confirmed)
            throw new IOException("the node does not know yet whether its disk was restored");
        if (stored.End == end && !IsFull(stored) && (stored.Episode == verdict.Episode || end == default))
            return stored;
        var chain = new AuditChain(store.Cipher, stored.End);
        await foreach (var row in store.RowsAsync(stored.End.Batch + 1, end.Batch))
            chain.Add(row);
        chain.Finish(end);
        var anchor = chain.Findings is not [var finding, ..] ? stored
            : stored.Discontinued(finding, verdict.Episode, Clock.Now(system)) with
            { Start = await store.FindStartAsync() ?? end };
        anchor = await ExpireAsync(anchor with { End = end, Episode = verdict.Episode }, store);
        if (await _shards.WriteAsync(anchor.Writing(log)) is { } failed)
            throw new IOException(failed.Message);
        foreach (var found in anchor.Breaks.Except(stored.Breaks))
            system.Log.Warning("audit log '{0}': {1}; see `quil audit verify`", log.Kind, found.Message);
        return anchor;
    }

    /// <summary>Waits for a shard entry that covers all that this node has of the log's author, and so the anchor that
    /// was read before.</summary>
    /// <returns>The frame that includes the entry; null if there is none in time.</returns>
    public async Task<long?> FindFrameAsync(AuditLogId log)
    {
        var shards = await node.Shards.Ask<ShardList>(new GetShards(), Deadlines.Shards);
        if (shards.Items.FirstOrDefault(one => one.ShardId == ShardOf(log)) is not { Versions.Count: > 0 } shard)
            return null;
        var needed = shard.Versions.FirstOrDefault(one => one.Author == log.Node)?.Sequence ?? 0;
        for (var waited = TimeSpan.Zero; waited < FrameWaitMax; waited += FramePoll)
        {
            var entries = await node.Consensus.Ask<ShardEntryList>(GetShardEntries.Instance, Deadlines.Shards);
            if (entries.Items.FirstOrDefault(one => one.Committed.Entry.ShardId == shard.ShardAddress)?.Committed
                is { } entry && EntryProposer.VersionsOf(entry.Cut)[log.Node] >= needed)
                return (long)entry.Frame;
            await system.Delay(FramePoll);
        }
        return null;
    }

    bool IsFull(AuditAnchor anchor) => anchor.End.Bytes - anchor.Start.Bytes > _bytesMax;

    uint ShardOf(AuditLogId log) => _shards.ShardOf(AuditAnchor.AddressOf(log));

    /// <summary>Frees an eighth of a full log, so that its start seldom moves.</summary>
    async Task<AuditAnchor> ExpireAsync(AuditAnchor anchor, AuditStore store)
    {
        if (!IsFull(anchor))
            return anchor;
        var chain = new AuditChain(store.Cipher, anchor.Start);
        await foreach (var row in store.RowsAsync(anchor.Start.Batch + 1, anchor.End.Batch - 1))
        {
            chain.Add(row);
            if (anchor.End.Bytes - chain.Position.Bytes <= _bytesMax - _bytesMax / 8)
                break;
        }
        return chain.Findings.Aggregate(anchor with { Start = chain.Position }, static (all, one) => all.With(one));
    }
}
