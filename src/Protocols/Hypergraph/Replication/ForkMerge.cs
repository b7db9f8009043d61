using QuilActors.Protocols.Hypergraph.Resharding;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>Repairs a forked log. The replica on the losing branch (see <see cref="LogTips.Beats"/>) adopts a peer's
/// snapshot, and writes the ops that only it has to its own log again. They keep their authors and timestamps, so every
/// replica ends with the CRDT merge of both branches.</summary>
/// <param name="Snapshot">Replaces the replica's own, with the peer's atoms.</param>
/// <param name="Salvage">Follow it in the same journal write.</param>
sealed record ForkMerge(ShardSnapshot Snapshot, IReadOnlyList<Batch> Salvage)
{
    /// <param name="theirs">Where the peer's logs end.</param>
    /// <param name="atoms">The peer's atoms at that point.</param>
    /// <param name="compacted">How far the peer has compacted its logs.</param>
    /// <returns>Null if the peer is not ahead, or must itself catch up first.</returns>
    public static ForkMerge? Plan(ShardReplica replica, ShardSnapshot theirs, AtomMap atoms, VersionVector compacted,
        IOpSigner signer, ISchemaRules rules, int blobsMax)
    {
        var (own, peer) = (new LogTips([.. replica.Ends]), new LogTips(theirs.Ends));
        List<LogEnd> adopted = [.. peer.Ends.Where(end => LogTips.Beats(end, own.Of(end.Author)))];
        // Beyond this replica's versions the peer may have dropped tombstones. An atom that the peer lacks may then be
        // deleted rather than unknown, so only the batches that are given up are searched, not the whole state.
        var isComparable = replica.Versions.Covers(compacted);
        if (adopted.Count == 0 || !peer.Versions.Covers(isComparable ? replica.Compacted : replica.Past))
            return null;
        var candidates = isComparable
            ? OpsOf(replica.State.Atoms)
            : adopted.SelectMany(end => replica.RetainedOps(end.Author));
        var ops = Missing(candidates, replica.State.Atoms, atoms, rules);
        // If the peer may be on the losing branch of another log, ops arrive with its atoms that reach nobody else.
        if (peer.Ends.Except(adopted).Any(end => replica.Contradicts(end) || end.Sequence < replica.Past[end.Author]))
            ops = ops.Concat(Missing(OpsOf(atoms), atoms, replica.State.Atoms, rules));
        var tip = adopted.FirstOrDefault(end => end.Author == signer.PublicKey, own.Of(signer.PublicKey));
        var salvage = new List<Batch>();
        foreach (var part in ReshardingRules.Parts(ops, rules, blobsMax))
        {
            salvage.Add(Batch.Salvage(replica.Shard, tip, part,
                part.Select(op => ReshardingRules.BlobOf(op, rules)).OfType<BlobRef>(), signer));
            tip = tip with { Sequence = salvage[^1].Sequence, Hash = salvage[^1].Hash };
        }
        // The logs that stay keep their batches, which other replicas may still need.
        LogEnd[] ends = [.. adopted.UnionBy(replica.Starts.Where(static start => start.Sequence > 0),
            static end => end.Author).OrderBy(static end => end.Author)];
        return new ForkMerge(theirs with { Ends = ends }, salvage);
    }

    // Records last, so that an atom is never visible without its removal or its values.
    static IEnumerable<Op> OpsOf(AtomMap atoms) => atoms.All().SelectMany(static atom => atom.Ops.Reverse());

    // The blob of a removed atom may be deleted already, so the record that names it is left out.
    static IEnumerable<Op> Missing(IEnumerable<Op> ops, AtomMap source, AtomMap target, ISchemaRules rules)
        => ops.Where(op => (target.Find(op.Key) is not { } known || known.With(op) != known)
            && (ReshardingRules.BlobOf(op, rules) is null || source.Find(op.Key) is { IsAlive: true }));
}
