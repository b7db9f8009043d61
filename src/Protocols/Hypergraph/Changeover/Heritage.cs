using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Changeover;

/// <summary>What a new shard gets of the old ones. Its <i>base</i> is their atoms at their last entries: the same at
/// all members, so it is a past, and counts as one batch of a log that nobody writes. What came behind those entries
/// differs from member to member; each <i>carries</i> what it has of that in batches of its own.</summary>
public static class Heritage
{
    /// <summary>Of one batch that carries ops.</summary>
    const int BytesMax = 512 << 10;
    const int OpsMax = 4096;

    /// <summary>The cut of a base alone.</summary>
    public static VersionVector Base { get; } = VersionVector.Of([(Bytes32.Zero, 1)]);

    /// <summary>Whether a base is among these.</summary>
    public static bool HasBase(VersionVector versions) => versions[Bytes32.Zero] > 0;

    /// <summary>Whether a replica with this past may have forgotten what removed the atoms of ops that are carried.
    /// </summary>
    public static bool IsOutlived(VersionVector past) => HasBase(past) && !past.Equals(Base);

    /// <summary>Some ops of a shard's base.</summary>
    public static ShardPast Page(ShardName heir, ulong hlc, Instant begun, IEnumerable<Op> ops)
        => new([new LogEnd(Bytes32.Zero, 1, heir.Address)], hlc, begun, OpSequence.Of(ops));

    /// <summary>Ops in their order, in parts that fit into a batch.</summary>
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
