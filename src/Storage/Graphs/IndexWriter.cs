using System.Buffers;
using System.Runtime.InteropServices;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Graphs;

/// <summary>Brings the index to what the shards hold, in transactions of sorted rows. Each leaves it true to its table
/// of atoms, so whatever ends the work, the next comparison finds what is left to do.</summary>
/// <param name="path">Of the index; what is sorted lies beside it meanwhile.</param>
sealed class IndexWriter(IndexConnection connection, TermNumbers numbers, string path, CancellationToken cancel)
    : IDisposable
{
    const int BatchQuadsMax = 100_000;
    const int QuadBytes = 4 * sizeof(long);

    static readonly IndexRows.Table Terms = new("terms", 2), Quads = new("quads", 4), Atoms = new("atoms", 3);

    readonly SortedSpill _terms = new(path + "-terms");
    readonly SortedSpill _quads = new(path + "-quads");
    readonly IndexRows _atoms = new(connection, Atoms);
    readonly ArrayBufferWriter<byte> _ofAtom = new();
    readonly HashSet<long> _released = [];

    /// <summary>Numbers of terms that were met lately, by their lowest bits: most statements share some.</summary>
    readonly long[] _met = new long[4096];
    bool _isNew;
    int _added;
    int _removed;

    /// <summary>Atoms whose rows were written or removed.</summary>
    public long Changed { get; private set; }

    public void Dispose()
    {
        _terms.Dispose();
        _quads.Dispose();
    }

    /// <summary>Takes in atoms that may have changed.</summary>
    public void Apply(IEnumerable<ShownAtom> atoms) => Write(atoms.Select(atom => (atom, MarkOf(atom))));

    /// <summary>The same where nothing is known of the file: its atoms are held against all that there are.</summary>
    public void Compare(GraphView view) => Write(Beside(view.All()));

    /// <summary>The same for an empty file, in one transaction: each table is written from its beginning to its end.
    /// </summary>
    public void Fill(GraphView view)
    {
        _isNew = true;
        Write(view.All().Select(static atom => (atom, (long?)null)));
    }

    void Write(IEnumerable<(ShownAtom Atom, long? Stored)> atoms)
    {
        connection.Run("BEGIN");
        foreach (var (atom, stored) in atoms)
        {
            cancel.ThrowIfCancellationRequested();
            if (stored == (atom.IsShown ? atom.Mark : null))
                continue;
            Changed++;
            if (stored is not null)
                Remove(atom);
            if (atom.IsShown)
                Add(atom);
            if (_isNew || _added + _removed < BatchQuadsMax)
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
        _ofAtom.ResetWrittenCount();
        if (!atom.Statement.IsEmpty)
        {
            // The version, then the terms as they are packed.
            var reader = new CanonicalReader(atom.Statement.Span[1..]);
            Add([Note(reader.Bytes(int.MaxValue)), Note(reader.Bytes(int.MaxValue)), Note(reader.Bytes(int.MaxValue)),
                Note(reader.Bytes(int.MaxValue))]);
        }
        else
        {
            foreach (var (s, p, o, g) in atom.Quads)
                Add([.. new[] { s, p, o, g }.Select(term => Note(TermNumbers.Pack(term)))]);
        }
        // Only these bytes are in the file once, so they carry a checksum.
        var checksum = Checksum.Of(_ofAtom.WrittenSpan);
        _ofAtom.Write(MemoryMarshal.AsBytes([checksum]));
        Span<byte> place = stackalloc byte[Bytes32.Length];
        atom.Place.CopyTo(place);
        _atoms.Add(place).Add(atom.Mark).Add(_ofAtom.WrittenSpan);
    }

    void Add(ReadOnlySpan<long> quad)
    {
        _added++;
        _quads.Add(quad[0], MemoryMarshal.AsBytes(quad[1..]));
        _ofAtom.Write(MemoryMarshal.AsBytes(quad));
    }

    long Note(ReadOnlySpan<byte> packed)
    {
        var number = numbers.Of(packed);
        ref var met = ref _met[number & (_met.Length - 1)];
        if (number != IndexSchema.DefaultGraph && met != number)
            _terms.Add(met = number, packed);
        return number;
    }

    void Remove(ShownAtom atom)
    {
        byte[] quads;
        using (var row = At("SELECT quads FROM atoms WHERE place = ?", atom))
            quads = row.Next() ? row.Bytes(0).ToArray() : [];
        // A CRC that is followed by itself comes to zero.
        if (quads.Length % QuadBytes != sizeof(uint) || Checksum.Of(quads) != 0)
            throw new InvalidDataException("the quads of an atom have another checksum");
        At("DELETE FROM atoms WHERE place = ?", atom).Finish();
        for (var at = 0; at + QuadBytes < quads.Length; at += QuadBytes, _removed++)
        {
            var quad = MemoryMarshal.Cast<byte, long>(quads.AsSpan(at, QuadBytes));
            connection.Run("DELETE FROM quads WHERE s = ? AND p = ? AND o = ? AND g = ?", quad);
            _released.UnionWith(quad.ToArray());
        }
    }

    void Commit()
    {
        _atoms.Flush();
        WriteTerms();
        var rows = new IndexRows(connection, Quads);
        _quads.Drain((subject, rest) =>
        {
            cancel.ThrowIfCancellationRequested();
            var others = MemoryMarshal.Cast<byte, long>(rest);
            rows.Add(subject).Add(others[0]).Add(others[1]).Add(others[2]);
        });
        rows.Flush();
        _added = 0;
        if (_removed > 0)
            DropUnusedTerms();
        connection.Run("COMMIT");
    }

    void WriteTerms()
    {
        var (rows, last, lastBytes) = (new IndexRows(connection, Terms), 0L, new ArrayBufferWriter<byte>());
        _terms.Drain((number, packed) =>
        {
            cancel.ThrowIfCancellationRequested();
            if (number == last)
            {
                RequireSame(packed, lastBytes.WrittenSpan);
                return;
            }
            last = number;
            lastBytes.ResetWrittenCount();
            lastBytes.Write(packed);
            if (_isNew || !IsStored(number, packed))
                rows.Add(number).Add(packed);
        });
        rows.Flush();
    }

    bool IsStored(long number, ReadOnlySpan<byte> packed)
    {
        using var row = connection.Open(IndexSchema.Term, number);
        var isStored = row.Next();
        if (isStored)
            RequireSame(packed, row.Bytes(0));
        return isStored;
    }

    static void RequireSame(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        if (!one.SequenceEqual(other))
            throw new InvalidDataException("two terms have one number");
    }

    void DropUnusedTerms()
    {
        _released.Remove(IndexSchema.DefaultGraph);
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
        Array.Clear(_met);
    }
}
