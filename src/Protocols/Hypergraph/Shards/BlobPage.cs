namespace QuilActors.Protocols.Hypergraph;

/// <summary>Some of the blobs that a shard's live atoms name, ordered by the atoms' positions in the trie. Positions do
/// not change, so a walk can resume in a later version of the shard.</summary>
/// <param name="Next">Where the next page begins; null after the last.</param>
sealed record BlobPage(IReadOnlyList<(ulong Position, BlobRef Blob)> Blobs, ulong? Next)
{
    const int AtomsWanted = 512;

    public static BlobPage Of(AtomMap atoms, ISchemaRules rules, ulong from)
    {
        var (node, depth) = (atoms.Top, 0);
        while (node is AtomBranch branch && node.Counts[AtomFilter.NoStatements] > AtomsWanted)
            (node, depth) = (from << branch.Bit >> 63 != 0 ? branch.High : branch.Low, branch.Bit + 1);
        var last = from | (ulong.MaxValue >> depth);
        var blobs = new ShardCut(VersionVector.Empty, new AtomMap(node, atoms.Words), rules).Blobs()
            .Select(static one => (Position: AtomMap.PlaceOf(new AtomKey(AtomKind.Vertex, one.Id)).Prefix, one.Blob));
        return new BlobPage([.. blobs.Where(one => one.Position >= from).OrderBy(static one => one.Position)],
            last == ulong.MaxValue ? null : last + 1);
    }
}
