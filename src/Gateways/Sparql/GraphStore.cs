using QuilActors.Gateways.Http;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Storage.Graphs;

namespace QuilActors.Gateways.Sparql;

/// <summary>The Graph Store Protocol: <c>?graph=IRI</c>, <c>?default</c>, or neither for all graphs. It covers only
/// users' statements, so the output of a GET is valid input for a PUT.</summary>
static class GraphStore
{
    const int BodyBytesMax = 32 << 20;

    /// <summary>The limit for formats that are parsed into a tree, which takes dozens of times their size.</summary>
    const int TreeBytesMax = 4 << 20;

    public static async Task<RequestDelegate> GetAsync(HttpContext http, GraphDatabase graphs, QueryContext turn)
    {
        var call = new SparqlCall(http);
        var (graph, budget) = (GraphOf(call), call.Begin(turn).Budget);
        var format = call.Choose(graph is null ? RdfFormat.OfQuads : RdfFormat.OfTriples);
        var answer = await turn.ReadAsync(source => BufferedResponse.Of(graphs.Folder, format.MediaTypes[0],
            output => AnswerWriter.Write(Quads(source), format, output)));
        return answer.SendAsync;

        IEnumerable<Quad> Quads(IQuadSource source)
        {
            var chosen = graph is not null ? [Existing(graph, source)]
                : UserGraphs.Others(source, (source as UserGraphs)?.Rights).Prepend(Term.DefaultGraph);
            foreach (var quad in chosen.SelectMany(source.All))
            {
                budget.CheckTime();
                if (Statements.IsUsers(quad))
                    yield return graph is null ? quad : quad with { Graph = Term.DefaultGraph };
            }
        }
    }

    /// <summary>POST adds to a graph, or replaces what it says of the subjects of the body; PUT replaces it.
    /// </summary>
    public static async Task<RequestDelegate> StoreAsync(HttpContext http, GraphDatabase graphs, QueryContext turn)
    {
        var (call, replaces) = (new SparqlCall(http), HttpMethods.IsPut(http.Request.Method));
        var (graph, request) = (GraphOf(call) ?? (replaces ? throw NoneNamed() : null), call.Begin(turn));
        var format = RdfFormat.Find(RdfFormat.OfTriples, call.MediaType)
            ?? throw call.WrongMediaType(RdfFormat.OfTriples.Select(static known => known.MediaTypes[0]));
        var bytesMax = format == RdfFormat.JsonLd || format == RdfFormat.RdfXml ? TreeBytesMax : BodyBytesMax;
        using var body = await call.ReadBodyAsync(bytesMax) ?? throw GraphException.Over(
            "body", $"{bytesMax} bytes", "`quil hg load` stores larger files", GraphFault.TooLarge);
        var named = graph is { IsDefaultGraph: false } ? graph.Text : null;
        var isNew = false;
        var isUpsert = call[GraphRoutes.Replace] switch
        {
            null => false,
            "subjects" => true,
            _ => throw AdminException.BadRequest("replace must be 'subjects'"),
        };
        var stored = await turn.ChangeAsync(source =>
        {
            var changes = new Changes(source, request.Budget);
            isNew = graph is not null && !source.Has(graph);
            if (replaces)
                changes.Clear([graph!]);
            body.Position = 0;
            RdfDocuments.Read(body, format, request.Base ?? named, BlanksOf(call, format) ?? request.Blanks, read =>
            {
                var quad = Into(graph, read);
                if (isUpsert)
                    changes.Forget(quad.Subject, quad.Graph);
                changes.Insert(quad);
            }, request.Budget.Spend);
            return changes;
        }, replaces || isUpsert || named is not null, replaces || isUpsert ? Atomicity.Default : Atomicity.Bulk);
        return SparqlEndpoints.Tell(stored, isNew && stored.Inserted > 0 ? 201 : 200);
    }

    public static async Task<RequestDelegate> DeleteAsync(HttpContext http, GraphDatabase graphs, QueryContext turn)
    {
        var call = new SparqlCall(http);
        var (graph, budget) = (GraphOf(call) ?? throw NoneNamed(), call.Begin(turn).Budget);
        return SparqlEndpoints.Tell(await turn.ChangeAsync(source =>
        {
            var changes = new Changes(source, budget);
            changes.Clear([Existing(graph, source)]);
            return changes;
        }));
    }

    static Term? GraphOf(SparqlCall call) => (call[GraphRoutes.Graph], call[GraphRoutes.DefaultGraph]) switch
    {
        (null, null) => null,
        (null, _) => Term.DefaultGraph,
        (var iri, null) => Iris.Named(iri),
        _ => throw NoneNamed(),
    };

    /// <summary>Requests that name the same document share the labels of their blank nodes.</summary>
    static BlankNodes? BlanksOf(SparqlCall call, RdfFormat format) => call[GraphRoutes.Document] switch
    {
        null => null,
        _ when !format.IsLines => throw AdminException.BadRequest("a document in parts must be N-Triples or N-Quads"),
        { Length: >= 16 and <= 64 } name when name.All(char.IsAsciiLetterOrDigit) => new BlankNodes(name),
        _ => throw AdminException.BadRequest("document must be 16 to 64 letters and digits"),
    };

    static Quad Into(Term? graph, Quad quad)
        => graph is null || quad.Graph.Equals(graph) ? quad
            : quad.Graph.IsDefaultGraph ? quad with { Graph = graph }
            : throw new GraphException(GraphFault.Syntax, $"the body names another graph, {quad.Graph}",
                "POST several graphs without ?graph= and ?default");

    static Term Existing(Term graph, IQuadSource source) => source.Has(graph)
        ? graph
        : throw new GraphException(GraphFault.NoGraph, $"the graph {graph} has no statements",
            "SELECT ?g { GRAPH ?g {} } lists the graphs that have statements");

    static AdminException NoneNamed() => AdminException.BadRequest("name one graph, by ?graph=IRI or ?default");
}
