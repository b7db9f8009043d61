using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Graphs;

/// <summary>Brings the index to what the shards hold, in transactions of sorted rows. Each leaves it true to its table
/// of atoms, so whatever ends the work, the next comparison finds what is left to do.</summary>
sealed class IndexWriter(IndexConnection connection, CancellationToken cancel)
{
    const int BatchQuadsMax = 100_000;
    const int KnownBytesMax = 24 << 20;

    readonly List<Numbered> _added = [];
    readonly HashSet<long> _released = [];
    readonly Dictionary<Term, long> _known = [];
    long _knownBytes;
    int _removed;

    /// <summary>Atoms whose rows were written or removed.</summary>
    public long Changed { get; private set; }

    /// <summary>Takes in atoms that may have changed.</summary>
    public void Apply(IEnumerable<ShownAtom> atoms) => Write(atoms.Select(atom => (atom, MarkOf(atom))));

    /// <summary>The same where nothing is known of the file: its atoms are held against all that there are.</summary>
    public void Compare(GraphView view)
    {
        Write(Beside(view.All()));
        connection.Execute(IndexSchema.Orders);
    }

    // Only these bytes are in the file once, so they carry a checksum.
    static byte[] Encode(List<Numbered> quads)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (var (s, p, o, g) in quads)
        {
            foreach (var number in (ReadOnlySpan<long>)[s, p, o, g])
                writer.Write7BitEncodedInt64(number);
        }
        writer.Write(Checksum.Of(bytes.GetBuffer().AsSpan(0, (int)bytes.Length)));
        return bytes.ToArray();
    }

    static IEnumerable<Numbered> Decode(byte[] bytes)
    {
        // A CRC that is followed by itself comes to zero.
        if (Checksum.Of(bytes) != 0)
            throw new InvalidDataException("the quads of an atom have another checksum");
        using var reader = new BinaryReader(new MemoryStream(bytes));
        while (reader.BaseStream.Position < bytes.Length - sizeof(uint))
            yield return new Numbered(Next(), Next(), Next(), Next());

        long Next() => reader.Read7BitEncodedInt64();
    }

    void Write(IEnumerable<(ShownAtom Atom, long? Stored)> atoms)
    {
        connection.Run("BEGIN");
        foreach (var (atom, stored) in atoms)
        {
            cancel.ThrowIfCancellationRequested();
            if (stored == (atom.Atom is null ? null : atom.Mark))
                continue;
            Changed++;
            if (stored is not null)
                Remove(atom);
            if (atom.Atom is not null)
                Add(atom);
            if (_added.Count + _removed < BatchQuadsMax)
                continue;
            Commit();
            connection.Run("BEGIN");
        }
        Commit();
    }

    long? MarkOf(ShownAtom atom) => At("SELECT mark FROM atoms WHERE place = ?", atom).Finish();

    IndexConnection.Cursor At(string sql, ShownAtom atom)
        => connection.Open(sql).With(1, atom.Place.ToArray());

    /// <summary>Both come in one order; a stored atom that is passed over is gone.</summary>
    IEnumerable<(ShownAtom Atom, long? Stored)> Beside(IEnumerable<ShownAtom> all)
    {
        using var stored = Stored().GetEnumerator();
        var hasMore = stored.MoveNext();
        foreach (var atom in all)
        {
            long? mark = null;
            for (; hasMore && stored.Current.Atom.Place.CompareTo(atom.Place) is <= 0 and var order;
                hasMore = stored.MoveNext())
            {
                if (order < 0) yield return stored.Current;
                else mark = stored.Current.Mark;
            }
            yield return (atom, mark);
        }
        for (; hasMore; hasMore = stored.MoveNext())
            yield return stored.Current;
    }

    // In pages: no cursor is open while the table is written.
    IEnumerable<(ShownAtom Atom, long Mark)> Stored()
    {
        for (var page = After(default); page.Count > 0; page = After(page[^1].Atom))
        {
            foreach (var row in page)
                yield return row;
        }
    }

    List<(ShownAtom Atom, long Mark)> After(ShownAtom last)
    {
        using var rows = At("SELECT place, mark FROM atoms WHERE place > ? ORDER BY place LIMIT 4096", last);
        var page = new List<(ShownAtom, long)>();
        while (rows.Next())
        {
            if (rows.Bytes(0).Length != Bytes32.Length)
                throw new InvalidDataException("an atom has no place");
            page.Add((new ShownAtom(new Bytes32(rows.Bytes(0)), null), rows.Number(1)));
        }
        return page;
    }

    void Add(ShownAtom atom)
    {
        List<Numbered> quads = [.. atom.Quads.Select(quad => new Numbered(
            NumberOf(quad.Subject), NumberOf(quad.Predicate), NumberOf(quad.Object), NumberOf(quad.Graph)))];
        _added.AddRange(quads);
        connection.Open("INSERT INTO atoms(mark, place, quads) VALUES (?, ?, ?)", atom.Mark)
            .With(2, atom.Place.ToArray()).With(3, Encode(quads)).Finish();
    }

    void Remove(ShownAtom atom)
    {
        byte[] quads;
        using (var row = At("SELECT quads FROM atoms WHERE place = ?", atom))
            quads = row.Next() ? row.Bytes(0).ToArray() : [];
        At("DELETE FROM atoms WHERE place = ?", atom).Finish();
        foreach (var (s, p, o, g) in Decode(quads))
        {
            connection.Run("DELETE FROM quads WHERE s = ? AND p = ? AND o = ? AND g = ?", s, p, o, g);
            _released.UnionWith([s, p, o, g]);
            _removed++;
        }
    }

    long NumberOf(Term term)
    {
        if (term.IsDefaultGraph)
            return IndexSchema.DefaultGraph;
        if (_known.TryGetValue(term, out var number))
            return number;
        if ((_knownBytes += term.Bytes) > KnownBytesMax)
            ForgetNumbers();
        var packed = IndexSchema.Pack(term);
        if (IndexSchema.Find(connection, packed) is { } found)
            return _known[term] = found;
        connection.Open("INSERT INTO terms(packed) VALUES (?)").With(1, packed).Finish();
        return _known[term] = connection.LastRowId;
    }

    void ForgetNumbers()
    {
        _known.Clear();
        _knownBytes = 0;
    }

    void Commit()
    {
        _added.Sort();
        foreach (var (s, p, o, g) in _added)
            connection.Run("INSERT OR IGNORE INTO quads VALUES (?, ?, ?, ?)", s, p, o, g);
        _added.Clear();
        if (_removed > 0)
            DropUnusedTerms();
        connection.Run("COMMIT");
    }

    void DropUnusedTerms()
    {
        foreach (var number in _released.Order())
        {
            connection.Run("""
                DELETE FROM terms WHERE id = ?1
                    AND NOT EXISTS (SELECT 1 FROM quads WHERE s = ?1) AND NOT EXISTS (SELECT 1 FROM quads WHERE o = ?1)
                    AND NOT EXISTS (SELECT 1 FROM quads WHERE p = ?1)
                    AND NOT EXISTS (SELECT 1 FROM quads WHERE g = ?1 AND g > 0)
                """, number);
        }
        connection.Execute("PRAGMA incremental_vacuum");
        _released.Clear();
        _removed = 0;
        ForgetNumbers();
    }

    readonly record struct Numbered(long S, long P, long O, long G) : IComparable<Numbered>
    {
        public int CompareTo(Numbered other) => (S, P, O, G).CompareTo((other.S, other.P, other.O, other.G));
    }
}
