using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Query.Sparql.Values;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>The state shared by all steps during one evaluation of a WHERE clause.</summary>
sealed class QueryRun(
    IQuadSource source, SparqlRequest request, IReadOnlyList<string> names, Dataset? own, string? baseIri)
{
    readonly Dataset _dataset = request.Dataset ?? own ?? Dataset.Whole;
    readonly Dictionary<string, Term> _blanks = [];
    Term?[]? _rowOfBlanks;

    public IQuadSource Source => source;

    public SparqlRequest Request => request;

    public QueryBudget Budget { get; } = request.Budget;

    public string? Base => baseIri;

    public IReadOnlyList<string> Names => names;

    /// <summary>The row in which nothing is bound.</summary>
    public Term?[] Nothing { get; } = new Term?[names.Count];

    public Regexes Regexes => field ??= new Regexes(Budget.Limits.RegexTime);

    /// <summary>The plans of EXISTS.</summary>
    public Dictionary<Exists, Step> Tests { get; } = new(ReferenceEqualityComparer.Instance);

    /// <summary>The graphs that GRAPH may name; null for all.</summary>
    public IReadOnlyList<Term>? Named => _dataset.Named;

    /// <summary>The same graphs as <see cref="Named"/>.</summary>
    public HashSet<Term>? NamedSet => field ??= Named?.ToHashSet<Term>(Equality);

    public TermEquality Equality => field ??= new TermEquality(source);

    public RangeFilters Ranges => field ??= new RangeFilters(this);

    public Scope Top => field ??= new Scope(this, _dataset.Default, Nothing);

    public Planner Planner => new(this, _dataset.Default is [var only] ? only : null);

    public Term?[] NamedPartOf(Term?[] row) => [.. row.Where((_, variable) => names[variable][0] == '?')];

    /// <summary>The same node for the same label, as long as the row is the same.</summary>
    public Term BlankOf(Term?[] row, string label)
    {
        if (!ReferenceEquals(row, _rowOfBlanks))
        {
            Budget.Hold(-_blanks.Keys.Sum(static known => 2L * known.Length));
            _blanks.Clear();
            _rowOfBlanks = row;
        }
        if (_blanks.TryGetValue(label, out var blank))
            return blank;
        Budget.Hold(2L * label.Length);
        return _blanks[label] = request.Blanks.Fresh();
    }

    /// <summary>Instantiates a template for a solution, skipping statements that are incomplete or invalid
    /// RDF.</summary>
    public IEnumerable<Quad> Fill(IReadOnlyList<QuadTemplate> template, Term?[] row)
    {
        Term?[] solution = [.. row];
        foreach (var (triple, graph) in template)
        {
            Budget.CountRow();
            if (At(triple.Subject) is { } subject && At(triple.Predicate) is { } predicate
                && At(triple.Object) is { } value && At(graph) is { } name
                && new Quad(subject, predicate, value, name) is { IsLegal: true } quad)
                yield return quad;
        }

        Term? At(TermOrVariable place)
            => place.Term is { Kind: TermKind.Blank } blank ? BlankOf(solution, blank.Text) : place.In(row);
    }
}
