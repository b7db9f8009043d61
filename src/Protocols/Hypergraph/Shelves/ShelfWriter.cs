using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Shelves;

/// <summary>Puts all that a map has in memory into one new file, and with it the newest files, as far as they are not
/// much larger. So there are a few files, an atom is written once for each doubling of the shard at most, and always
/// from the beginning of a file to its end. Any thread may do it while the map's owner goes on.</summary>
public sealed class ShelfWriter
{
    /// <summary>Atoms of a shelf. It takes some 300 bytes of memory, and a hash of it reads 64 bytes of each.</summary>
    const int AtomsMax = 512;

    readonly AtomWords _words;
    readonly ISchemaRules _rules;
    readonly IAtomOutput _output;

    /// <summary>Layers in files from this number on are written again.</summary>
    readonly long _first;

    ShelfWriter(AtomMap atoms, ISchemaRules rules, IAtomOutput output)
        => (_words, _rules, _output, _first) = (atoms.Words, rules, output, FirstToMerge(atoms));

    /// <returns>The same atoms, none of them in memory.</returns>
    public static AtomMap Write(AtomMap atoms, ISchemaRules rules, IAtomOutput output)
    {
        var top = new ShelfWriter(atoms, rules, output).Write(atoms.Top, 0);
        output.Complete();
        return new AtomMap(top, atoms.Words);
    }

    static long FirstToMerge(AtomMap atoms)
    {
        var (used, loose, rows) = (new Dictionary<IAtomFile, long>(), 0L, 0L);
        foreach (var end in atoms.Top.Parts(-1))
        {
            foreach (var layer in (end as AtomShelf)?.Layers ?? [])
            {
                used[layer.File] = used.GetValueOrDefault(layer.File) + layer.Bytes;
                rows += layer.Rows;
            }
            loose += BytesOf((end as AtomShelf)?.Recent ?? end);
        }
        // A third of what is in the files is out of date.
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
        if (node is not AtomShelf shelf)
            return Shelve(RowsOf(node), bit, node.KnownRoot);
        var kept = shelf.Count > AtomsMax ? 0 : shelf.Layers.Count(layer => layer.File.Number < _first);
        var rows = RowsOf(shelf.Recent);
        if (rows.Length == 0 && kept == shelf.Layers.Length)
            return shelf;
        for (var i = shelf.Layers.Length - 1; i >= kept; i--)
            rows = AtomShelf.Merge(shelf.Layers[i].ReadRows(), rows, static row => row.Leaf.Place);
        return kept == 0
            ? Shelve(Array.FindAll(rows, static row => row.Tag.Traits != AtomTraits.IsForgotten), bit, shelf.KnownRoot)
            : new AtomShelf([.. shelf.Layers.AsSpan(0, kept), ShelfLayer.Write(rows, _output)], AtomBucket.Empty,
                shelf.Counts)
            { KnownRoot = shelf.KnownRoot };
    }

    ShelfRow[] RowsOf(AtomNode node) => ReferenceEquals(node, AtomBucket.Empty) ? []
        : [.. node.Atoms(_words).Select(atom => ShelfRow.Of(atom, _words, _rules))
            .OrderBy(static row => row.Leaf.Place)];

    AtomNode Shelve(ReadOnlySpan<ShelfRow> rows, int bit, Bytes32? root)
    {
        if (rows.IsEmpty)
            return AtomBucket.Empty;
        if (rows.Length > AtomsMax)
        {
            var middle = 0;
            while (middle < rows.Length && !rows[middle].Leaf.Place.Bit(bit))
                middle++;
            return new AtomBranch(Shelve(rows[..middle], bit + 1, null), Shelve(rows[middle..], bit + 1, null), bit);
        }
        var counts = default(AtomCounts);
        foreach (var row in rows)
            counts += AtomCounts.Of(row.Tag.Traits);
        return new AtomShelf([ShelfLayer.Write(rows, _output)], AtomBucket.Empty, counts) { KnownRoot = root };
    }
}
