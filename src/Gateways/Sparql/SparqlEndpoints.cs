using QuilActors.Gateways.Http;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Storage.Graphs;

namespace QuilActors.Gateways.Sparql;

/// <summary>Handles a request while holding a query slot. The result sends the response after the slot is
/// released.</summary>
delegate Task<RequestDelegate> GraphHandler(HttpContext http, GraphDatabase graphs, QueryContext turn);

/// <summary>The SPARQL 1.1 Protocol, and the routes of <see cref="GraphStore"/>.</summary>
/// <param name="database">Null where the node has none.</param>
sealed class SparqlEndpoints(GraphDatabase? database) : ICommandPalette
{
    const string Described = "http://www.w3.org/ns/sparql-service-description#";

    public string Name => "graphs";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        Route(GraphRoutes.GetQuery, AnswerAsync),
        Route(GraphRoutes.PostQuery, AnswerAsync),
        Route(GraphRoutes.Update, AnswerAsync),
        Route(GraphRoutes.Export, GraphStore.GetAsync),
        Route(GraphRoutes.Exists, GraphStore.GetAsync),
        Route(GraphRoutes.Add, GraphStore.StoreAsync),
        Route(GraphRoutes.Put, GraphStore.StoreAsync),
        Route(GraphRoutes.Delete, GraphStore.DeleteAsync),
        Route(GraphRoutes.Exchange, ObliviousLookup.ExchangeAsync),
    ];

    public static RequestDelegate Tell(Stored stored, int status = 200) => http => AdminReply.JsonAsync(
        http, new StoredView(stored.Inserted, stored.Deleted), GraphRoutes.Update.Response, status);

    static async Task<RequestDelegate> AnswerAsync(HttpContext http, GraphDatabase graphs, QueryContext turn)
    {
        var (call, isPost) = (new SparqlCall(http), HttpMethods.IsPost(http.Request.Method));
        if (isPost)
            await call.ReadTextAsync(graphs.Limits);
        return (call[GraphRoutes.Query], call["update"]) switch
        {
            ({ } query, null) => (await QueryAsync(query, call, graphs, turn)).SendAsync,
            (null, { } update) when isPost => Tell(await UpdateAsync(update, call, turn)),
            (null, not null) => throw AdminException.BadRequest("an update must be sent by POST"),
            (null, null) when !isPost && !http.Request.QueryString.HasValue => Describe(http, call, graphs).SendAsync,
            _ => throw new AdminException(400, AdminErrors.BadRequest, "one of query= and update= is needed",
                "with curl: --data-urlencode 'query=ASK {}'"),
        };
    }

    static async Task<BufferedResponse> QueryAsync(
        string text, SparqlCall call, GraphDatabase graphs, QueryContext turn)
    {
        var request = call.Begin(turn, call.DatasetBy(GraphRoutes.DefaultGraphUri, GraphRoutes.NamedGraphUri));
        var query = await turn.ComputeAsync(() => new ParsedQuery(text, request));
        var explain = call[GraphRoutes.Explain]?.ToLowerInvariant();
        var format = explain is null or "0" or "false" ? call.Choose(query.Formats) : null;
        return await turn.ReadAsync(stored => Answer(ServiceSource.Beside(stored, graphs.Services, request.Budget)));

        BufferedResponse Answer(IQuadSource source) => format is null
            ? BufferedResponse.Of(graphs.Folder, "text/plain", output
                => query.Explain(source, explain == "analyze", output))
            : BufferedResponse.Of(graphs.Folder, format.MediaTypes[0], output => query.Write(source, format, output));
    }

    static async Task<Stored> UpdateAsync(string text, SparqlCall call, QueryContext turn)
    {
        if (call[GraphRoutes.Explain] is not null)
            throw AdminException.BadRequest("an update has no plan to show; explain its WHERE clause in a SELECT");
        var request = call.Begin(turn, call.DatasetBy(GraphRoutes.UsingGraphUri, GraphRoutes.UsingNamedGraphUri));
        var update = await turn.ComputeAsync(() => new Update(text, request));
        return await turn.ChangeAsync(update.Run, update.Reads, call[GraphRoutes.Atomic]?.ToLowerInvariant() switch
        {
            null or "0" or "false" => Atomicity.Default,
            "" or "1" or "true" => Atomicity.Required,
            _ => throw AdminException.BadRequest("atomic must be true or false"),
        });
    }

    static BufferedResponse Describe(HttpContext http, SparqlCall call, GraphDatabase graphs)
    {
        var (service, format) = (Term.Blank("service"), call.Choose(RdfFormat.OfTriples));
        string[] formats = ["SPARQL_Results_JSON", "SPARQL_Results_XML", "SPARQL_Results_CSV", "SPARQL_Results_TSV",
            "Turtle", "TriG", "N-Triples", "N-Quads", "JSON-LD", "RDF_XML"];
        return BufferedResponse.Of(graphs.Folder, format.MediaTypes[0], output => AnswerWriter.Write(
        [
            new(service, RdfNames.Type, Term.Iri(Described + "Service")),
            Has("endpoint", $"http://{http.Request.Host}{GraphRoutes.GetQuery.Path}"),
            Has("supportedLanguage", Described + "SPARQL11Query"),
            Has("supportedLanguage", Described + "SPARQL11Update"),
            .. formats.Select(name => Has("resultFormat", "http://www.w3.org/ns/formats/" + name)),
            .. http.Features.Get<IGraphUser>() is { } user ? OwnGraph(GraphRights.GraphOf(user.UserId)) : [],
        ], format, output));

        Quad Has(string property, string iri) => Says(service, property, Term.Iri(iri));

        Quad[] OwnGraph(Term name)
        {
            var (dataset, named, graph) = (Term.Blank("dataset"), Term.Blank("named"), Term.Blank("own"));
            return [Says(service, "defaultDataset", dataset), Says(dataset, "defaultGraph", graph),
                Says(dataset, "namedGraph", named), Says(named, "name", name), Says(named, "graph", graph)];
        }

        static Quad Says(Term node, string property, Term value) => new(node, Term.Iri(Described + property), value);
    }

    AdminHandler Route(AdminRoute route, GraphHandler handle)
        => route.HandleRaw(async http =>
        {
            var graphs = database ?? throw new AdminException(503, AdminErrors.Unavailable, "this node has no graphs");
            var (user, gone) = (http.Features.Get<IGraphUser>(), http.RequestAborted);
            try
            {
                // Held until the response is sent, or a user's unread responses could fill the disk.
                using var share = user is null ? null : await graphs.Shares.EnterAsync(user.UserId, gone);
                RequestDelegate send;
                using (var turn = await graphs.EnterAsync(user is null ? null : user.RightsAsync, gone))
                    send = await handle(http, graphs, turn);
                await send(http);
            }
            catch (GraphException refused)
            {
                var (status, code) = GraphErrors.Of(refused);
                throw new AdminException(status, code, refused.Message, refused.Hint) { Budget = refused.Budget };
            }
        });
}
