using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Storage.Rdf;
using QuilActors.Storage.Sparql.Evaluation;
using QuilActors.Storage.Sparql.Parsing;
using QuilActors.Storage.Sparql.Patterns;
using VDS.RDF.Parsing;
using VDS.RDF.Update;
using VDS.RDF.Update.Commands;
using Parsed = VDS.RDF.Query.Patterns.GraphPattern;

namespace QuilActors.Storage.Sparql;

/// <summary>A parsed SPARQL 1.1 update: a sequence of operations, each of which sees the effects of earlier
/// ones.</summary>
public sealed class Update
{
    readonly SparqlRequest _request;
    readonly Binder _binder;
    readonly string? _base;
    readonly List<Action<Changes>> _operations;

    /// <exception cref="GraphException">A syntax error, with line and column.</exception>
    public Update(string text, SparqlRequest request)
    {
        using var prepared = new SparqlText(text, request, isUpdate: true);
        var commands = prepared.Parse(new SparqlUpdateParser { QueryOptimisation = false }.Parse).Commands.ToList();
        (_request, _binder, _base) = (request, new(request.Budget, request.Parameters), prepared.Base);
        _operations = commands.ConvertAll(OperationOf);
        Reads = !commands.TrueForAll(static command => command is InsertDataCommand or DeleteDataCommand);
    }

    /// <summary>Whether its effect depends on the stored data.</summary>
    public bool Reads { get; }

    /// <exception cref="GraphException">An operation failed.</exception>
    public Changes Run(IQuadSource source)
    {
        var changes = new Changes(source, _request.Budget);
        foreach (var operation in _operations)
        {
            _request.Budget.CheckTime();
            operation(changes);
        }
        return changes;
    }

    static Term GraphOf(VDS.RDF.IRefNode? name) => name is null ? Term.DefaultGraph : Nodes.TermOf(name);

    // DROP equals CLEAR, because empty graphs are not stored.
    static Action<Changes> Clear(ClearMode mode, Term graph) => changes => changes.Clear(mode switch
    {
        ClearMode.All => changes.Graphs().Append(Term.DefaultGraph),
        ClearMode.Named => UserGraphs.Others(changes, changes.Rights),
        _ => [graph],
    });

    static void Create(Term graph, Changes changes)
    {
        if (changes.Has(changes.Writable(graph, deletes: false)))
            throw new GraphException(GraphFault.GraphExists, $"the graph {graph} already exists");
    }

    Action<Changes> OperationOf(SparqlUpdateCommand command) => command switch
    {
        InsertDataCommand data => Modify(null, data.DataPattern),
        DeleteDataCommand data => Modify(data.DataPattern, null),
        InsertCommand insert => Modify(null, insert.InsertPattern, insert.WherePattern, insert),
        DeleteCommand delete => Modify(delete.DeletePattern, null, delete.WherePattern, delete),
        ModifyCommand both => Modify(both.DeletePattern, both.InsertPattern, both.WherePattern, both),
        ClearCommand clear => Clear(clear.Mode, GraphOf(clear.TargetGraphName)),
        DropCommand drop => Clear(drop.Mode, GraphOf(drop.TargetGraphName)),
        BaseTransferCommand transfer => changes => Transfer(transfer, changes),
        CreateCommand { Silent: false } create => changes => Create(GraphOf(create.TargetGraphName), changes),
        LoadCommand { Silent: false } => _ => throw new GraphException(GraphFault.Denied,
            "LOAD is refused: a node does not fetch URLs", "download the file, and use `quil hg load`"),
        _ => (static _ => { }),
    };

    Action<Changes> Modify(Parsed? delete, Parsed? insert, Parsed? where = null, BaseModificationCommand? about = null)
    {
        var with = GraphOf(about?.WithGraphName);
        var dataset = about is null ? null
            : Dataset.Of(about.UsingUris.Select(Nodes.TermOf), about.UsingNamedUris.Select(Nodes.TermOf))
                ?? (with.IsDefaultGraph ? null : new Dataset([with], null));
        if (dataset is not null && _request.Dataset is not null)
        {
            throw new GraphException(GraphFault.Syntax, "graphs are named both in the update and in its parameters",
                "use either USING and WITH, or using-graph-uri");
        }
        var (deleted, inserted) = (Template(delete), Template(insert));
        if (where is null && inserted.Exists(static quad => quad.Triple.Subject.Term?.Kind == TermKind.Literal))
            throw new GraphException(GraphFault.Syntax, "a literal cannot be a subject");
        foreach (var (triple, _) in deleted)
            Statements.RequireUsers(triple.Predicate.Term, triple.Object.Term);
        var pattern = where is null ? new GroupPattern([], []) : _binder.Group(where);
        return changes =>
        {
            var run = new QueryRun(changes, _request, _binder.Names, dataset, _base);
            var rows = Gathered(run.Planner.Group(pattern, default).Run(run.Nothing, run.Top), Rows.Bytes);
            foreach (var quad in rows.SelectMany(row => run.Fill(deleted, row)))
                changes.Delete(quad);
            foreach (var quad in rows.SelectMany(row => run.Fill(inserted, row)))
                changes.Insert(quad);
        };

        List<QuadTemplate> Template(Parsed? quads)
            => quads is null ? [] : _binder.Template(quads, new TermOrVariable(with));
    }

    void Transfer(BaseTransferCommand transfer, Changes changes)
    {
        var (from, to) = (GraphOf(transfer.SourceGraphName), GraphOf(transfer.DestinationGraphName));
        if (!changes.Has(from) && !transfer.Silent)
            throw new GraphException(GraphFault.NoGraph, $"the graph {from} has no statements");
        if (!changes.Has(from) || from.Equals(to))
            return;
        var quads = Gathered(changes.All(from).Where(Statements.IsUsers), static quad => quad.Bytes);
        changes.Clear(transfer switch { MoveCommand => [from, to], CopyCommand => [to], _ => [] });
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
