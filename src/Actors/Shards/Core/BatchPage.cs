using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Actors.Shards;

/// <summary>Validates and selects from a page of one author's batches, received from another replica.</summary>
static class BatchPage
{
    /// <summary>Decodes the batches and runs the stateless checks, stopping at the first failure.</summary>
    public static bool TryRead(
        IReadOnlyList<ReadOnlyMemory<byte>> page, ShardName shard, ShardPlacement placement, ISchemaRules rules,
        out List<Batch> batches, out string refusal)
    {
        batches = [];
        refusal = "";
        foreach (var bytes in page)
        {
            if (!Batch.TryRead(bytes.Span, out var batch, out var why)
                || (why = StaticChecks.Check(batch!, placement, rules)) != OpRefusal.None)
            {
                refusal = why.ToString();
                return false;
            }
            if (batch!.Shard != shard || (batches.Count > 0 && batches[0].Author != batch.Author))
            {
                refusal = nameof(OpRefusal.WrongShard);
                return false;
            }
            batches.Add(batch);
        }
        return true;
    }

    /// <summary>Blobs that are handed over in one go.</summary>
    public const int BlobsMax = 64;

    /// <summary>Blobs that are fetched in one go, if they are small.</summary>
    public const int FetchedBlobsMax = 1024;

    const long FetchedBytesMax = 64 << 20;

    /// <summary>The first batches, at least one, whose blobs are few enough to be fetched in one go.</summary>
    public static List<Batch> Head(List<Batch> batches)
    {
        var (blobs, bytes) = (0, 0L);
        return [.. batches.TakeWhile((batch, i) =>
        {
            (blobs, bytes) = (blobs + batch.Blobs.Count, bytes + batch.Blobs.Sum(static blob => (long)blob.Size));
            return i == 0 || (blobs <= FetchedBlobsMax && bytes <= FetchedBytesMax);
        })];
    }

    /// <summary>Those that can be journalled now: the author's next one and its successors.</summary>
    /// <param name="replica">Where they are to go.</param>
    /// <param name="batches">Of one author, in order.</param>
    /// <param name="standing">Known if none was rejected; otherwise Gap, Fork or NotAuthorised.</param>
    public static List<Batch> SelectNext(
        ShardReplica replica, IReadOnlyList<Batch> batches, out BatchStanding standing)
    {
        var next = new List<Batch>();
        standing = BatchStanding.Known;
        foreach (var batch in batches)
        {
            var stands = next.Count == 0 ? replica.Judge(batch)
                : batch.Sequence != next[^1].Sequence + 1 ? BatchStanding.Gap
                : batch.Previous != next[^1].Hash ? BatchStanding.Fork
                : BatchStanding.Next;
            if (stands == BatchStanding.Known)
                continue;
            if (stands != BatchStanding.Next)
            {
                standing = stands;
                break;
            }
            next.Add(batch);
        }
        return next;
    }
}
