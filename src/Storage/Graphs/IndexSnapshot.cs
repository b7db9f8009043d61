using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Indexing;
using QuilActors.Storage.Indexes;

namespace QuilActors.Storage.Graphs;

/// <summary>A read snapshot of the index. A lookup visits only the files whose Bloom filters may match. Not
/// thread-safe; its terms can be loaded until it is disposed.</summary>
sealed class IndexSnapshot : IQuadSource, IIndexedSource, ITermSource, IDisposable
{
    /// <summary>The size of the direct-mapped cache of recently read terms.</summary>
    const int KnownMax = 1 << 12;

    /// <summary>Longer terms rarely repeat and are not cached.</summary>
    const int KnownBytesMax = 512;

    /// <summary>The size of the direct-mapped cache of the numbers of a query's constants.</summary>
    const int ConstantsMax = 1 << 8;

    readonly (long Number, Term? Term)[] _terms = new (long, Term?)[KnownMax];

    /// <summary>A direct-mapped hint: the file in which a term number was last seen.</summary>
    readonly ushort[] _metIn = new ushort[KnownMax];
    readonly (Term? Term, long Number)[] _constants = new (Term?, long)[ConstantsMax];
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

    List<Part> Parts => _parts ?? throw new ObjectDisposedException(nameof(IndexSnapshot));

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph)
    {
        var (lookup, isOfValues) = (LookupOf(subject, predicate, value, graph), subject is not null && value is null);
        for (var part = Next(lookup, -1); part >= 0; part = Next(lookup, part))
        {
            using var rows = Open(isOfValues ? IndexQueries.Values : IndexQueries.Matches, lookup, part);
            while (rows.Next())
            {
                var found = new Quad(subject ?? Met(rows.Number(0), part),
                    predicate ?? Met(rows.Number(1), part), value ?? Met(rows.Number(2), part), graph);
                if (isOfValues && rows.Bytes(3) is [_, ..] literal)
                    Known(found.Object.Number) = (found.Object.Number, TermNumbers.Unpack(literal));
                yield return found;
            }
        }
    }

    public IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null)
        => (subject ?? predicate ?? value) is null ? AllGraphs() : GraphsWith(subject, predicate, value);

    // The default graph has no index of its own, so an exact count without a subject could scan all other graphs.
    public long Estimate(Term? subject, Term? predicate, Term? value, Term? graph, int enough)
    {
        var counted = subject is null && graph is { IsDefaultGraph: true } ? null : graph;
        return Count(LookupOf(subject, predicate, value, counted), enough, Parts.Count);
    }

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

    IEnumerable<Quad> IIndexedSource.MatchRanges(Term predicate, ValueRanges ranges, Term graph)
    {
        var lookup = LookupOf(null, predicate, null, graph);
        for (var part = Next(lookup, -1); part >= 0; part = Next(lookup, part))
        {
            foreach (var (low, high) in ranges.Intervals)
            {
                using var rows = Parts[part].Reader.Open(IndexQueries.Range, lookup.Row.P, lookup.Row.G, low, high);
                while (rows.Next())
                    yield return new Quad(Met(rows.Number(0), part), predicate, Met(rows.Number(1), part), graph);
            }
        }
    }

    IEnumerable<(Term Key, long Count)> IIndexedSource.PartialCounts(Term? predicate, Term graph)
    {
        var lookup = LookupOf(null, predicate, null, graph);
        for (var part = Next(lookup, -1); part >= 0; part = Next(lookup, part))
        {
            using var rows = Open(IndexQueries.Groups, lookup, part);
            while (rows.Next())
                yield return (Met(rows.Number(0), part), rows.Number(1));
        }
    }

    int IIndexedSource.HashOf(Term term) => NumberOf(term).GetHashCode();

    ref (long Number, Term? Term) Known(long number) => ref _terms[number & (KnownMax - 1)];

    /// <summary>Merges the sorted graph numbers of all files.</summary>
    IEnumerable<Term> AllGraphs()
    {
        var heads = new PriorityQueue<int, long>(Parts.Select(static (_, part) => (part, IndexSchema.DefaultGraph)));
        for (var last = IndexSchema.DefaultGraph; heads.TryDequeue(out var part, out var graph); last = graph)
        {
            if (graph != last)
                yield return Met(graph, part);
            if (Parts[part].Reader.Run(IndexQueries.NextGraph, graph) is { } next)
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
            using var rows = Open(IndexQueries.Graphs, lookup, part);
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
            count += Open(IndexQueries.Counts, lookup, part, enough - count).Finish() ?? 0;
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
                return TermNumbers.Unpack(row.Bytes(0));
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
        var (s, p, o, g) = (NumberOf(subject), NumberOf(predicate), NumberOf(value), NumberOf(graph));
        var named = g == IndexSchema.DefaultGraph ? null : g;
        var given = (s is null ? 0 : Given.Subject) | (p is null ? 0 : Given.Predicate) | (o is null ? 0 : Given.Object)
            | (g is null ? 0 : Given.Graph) | (named is null ? 0 : Given.IsNamed);
        return new Lookup(given, new IndexRow(s ?? 0, p ?? 0, o ?? 0, g ?? 0),
            Probe(s, TermFilter.Place.Subject, p) ?? default, Probe(o, TermFilter.Place.Object, p) ?? default,
            Probe(named, TermFilter.Place.Graph, p) ?? Probe(p, TermFilter.Place.Predicate, null) ?? default);

        static TermFilter.Probe? Probe(long? term, TermFilter.Place place, long? beside)
            => term is null ? null : TermFilter.Probe.For(term.Value, place, beside);
    }

    // The patterns of a join repeat their constants for every row.
    long? NumberOf(Term? term)
    {
        if (term is null || term.Source == this)
            return term?.Number;
        ref var cached = ref _constants[term.GetHashCode() & (ConstantsMax - 1)];
        if (term.Equals(cached.Term))
            return cached.Number;
        var number = _numbering.Of(term);
        if (term.Bytes <= KnownBytesMax)
            cached = (term, number);
        return number;
    }

    /// <param name="Filter">The filter at snapshot time; a rebuilt one lacks rows removed since.</param>
    sealed record Part(IndexFile File, IndexConnection Reader, TermFilter Filter);

    readonly record struct Lookup(
        Given Given, IndexRow Row, TermFilter.Probe Subject, TermFilter.Probe Object, TermFilter.Probe Other);
}
