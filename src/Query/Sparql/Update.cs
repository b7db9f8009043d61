using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Evaluation;
using QuilActors.Query.Sparql.Parsing;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql;

/// <summary>A parsed SPARQL 1.1 update: a sequence of operations, each of which sees the effects of earlier
/// ones.</summary>
sealed class Update
{
    readonly SparqlRequest _request;
    readonly List<string> _names;
    readonly List<Action<Changes>> _operations;

    /// <exception cref="GraphException">A syntax error, with line and column.</exception>
    public Update(string text, SparqlRequest request)
    {
        var input = new SparqlReader(text, request);
        var commands = new UpdateParser(input).Parse();
        (_request, _names) = (request, input.Slots.Names);
        _operations = commands.ConvertAll(OperationOf);
        Reads = !commands.TrueForAll(static command => command is ModifyOperation { Where: null });
    }

    /// <summary>Whether its effect depends on the stored data.</summary>
    public bool Reads { get; }

    /// <exception cref="GraphException">An operation failed.</exception>
    public Changes Run(IQuadSource source) => Run(source, Statements.RequireStorable);

    internal Changes Run(IQuadSource source, Action<Quad> requireStorable)
    {
        var changes = new Changes(source, _request.Budget) { RequireStorable = requireStorable };
        foreach (var operation in _operations)
        {
            _request.Budget.CheckTime();
            operation(changes);
        }
        return changes;
    }

    static void Create(Term graph, Changes changes)
    {
        if (changes.Has(changes.Writable(graph, deletes: false)))
            throw new GraphException(GraphFault.GraphExists, $"the graph {graph} already exists");
    }

    Action<Changes> OperationOf(UpdateOperation command) => command switch
    {
        ModifyOperation modify => Modify(modify),
        ClearOperation { Graph: { } graph } => changes => changes.Clear([graph]),
        ClearOperation { IsAll: true } => changes => changes.Clear(changes.Graphs().Append(Term.DefaultGraph)),
        ClearOperation => changes => changes.Clear(UserGraphs.Others(changes, changes.Rights)),
        TransferOperation transfer => changes => Transfer(transfer, changes),
        CreateOperation { IsSilent: false } create => changes => Create(create.Graph, changes),
        LoadOperation { IsSilent: false } => _ => throw new GraphException(GraphFault.Denied,
            "LOAD is refused: a node does not fetch URLs", "download the file, and use `quil hg load`"),
        _ => (static _ => { }),
    };

    Action<Changes> Modify(ModifyOperation operation)
    {
        var (deleted, inserted, where, dataset, baseIri) = operation;
        if (dataset is not null && _request.Dataset is not null)
        {
            throw new GraphException(GraphFault.Syntax, "graphs are named both in the update and in its parameters",
                "use either USING and WITH, or using-graph-uri");
        }
        if (where is null && inserted.Exists(static quad => quad.Triple.Subject.Term?.Kind == TermKind.Literal))
            throw new GraphException(GraphFault.Syntax, "a literal cannot be a subject");
        foreach (var (triple, _) in deleted)
            Statements.RequireUsers(triple.Predicate.Term, triple.Object.Term);
        var pattern = where ?? new GroupPattern([], []);
        return changes =>
        {
            var run = new QueryRun(changes, _request, _names, dataset, baseIri);
            var rows = Gathered(run.Planner.Group(pattern, default).Run(run.Nothing, run.Top), Rows.Bytes);
            foreach (var quad in rows.SelectMany(row => run.Fill(deleted, row)))
                changes.Delete(quad);
            foreach (var quad in rows.SelectMany(row => run.Fill(inserted, row)))
                changes.Insert(quad);
        };
    }

    void Transfer(TransferOperation transfer, Changes changes)
    {
        var (from, to) = (transfer.From, transfer.To);
        if (!changes.Has(from) && !transfer.IsSilent)
            throw new GraphException(GraphFault.NoGraph, $"the graph {from} has no statements");
        if (!changes.Has(from) || from.Equals(to))
            return;
        var quads = Gathered(changes.All(from).Where(Statements.IsUsers), static quad => quad.Bytes);
        changes.Clear(transfer.Cleared);
        foreach (var quad in quads)
            changes.Insert(quad with { Graph = to });
    }

    // Materialises all matches before anything changes. Their memory is released, as the write set charges it again.
    List<T> Gathered<T>(IEnumerable<T> found, Func<T, long> bytes)
    {
        using var memory = new MemoryReservation(_request.Budget);
        var all = new List<T>();
        foreach (var one in found)
        {
            memory.Add(bytes(one));
            all.Add(one);
        }
        return all;
    }
}
