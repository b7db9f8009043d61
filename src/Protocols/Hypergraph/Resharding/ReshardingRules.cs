using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Resharding;

/// <summary>The data migration rules of resharding. A new shard starts from its <i>base</i>: the atoms of the old
/// shards at their last entries. The base is identical on all members, so it is a snapshot, and counts as the only
/// batch of a reserved author. Ops after those entries differ between members, so each member <i>carries</i> the ones
/// it has: it writes them to the new shard in its own batches.</summary>
static class ReshardingRules
{
    /// <summary>The size at which a batch of carried ops is closed.</summary>
    const int BytesMax = 512 << 10;
    const int OpsMax = 4096;

    /// <summary>The version vector of a shard that has only its base.</summary>
    public static VersionVector Base { get; } = VersionVector.Of([(Bytes32.Zero, 1)]);

    /// <summary>Whether these versions include a base.</summary>
    public static bool HasBase(VersionVector versions) => versions[Bytes32.Zero] > 0;

    /// <summary>Whether a replica has compacted beyond its base. It may then have purged tombstones, and carried ops
    /// could resurrect removed atoms.</summary>
    public static bool IsOutlived(VersionVector past) => HasBase(past) && !past.Equals(Base);

    /// <summary>Builds one page of a new shard's base.</summary>
    public static ShardSnapshot Page(ShardName heir, ulong hlc, Instant begun, IEnumerable<Op> ops)
        => new([new LogEnd(Bytes32.Zero, 1, heir.Address)], hlc, begun, OpSequence.Of(ops));

    /// <summary>Splits ops, in order, into parts that each fit a batch.</summary>
    public static IEnumerable<List<Op>> Parts(IEnumerable<Op> ops, ISchemaRules rules, int blobsMax)
    {
        var (part, bytes, blobs) = (new List<Op>(), 0L, 0);
        foreach (var op in ops)
        {
            part.Add(op);
            bytes += op.Body.Size;
            blobs += BlobOf(op, rules) is null ? 0 : 1;
            if (bytes < BytesMax && part.Count < OpsMax && blobs < blobsMax)
                continue;
            yield return part;
            (part, bytes, blobs) = ([], 0, 0);
        }
        if (part.Count > 0)
            yield return part;
    }

    internal static BlobRef? BlobOf(Op op, ISchemaRules rules)
        => op.Body is AddAtom add ? rules.BlobOf(add.Content) : null;
}
