using System.Text;
using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Storage.Graphs;

/// <summary>A read snapshot of the index. A lookup visits only the files whose Bloom filters may match. Not
/// thread-safe; its terms can be loaded until it is disposed.</summary>
public sealed class IndexSnapshot : IQuadSource, ITermSource, IDisposable
{
    /// <summary>The size of the direct-mapped cache of recently read terms.</summary>
    const int KnownMax = 1 << 12;

    /// <summary>Longer terms rarely repeat and are not cached.</summary>
    const int KnownBytesMax = 512;

    static readonly string[] Matches = ForEach(static from => $"SELECT s, p, o {from}");
    static readonly string[] Values = ForEach(static from => $"SELECT s, p, o, literal {from}");
    static readonly string[] Counts = ForEach(static from => $"SELECT count(*) FROM (SELECT 1 {from} LIMIT ?)");
    static readonly string[] InGraphs = ForEach(static from => $"SELECT DISTINCT g {from} AND +g > 0");

    readonly (long Number, Term? Term)[] _terms = new (long, Term?)[KnownMax];

    /// <summary>A direct-mapped hint: the file in which a term number was last seen.</summary>
    readonly ushort[] _metIn = new ushort[KnownMax];
    readonly (Term? Term, long Number)[] _lastAt = new (Term?, long)[4];
    readonly TermNumbers _numbering;
    readonly Action _end;
    List<Part>? _parts;

    /// <param name="end">Called once, on disposal or if the constructor fails.</param>
    internal IndexSnapshot(IReadOnlyList<IndexFile> files, TermNumbers numbering, Action end)
    {
        (_parts, _numbering, _end) = (new(files.Count), numbering, end);
        try
        {
            foreach (var file in files)
            {
                _parts.Add(new Part(file, file.TakeReader(), file.Filter));
                // A transaction has its snapshot from its first read on.
                _parts[^1].Reader.Run("BEGIN");
                _parts[^1].Reader.Run("SELECT 1 FROM terms");
            }
        }
        catch (SqliteException)
        {
            Dispose();
            throw;
        }
    }

    [Flags]
    enum Given
    {
        Subject = 1,
        Predicate = 2,
        Object = 4,
        Graph = 8,
        IsNamed = 16,
    }

