using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Stripes;

/// <summary>Groups blocks into stripes by first-fit decreasing packing, so that a full block is one piece.</summary>
sealed class StripePacker(ErasureCode code, StorageTuning tuning)
{
    /// <summary>Short stripes are joined once their size tier has this many, as in size-tiered compaction. A block is
    /// therefore rewritten only a few times, however slowly data arrives.</summary>
    public const int TierFactor = 4;

    public const int TierMax = 4;

    const int BatchPiecesMax = 256, BatchBlocksMax = 4 * Stripe.BlocksMax;

    long StripeBytes => (long)code.K * tuning.PieceBytes;

    /// <summary>The bytes of blocks in one batch: a whole number of stripes.</summary>
    long BatchBytes => StripeBytes
        * Math.Max(1, Math.Min(tuning.BatchBytes / tuning.PieceBytes, BatchPiecesMax) / code.N);

    /// <summary>0 for a stripe that is at least a quarter full, 1 for a sixteenth, and so on.</summary>
    public int TierOf(long bytes, int blocks)
    {
        var tier = 0;
        while (tier < TierMax && (bytes *= TierFactor) < StripeBytes && (blocks *= TierFactor) < Stripe.BlocksMax)
            tier++;
        return tier;
    }

    /// <summary>The first blocks of a sequence that make up one batch.</summary>
    public List<BlobRef> TakeBatch(IEnumerable<BlobRef> blocks)
    {
        var (batch, bytes) = (new List<BlobRef>(), 0L);
        foreach (var block in blocks)
        {
            batch.Add(block);
            if ((bytes += block.Size) >= BatchBytes || batch.Count >= BatchBlocksMax)
                break;
        }
        return batch;
    }

    /// <param name="withRemainder">Include the last stripe even if it is not full.</param>
    public List<List<BlobRef>> Pack(IEnumerable<BlobRef> blocks, bool withRemainder)
    {
        var (stripes, sizes) = (new List<List<BlobRef>>(), new List<long>());
        foreach (var block in blocks.OrderByDescending(static block => block.Size))
        {
            var index = 0;
            while (index < stripes.Count && !Fits(index, block.Size))
                index++;
            if (index == stripes.Count)
            {
                stripes.Add([]);
                sizes.Add(0);
            }
            stripes[index].Add(block);
            sizes[index] += block.Size;
        }
        if (stripes is [.., var last] && Fits(stripes.Count - 1, 1) && !withRemainder)
            stripes.Remove(last);
        return stripes;

        bool Fits(int index, long size)
            => stripes[index].Count < Stripe.BlocksMax && sizes[index] + size <= StripeBytes;
    }
}
