using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Graphs;

/// <summary>When the changes of a request may be stored in batches instead of one transaction.</summary>
enum Atomicity
{
    /// <summary>If the network has no transactions, or they only delete and exceed the size of one.</summary>
    Default,

    /// <summary>Never.</summary>
    Required,

    /// <summary>Unless they are few.</summary>
    Bulk,
}

/// <summary>Turns changes into a write set, or writes them to the shards in batches.</summary>
sealed class GraphWriter(IShardAtoms shards)
{
    /// <summary>The size of one write batch (a round) by <see cref="OpBody.Size"/>, about 1,500 statements. This bounds
    /// how long an update can delay uploads.</summary>
    const int RoundBytesMax = 1 << 20;

    const int BulkTransactionBytesMax = 64 << 10;

    /// <summary>Keeps this node's queries from seeing half of a write batch.</summary>
    readonly FifoSemaphore _writing = new();

    /// <returns>Null if the changes are to be stored in batches.</returns>
    public static WriteSet? WriteSetOf(Changes changes, GraphView view, Atomicity atomicity)
    {
        var writes = changes.Inserted.Select(view.Insert).Concat(changes.Deleted.Select(view.Delete))
            .Where(static ops => ops.Length > 0).Select(StatementWrite.Of);
        if (atomicity == Atomicity.Bulk)
            return WriteSet.Of(writes, BulkTransactionBytesMax);
        var set = WriteSet.Of(writes);
        return set is not null || (atomicity == Atomicity.Default && !changes.Inserted.Any()) ? set
            : throw GraphException.Over("transaction", $"{WriteSet.BytesMax} bytes",
                "change less at once, or drop the graph first and use `quil hg load`", GraphFault.TooLarge);
    }

    /// <summary>The local state after a quorum read.</summary>
    public async Task<GraphView> SyncedViewAsync()
    {
        await shards.SyncAsync();
        using (await _writing.EnterAsync(CancellationToken.None))
            return await shards.ViewAsync();
    }

    // Shards commit independently. Inserts are stored before any delete is sent, so an interrupted update leaves two
    // values rather than none. A client disconnect does not cancel it.
    public async Task<Stored> WriteBatchesAsync(Changes changes, GraphView view)
    {
        var (inserts, deletes) = (new List<OpBody>(), new List<OpBody>());
        var (bytes, writing) = (0L, Task.CompletedTask);
        try
        {
            var stored = new Stored(await GatherAsync(changes.Inserted.Select(view.Insert), inserts),
                await GatherAsync(changes.Deleted.Select(view.Delete), deletes));
            await BeginRoundAsync();
            await writing;
            return stored;
        }
        catch (Exception fault) when (fault is GraphException || GraphIndex.IsDamage(fault))
        {
            // Do not rethrow as index damage, which would run the update again.
            throw new GraphException((fault as GraphException)?.Fault ?? GraphFault.Unavailable,
                $"the update was interrupted: {fault.Message}",
                "all or part of it may be stored; check, or send it again when `quil status` shows the other nodes");
        }
        finally
        {
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task<long> GatherAsync(IEnumerable<OpBody[]> statements, List<OpBody> round)
        {
            var count = 0L;
            foreach (var ops in statements.Where(static ops => ops.Length > 0))
            {
                count++;
                round.AddRange(ops);
                if ((bytes += ops.Sum(static op => op.Size)) >= RoundBytesMax)
                    await BeginRoundAsync();
            }
            return count;
        }

        // The next round is gathered while this one is written.
        async Task BeginRoundAsync()
        {
            await writing;
            writing = WriteRoundAsync([.. inserts], [.. deletes]);
            inserts.Clear();
            deletes.Clear();
            bytes = 0;
        }
    }

    async Task WriteRoundAsync(OpBody[] inserts, OpBody[] deletes)
    {
        using var unseen = await _writing.EnterAsync(CancellationToken.None);
        await shards.WriteAsync(inserts);
        await shards.WriteAsync(deletes);
    }
}
