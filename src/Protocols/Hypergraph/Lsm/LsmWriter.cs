using QuilActors.Protocols.Hypergraph.Lsm;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>LSM flush and size-tiered compaction: writes a map's memtables to one new file, merged with the newest
/// files that are not much larger. This keeps the files few, rewrites an atom at most once per doubling of the shard,
/// and writes only sequentially. It may run on any thread while the map's owner continues.</summary>
sealed class LsmWriter
{
    /// <summary>The most atoms in a key range. A range takes about 300 bytes of memory, and hashing it reads 64 bytes
    /// per atom.</summary>
    const int AtomsMax = 512;

    readonly AtomDictionary _words;
    readonly ISchemaRules _rules;
    readonly IAtomOutput _output;

    /// <summary>Runs in files with this number or a higher one are compacted into the new file.</summary>
    readonly long _first;

    LsmWriter(AtomMap atoms, ISchemaRules rules, IAtomOutput output)
        => (_words, _rules, _output, _first) = (atoms.Words, rules, output, FirstFileToCompact(atoms));

    /// <returns>An equal map whose atoms are all in files.</returns>
    public static AtomMap Write(AtomMap atoms, ISchemaRules rules, IAtomOutput output)
    {
        var top = new LsmWriter(atoms, rules, output).Write(atoms.Top, 0);
        output.Complete();
        return new AtomMap(top, atoms.Words);
    }

    static long FirstFileToCompact(AtomMap atoms)
    {
        var (used, loose, rows) = (new Dictionary<IAtomFile, long>(), 0L, 0L);
        foreach (var end in atoms.Top.Parts(-1))
        {
            foreach (var layer in (end as AtomRange)?.Runs ?? [])
            {
                used[layer.File] = used.GetValueOrDefault(layer.File) + layer.Bytes;
                rows += layer.Rows;
            }
            loose += BytesOf((end as AtomRange)?.Memtable ?? end);
        }
        // A third of the stored rows are obsolete: do a full compaction.
        if (rows > 1.5 * atoms.Count)
            return long.MinValue;
        var (first, isNext) = (long.MaxValue, true);
        foreach (var (file, bytes) in used.OrderByDescending(static file => file.Key.Number))
        {
            isNext &= bytes <= 2 * loose;
            loose += bytes;
            if (isNext || bytes < file.Length / 2)
                first = file.Number;
        }
        return first;
    }

    static long BytesOf(AtomNode loose)
        => loose is AtomBranch branch ? BytesOf(branch.Low) + BytesOf(branch.High) : ((AtomBucket)loose).Bytes;

    AtomNode Write(AtomNode node, int bit)
    {
        if (node.Count == 0)
            return AtomBucket.Empty;
        if (node is AtomBranch branch && node.Count > AtomsMax / 2)
        {
            var (low, high) = (Write(branch.Low, bit + 1), Write(branch.High, bit + 1));
            return ReferenceEquals(low, branch.Low) && ReferenceEquals(high, branch.High)
                ? branch
                : new AtomBranch(low, high, bit) { KnownRoot = branch.KnownRoot };
        }
        if (node is not AtomRange shelf)
            return WriteRanges(RowsOf(node), bit, node.KnownRoot);
        var kept = shelf.Count > AtomsMax ? 0 : shelf.Runs.Count(layer => layer.File.Number < _first);
        var rows = RowsOf(shelf.Memtable);
        if (rows.Length == 0 && kept == shelf.Runs.Length)
            return shelf;
        for (var i = shelf.Runs.Length - 1; i >= kept; i--)
            rows = AtomRange.Merge(shelf.Runs[i].ReadRows(), rows, static row => row.Leaf.Place);
        return kept == 0
            ? WriteRanges(
                Array.FindAll(rows, static row => row.Tag.Traits != AtomTraits.IsTombstone), bit, shelf.KnownRoot)
            : new AtomRange([.. shelf.Runs.AsSpan(0, kept), SortedRun.Write(rows, _output)], AtomBucket.Empty,
                shelf.Counts)
            { KnownRoot = shelf.KnownRoot };
    }

    SortedRunRow[] RowsOf(AtomNode node) => ReferenceEquals(node, AtomBucket.Empty) ? []
        : [.. node.Atoms(_words).Select(atom => SortedRunRow.Of(atom, _words, _rules))
            .OrderBy(static row => row.Leaf.Place)];

    AtomNode WriteRanges(ReadOnlySpan<SortedRunRow> rows, int bit, Bytes32? root)
    {
        if (rows.IsEmpty)
            return AtomBucket.Empty;
        if (rows.Length > AtomsMax)
        {
            var middle = 0;
            while (middle < rows.Length && !rows[middle].Leaf.Place.Bit(bit))
                middle++;
            return new AtomBranch(
                WriteRanges(rows[..middle], bit + 1, null), WriteRanges(rows[middle..], bit + 1, null), bit);
        }
        var counts = default(AtomCounts);
        foreach (var row in rows)
            counts += AtomCounts.Of(row.Tag.Traits);
        return new AtomRange([SortedRun.Write(rows, _output)], AtomBucket.Empty, counts) { KnownRoot = root };
    }
}
