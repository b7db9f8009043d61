using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Storage.Graphs;

/// <summary>The index as it was when this was made, whatever is written meanwhile. For one thread at a time; its terms
/// can be read until it is disposed.</summary>
public sealed class IndexSnapshot : IQuadSource, ITermSource, IDisposable
{
    const int KnownMax = 1 << 15;

    /// <summary>Longer terms are seldom met twice.</summary>
    const int KnownBytesMax = 512;

    static readonly string[] Matches = ForEach(static from => $"SELECT s, p, o {from}");
    static readonly string[] Counts = ForEach(static from => $"SELECT count(*) FROM (SELECT 1 {from} LIMIT ?)");
    static readonly string[] InGraphs = ForEach(static from => $"SELECT DISTINCT g {from} AND +g > 0");

    readonly Dictionary<long, Term> _terms = [];
    readonly (Term? Term, long Number)[] _lastAt = new (Term?, long)[4];
    readonly TermNumbers _numbering;
    readonly Action<IndexConnection> _giveBack;
    IndexConnection? _connection;

    internal IndexSnapshot(IndexConnection connection, TermNumbers numbering, Action<IndexConnection> giveBack)
    {
        (_connection, _numbering, _giveBack) = (connection, numbering, giveBack);
        // A transaction has its snapshot from its first read on.
        connection.Run("BEGIN");
        connection.Run("SELECT 1 FROM terms");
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

    IndexConnection Connection => _connection ?? throw new ObjectDisposedException(nameof(IndexSnapshot));

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph)
    {
        using var rows = Open(Matches, [subject, predicate, value, graph]);
        while (rows.Next())
        {
            yield return new Quad(subject ?? new Term(this, rows.Number(0)),
                predicate ?? new Term(this, rows.Number(1)), value ?? new Term(this, rows.Number(2)), graph);
        }
    }

    public IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null)
    {
        if ((subject ?? predicate ?? value) is null)
        {
            const string Next = "SELECT g FROM quads INDEXED BY by_graph WHERE g > ? AND g > 0 ORDER BY g";
            for (var last = IndexSchema.DefaultGraph; Connection.Run(Next, last) is { } next; last = next)
                yield return new Term(this, next);
            yield break;
        }
        using var rows = Open(InGraphs, [subject, predicate, value, null]);
        while (rows.Next())
            yield return new Term(this, rows.Number(0));
    }

    // The default graph has no order of its own: counting in it alone could mean going through all others.
    public long Estimate(Term? subject, Term? predicate, Term? value, Term? graph, int enough)
        => Open(Counts, [subject, predicate, value, graph is { IsDefaultGraph: false } ? graph : null], enough).Finish()
            ?? 0;

    public Term Read(long number)
    {
        if (_terms.TryGetValue(number, out var term))
            return term;
        using var row = Connection.Open(IndexSchema.Term, number);
        term = (row.Next() ? Term.Unpack(Encoding.UTF8.GetString(row.Bytes(0))) : null)
            ?? throw new InvalidDataException($"term {number} is missing");
        if (_terms.Count == KnownMax)
            _terms.Clear();
        return term.Bytes <= KnownBytesMax ? _terms[number] = term : term;
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _connection, null) is { } connection)
            _giveBack(connection);
    }

    /// <summary>The order is named: without statistics SQLite would take a graph for as telling as a subject.</summary>
    static string[] ForEach(Func<string, string> statement) => [.. Enumerable.Range(0, 2 * (int)Given.IsNamed)
        .Select(given => statement("FROM quads " + ((Given)given & ~Given.Graph) switch
        {
            Given.IsNamed or (Given.IsNamed | Given.Predicate) or (Given.IsNamed | Given.Predicate | Given.Object)
                => "INDEXED BY by_graph WHERE g > 0",
            Given.Predicate or (Given.Predicate | Given.Object) => "INDEXED BY by_predicate WHERE 1",
            var other when (other & (Given.Predicate | Given.Object)) == Given.Object => "INDEXED BY by_object WHERE 1",
            _ => "INDEXED BY sqlite_autoindex_quads_1 WHERE 1",
        } + string.Concat("spog".Where((_, place) => (given >> place & 1) != 0).Select(c => $" AND {c} = ?"))))];

    IndexConnection.Cursor Open(string[] statements, ReadOnlySpan<Term?> terms, int? limit = null)
    {
        Span<long> numbers = stackalloc long[5];
        var (given, count) = (terms[^1] is { IsDefaultGraph: false } ? (int)Given.IsNamed : 0, 0);
        for (var place = 0; place < terms.Length; place++)
        {
            if (terms[place] is { } term)
                (given, numbers[count++]) = (given | 1 << place, NumberOf(term, place));
        }
        if (limit is not null)
            numbers[count++] = limit.Value;
        return Connection.Open(statements[given], numbers[..count]);
    }

    // A pattern of a join names the same terms for each row.
    long NumberOf(Term term, int place)
    {
        if (term.Source == this)
            return term.Number;
        ref var last = ref _lastAt[place];
        if (!ReferenceEquals(last.Term, term))
            last = (term, _numbering.Of(TermNumbers.Pack(term)));
        return last.Number;
    }
}
