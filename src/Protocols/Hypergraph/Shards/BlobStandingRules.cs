namespace QuilActors.Protocols.Hypergraph;

/// <summary>Combines what several atoms or shards say about one blob.</summary>
static class BlobStandingRules
{
    /// <summary>Whether a replica that lacks the blob is complete, because holders have it.</summary>
    public static bool IsStriped(this BlobStanding standing)
        => standing is BlobStanding.Striped or BlobStanding.Releasing;

    /// <summary>The standing that keeps more.</summary>
    public static BlobStanding Merge(BlobStanding one, BlobStanding other)
        => one == BlobStanding.Held || (other != BlobStanding.Held && one > other) ? one : other;

    /// <summary>During resharding, the new shards may keep a local copy. They are incomplete, so they cannot deny that
    /// the blob is striped.</summary>
    public static BlobStanding MergeGenerations(BlobStanding serving, BlobStanding next)
        => serving.IsStriped() && next == BlobStanding.Held ? BlobStanding.Releasing : Merge(serving, next);
}
