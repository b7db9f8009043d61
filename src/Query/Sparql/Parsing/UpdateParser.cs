using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Evaluation;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>Parses a SPARQL 1.1 update request by recursive descent.</summary>
sealed class UpdateParser(SparqlReader input)
{
    readonly TemplateParser _templates = new(input);
    readonly List<UpdateOperation> _operations = [];

    /// <summary>For each blank node label of INSERT DATA, the number of the operation that uses it.</summary>
    readonly Dictionary<string, int> _labels = [];

    public List<UpdateOperation> Parse()
    {
        for (input.ReadPrologue(); !input.AtEnd; input.ReadPrologue())
        {
            _operations.Add(Operation());
            if (!input.AtEnd && !input.Accept(";"))
                throw input.Expected("';' or the end of the update");
        }
        return _operations;
    }

    static void RefuseBlank(Token token)
        => throw token.Fault("DELETE cannot have a blank node", "match it with a variable in a WHERE clause");

    UpdateOperation Operation()
    {
        if (input.AtQuery)
            throw input.Next.Fault("this is a query, not an update", "use `quil hg query`, or send it as query=");
        if (!input.AtUpdate)
            throw input.Expected("an operation such as INSERT or DELETE");
        if (input.Next.IsAny("WITH", "INSERT", "DELETE"))
            return Modify(input.Accept("WITH") ? input.ReadIri() : Term.DefaultGraph);
        var (keyword, isSilent) = (input.Take().Text.ToUpperInvariant(), input.Accept("SILENT"));
        return keyword switch
        {
            "CLEAR" or "DROP" => input.Next.IsAny("ALL", "NAMED") ? new ClearOperation(null, input.Take().Is("ALL"))
                : new ClearOperation(input.Accept("DEFAULT") ? Term.DefaultGraph : NamedGraph()),
            "CREATE" => new CreateOperation(NamedGraph(), isSilent),
            "LOAD" => Load(isSilent),
            _ => Transfer(keyword, isSilent),
        };
    }

    ModifyOperation Modify(Term graph)
    {
        var verb = input.Next.IsAny("INSERT", "DELETE") ? input.Take() : throw input.Expected("INSERT or DELETE");
        var deletes = verb.Is("DELETE");
        if (graph.IsDefaultGraph && input.Accept("DATA"))
            return deletes ? new ModifyOperation(Data(RefuseBlank), []) : new ModifyOperation([], Data(ClaimLabel));
        var isShort = deletes && input.Accept("WHERE");
        var deleted = deletes ? Quads(graph, RefuseBlank) : [];
        if (isShort)
            return new ModifyOperation(deleted, [], _templates.AsPattern(deleted));
        var inserted = !deletes || input.Accept("INSERT") ? Quads(graph, null) : [];
        var dataset = QueryParser.DatasetClauses(input, "USING")
            ?? (graph.IsDefaultGraph ? null : new Dataset([graph], null));
        input.Expect("WHERE");
        return new ModifyOperation(deleted, inserted, new PatternParser(input).Group(), dataset, input.Base);
    }

    List<QuadTemplate> Quads(Term graph, Action<Token>? check)
        => _templates.Template(new TermOrVariable(graph), allowsGraphs: true, check);

    List<QuadTemplate> Data(Action<Token> check)
    {
        var (start, quads) = (input.Next, Quads(Term.DefaultGraph, check));
        return Variables.Of(quads, static one => one.Triple.InScope | one.Graph.Variables).ToArray() is [var first, ..]
            ? throw start.Fault($"DATA cannot have the variable {input.Slots.Names[first]}", "use a WHERE clause")
            : quads;
    }

    void ClaimLabel(Token token)
    {
        if (token.Kind == TokenKind.Blank && !_labels.TryAdd(token.Text, _operations.Count)
            && _labels[token.Text] != _operations.Count)
            throw token.Fault($"_:{GraphException.Excerpt(token.Text)} is used in two operations", "join them");
    }

    LoadOperation Load(bool isSilent)
    {
        input.ReadIri();
        if (input.Accept("INTO"))
            NamedGraph();
        return new LoadOperation(isSilent);
    }

    TransferOperation Transfer(string keyword, bool isSilent)
    {
        var source = GraphOrDefault();
        input.Expect("TO");
        var target = GraphOrDefault();
        Term[] cleared = keyword switch { "MOVE" => [source, target], "COPY" => [target], _ => [] };
        return new TransferOperation(source, target, cleared, isSilent);
    }

    Term GraphOrDefault() => input.Accept("DEFAULT") ? Term.DefaultGraph : input.AtIri ? input.ReadIri() : NamedGraph();

    Term NamedGraph()
    {
        input.Expect("GRAPH");
        return input.ReadIri();
    }
}