    List<Part> Parts => _parts ?? throw new ObjectDisposedException(nameof(IndexSnapshot));

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph)
    {
        var (lookup, isOfValues) = (LookupOf(subject, predicate, value, graph), subject is not null && value is null);
        for (var part = Next(lookup, -1); part >= 0; part = Next(lookup, part))
        {
            using var rows = Open(isOfValues ? Values : Matches, lookup, part);
            while (rows.Next())
            {
                var found = new Quad(subject ?? Met(rows.Number(0), part),
                    predicate ?? Met(rows.Number(1), part), value ?? Met(rows.Number(2), part), graph);
                if (isOfValues && rows.Bytes(3) is [_, ..] literal)
                    Known(found.Object.Number) = (found.Object.Number, Unpack(literal));
                yield return found;
            }
        }
    }

    public IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null)
        => (subject ?? predicate ?? value) is null ? AllGraphs() : GraphsWith(subject, predicate, value);

    // The default graph has no index of its own, so an exact count could scan all other graphs.
    public long Estimate(Term? subject, Term? predicate, Term? value, Term? graph, int enough)
        => Count(LookupOf(subject, predicate, value, graph is { IsDefaultGraph: false } ? graph : null), enough,
            Parts.Count);

    public Term Read(long number)
    {
        ref var known = ref Known(number);
        if (known.Number == number && known.Term is not null)
            return known.Term;
        var term = Stored(number) ?? throw new InvalidDataException($"term {number} is missing");
        if (term.Bytes <= KnownBytesMax)
            known = (number, term);
        return term;
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _parts, null) is not { } parts)
            return;
        parts.ForEach(static part => part.File.TakeBack(part.Reader));
        _end();
    }

    /// <summary>Builds the SQL for each combination of bound terms. It names the index, because without statistics
    /// SQLite considers a graph as selective as a subject.</summary>
    static string[] ForEach(Func<string, string> statement) => [.. Enumerable.Range(0, 2 * (int)Given.IsNamed)
        .Select(given => statement("FROM quads " + ((Given)given & ~Given.Graph) switch
        {
            Given.IsNamed or (Given.IsNamed | Given.Predicate) or (Given.IsNamed | Given.Predicate | Given.Object)
                => "INDEXED BY by_graph WHERE g > 0",
            Given.Predicate or (Given.Predicate | Given.Object) => "INDEXED BY by_predicate WHERE 1",
            var other when (other & (Given.Predicate | Given.Object)) == Given.Object => "INDEXED BY by_object WHERE 1",
            _ => "INDEXED BY sqlite_autoindex_quads_1 WHERE 1",
        } + string.Concat("spog".Where((_, place) => (given >> place & 1) != 0).Select(c => $" AND {c} = ?"))))];

    static Term? Unpack(ReadOnlySpan<byte> packed) => Term.Unpack(Encoding.UTF8.GetString(packed));

    ref (long Number, Term? Term) Known(long number) => ref _terms[number & (KnownMax - 1)];

    /// <summary>Merges the sorted graph numbers of all files.</summary>
    IEnumerable<Term> AllGraphs()
    {
        const string After = "SELECT g FROM quads INDEXED BY by_graph WHERE g > ? AND g > 0 ORDER BY g";
        var heads = new PriorityQueue<int, long>(Parts.Select(static (_, part) => (part, IndexSchema.DefaultGraph)));
        for (var last = IndexSchema.DefaultGraph; heads.TryDequeue(out var part, out var graph); last = graph)
        {
            if (graph != last)
                yield return Met(graph, part);
            if (Parts[part].Reader.Run(After, graph) is { } next)
                heads.Enqueue(part, next);
        }
    }

    /// <summary>Yields each graph from the first file that matches in it; a set of seen graphs could be too
    /// large.</summary>
    IEnumerable<Term> GraphsWith(Term? subject, Term? predicate, Term? value)
    {
        var lookup = LookupOf(subject, predicate, value, null);
        for (var part = Next(lookup, -1); part >= 0; part = Next(lookup, part))
        {
            using var rows = Open(InGraphs, lookup, part);
            while (rows.Next())
            {
                var graph = Met(rows.Number(0), part);
                if (Count(LookupOf(subject, predicate, value, graph), enough: 1, part) == 0)
                    yield return graph;
            }
        }
    }

    /// <param name="parts">How many files to search, from the first.</param>
    long Count(in Lookup lookup, int enough, int parts)
    {
        var count = 0L;
        for (var part = Next(lookup, -1); part >= 0 && part < parts && count < enough; part = Next(lookup, part))
            count += Open(Counts, lookup, part, enough - count).Finish() ?? 0;
        return count;
    }

    Term Met(long number, int part)
    {
        _metIn[number & (KnownMax - 1)] = (ushort)part;
        return new Term(this, number);
    }

    Term? Stored(long number)
    {
        var parts = Parts;
        for (var i = 0; i < parts.Count; i++)
        {
            var part = parts[(_metIn[number & (KnownMax - 1)] + i) % parts.Count];
            if (!part.Filter.MayHave(number))
                continue;
            using var row = part.Reader.Open(IndexSchema.Term, number);
            if (row.Next())
                return Unpack(row.Bytes(0));
        }
        return null;
    }

    /// <summary>The next file that may have a match, or -1.</summary>
    int Next(in Lookup lookup, int after)
    {
        var parts = Parts;
        for (var part = after + 1; part < parts.Count; part++)
        {
            var filter = parts[part].Filter;
            if (filter.MayHave(lookup.Subject) && filter.MayHave(lookup.Object) && filter.MayHave(lookup.Other))
                return part;
        }
        return -1;
    }

    IndexConnection.Cursor Open(string[] statements, in Lookup lookup, int part, long? limit = null)
    {
        Span<long> numbers = [lookup.Row.S, lookup.Row.P, lookup.Row.O, lookup.Row.G, 0];
        var count = 0;
        for (var place = 0; place < 4; place++)
        {
            if (((int)lookup.Given >> place & 1) != 0)
                numbers[count++] = numbers[place];
        }
        if (limit is not null)
            numbers[count++] = limit.Value;
        return Parts[part].Reader.Open(statements[(int)lookup.Given], numbers[..count]);
    }

    Lookup LookupOf(Term? subject, Term? predicate, Term? value, Term? graph)
    {
        var (s, p, o, g) = (NumberOf(subject, 0), NumberOf(predicate, 1), NumberOf(value, 2), NumberOf(graph, 3));
        var named = g == IndexSchema.DefaultGraph ? null : g;
        var given = (s is null ? 0 : Given.Subject) | (p is null ? 0 : Given.Predicate) | (o is null ? 0 : Given.Object)
            | (g is null ? 0 : Given.Graph) | (named is null ? 0 : Given.IsNamed);
        return new Lookup(given, new IndexRow(s ?? 0, p ?? 0, o ?? 0, g ?? 0),
            Probe(s, TermFilter.Place.Subject, p) ?? default, Probe(o, TermFilter.Place.Object, p) ?? default,
            Probe(named, TermFilter.Place.Graph, p) ?? Probe(p, TermFilter.Place.Predicate, null) ?? default);

        static TermFilter.Probe? Probe(long? term, TermFilter.Place place, long? beside)
            => term is null ? null : TermFilter.Probe.For(term.Value, place, beside);
    }

    // Caches the last term per position, because a join pattern repeats its constants for every row.
    long? NumberOf(Term? term, int place)
    {
        if (term is null || term.Source == this)
            return term?.Number;
        ref var last = ref _lastAt[place];
        if (!ReferenceEquals(last.Term, term))
            last = (term, _numbering.Of(term));
        return last.Number;
    }

    /// <param name="Filter">The filter at snapshot time; a rebuilt one lacks rows removed since.</param>
    sealed record Part(IndexFile File, IndexConnection Reader, TermFilter Filter);

    readonly record struct Lookup(
        Given Given, IndexRow Row, TermFilter.Probe Subject, TermFilter.Probe Object, TermFilter.Probe Other);
}
