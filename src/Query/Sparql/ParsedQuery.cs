using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Evaluation;
using QuilActors.Query.Sparql.Parsing;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql;

enum QueryForm
{
    Select,
    Ask,
    Construct,
    Describe,
}

/// <summary>A parsed SPARQL 1.1 query. Results are computed lazily, so enumerating them may throw a
/// <see cref="GraphException"/>.</summary>
sealed class ParsedQuery
{
    const int RowBytesMax = 4 << 20;

    readonly SparqlRequest _request;
    readonly List<string> _names;
    readonly string? _base;
    readonly SelectPattern _select;
    readonly Dataset? _dataset;
    readonly List<QuadTemplate>? _template;
    readonly List<TermOrVariable> _described;

    /// <exception cref="GraphException">A syntax error, with line and column.</exception>
    public ParsedQuery(string text, SparqlRequest request)
    {
        var input = new SparqlReader(text, request);
        var parsed = QueryParser.Parse(input);
        Form = Enum.Parse<QueryForm>(parsed.Keyword, ignoreCase: true);
        (_request, _names, _base) = (request, input.Slots.Names, input.Base);
        (_, _select, _dataset, _template, _described) = parsed;
    }

    public QueryForm Form { get; }

    /// <summary>Names of the variables of its rows, without the <c>?</c>.</summary>
    public IReadOnlyList<string> Columns => [.. _select.Columns.Select(variable => _names[variable][1..])];

    /// <summary>The formats in which its result can be written.</summary>
    public IReadOnlyList<RdfFormat> Formats
        => Form is QueryForm.Select or QueryForm.Ask ? RdfFormat.OfRows : RdfFormat.OfTriples;

    public IEnumerable<Term?[]> Select(IQuadSource source)
        => _request.Budget.Results(Solutions(RunOn(source)).Select(row => Rows.Pick(row, _select.Columns)));

    public bool Ask(IQuadSource source) => Solutions(RunOn(source)).Any();

    /// <summary>The distinct triples of a CONSTRUCT or DESCRIBE.</summary>
    public IEnumerable<Quad> Triples(IQuadSource source)
        => _request.Budget.Results(_template is null ? Described(RunOn(source)) : Constructed(RunOn(source)));

    /// <param name="format">One of <see cref="Formats"/>.</param>
    public void Write(IQuadSource source, RdfFormat format, TextWriter output)
    {
        if (Form == QueryForm.Select) AnswerWriter.Write(Columns, Select(source).Select(Writable), format, output);
        else if (Form == QueryForm.Ask) AnswerWriter.Write(Ask(source), format, output);
        else AnswerWriter.Write(Triples(source), format, output);
    }

    /// <summary>The plan, a line for each step.</summary>
    /// <param name="analyze">Also run it and report each step's row counts, even if a budget stops it.</param>
    public void Explain(IQuadSource source, bool analyze, TextWriter output)
    {
        var run = RunOn(source);
        var plan = run.Planner.Select(_select);
        string? outcome;
        try
        {
            var rows = plan.Run(run.Nothing, run.Top).Take(Form == QueryForm.Ask ? 1 : int.MaxValue);
            outcome = analyze ? $"solutions: {rows.Count()}" : null;
        }
        catch (GraphException over) when (over.Budget is not null)
        {
            outcome = "stopped: " + over.Message;
        }
        plan.Explain(output, analyze, 0);
        if (analyze)
            output.Write($"{outcome}\nrows on the way: {run.Budget.Rows}\nmemory: {run.Budget.PeakBytes} bytes\n");
    }

    /// <summary>A row is in memory several times while it is written.</summary>
    static Term?[] Writable(Term?[] row) => Rows.Bytes(row) <= RowBytesMax
        ? row
        : throw GraphException.Over("string", $"{RowBytesMax} bytes in one row", "ask for fewer long strings at once");

    QueryRun RunOn(IQuadSource source) => new(source, _request, _names, _dataset, _base);

    IEnumerable<Term?[]> Solutions(QueryRun run) => run.Planner.Select(_select).Run(run.Nothing, run.Top);

    IEnumerable<Quad> Constructed(QueryRun run)
    {
        using var memory = new MemoryReservation(run.Budget);
        foreach (var quad in Solutions(run).SelectMany(row => run.Fill(_template!, row)).Distinct())
        {
            memory.Add(quad.Bytes);
            yield return quad;
        }
    }

    // All statements about each resource and, recursively, about the blank nodes they reference.
    IEnumerable<Quad> Described(QueryRun run)
    {
        var variables = _described.Count == 0
            ? _select.Columns
            : Variables.Of(_described, static place => place.Variables).ToArray();
        return PathWalk.Reach(run.Budget, _described.Select(static place => place.Term)
                .Concat(Solutions(run).SelectMany(row => Rows.Pick(row, variables))).OfType<Term>(),
                node => Of(node).Select(static quad => quad.Object).Where(static next => next.Kind == TermKind.Blank))
            .SelectMany(Of);

        IEnumerable<Quad> Of(Term node)
            => run.Top.Match(node, null, null).Select(static quad => quad with { Graph = Term.DefaultGraph });
    }
}
