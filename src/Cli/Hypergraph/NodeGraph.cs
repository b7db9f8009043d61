using QuilActors.Client;
using QuilActors.Client.Endpoints;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Lookups;

namespace QuilActors.Cli.Hypergraph;

/// <summary>The chosen node as the endpoint of a <see cref="Graph"/>.</summary>
sealed class NodeGraph(AdminClient admin) : ISparqlEndpoint, ILookupEndpoint
{
    /// <summary>Builds a command that works on the default graph, or the one named by <c>--graph</c>, of a node or
    /// of a private space.</summary>
    public static Command VerbOf(
        CliContext context, string name, string description, Func<ParseResult, Graph, CancellationToken, Task> run,
        params Symbol[] parameters)
    {
        var named = new Option<string?>("--graph")
        { Description = "use this named graph instead of the default graph", HelpName = "iri" };
        var privately = new PrivateOption(context);
        var follow = parameters.OfType<Option<bool>>().FirstOrDefault(static option => option.Name == "--follow");
        return RdfFiles.VerbOf(name, description, async (parsed, cancel) =>
        {
            if (privately.IsGiven(parsed))
            {
                await privately.RunAsync(parsed, parameters.Where(static one => one.Name == "--oblivious"), own =>
                {
                    own.Follows = follow is not null && parsed.GetValue(follow);
                    return RunAsync(own.Graph);
                }, cancel);
                return;
            }
            using var graph = new Graph(new NodeGraph(context.Admin(parsed)));
            await RunAsync(graph);

            Task RunAsync(Graph all) => run(parsed, parsed.GetValue(named) is { } iri ? all.Named(iri) : all, cancel);
        }, [.. parameters, named, .. privately.Options]);
    }

    public async Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel)
    {
        using var answer = await PostAsync(GraphRoutes.PostQuery.With(GraphRoutes.Format, "json"),
            new StringContent(query, null, "application/sparql-query"), cancel);
        return await SparqlRows.ReadAsync(answer, cancel);
    }

    public Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel)
        => StoreAsync(GraphRoutes.Update, update, cancel);

    public Task<(long Inserted, long Deleted)> UpdateAtomicallyAsync(string update, CancellationToken cancel)
        => StoreAsync(GraphRoutes.Update.With(GraphRoutes.Atomic, "true"), update, cancel);

    public async Task<byte[]> ExchangeAsync(LookupScope scope, byte[] request, CancellationToken cancel)
    {
        var body = new ByteArrayContent(request) { Headers = { ContentType = new(PageRequest.MediaType) } };
        using var answer = await PostAsync(GraphRoutes.ExchangeIn(scope), body, cancel);
        return answer.ToArray();
    }

    public void Dispose() => admin.Dispose();

    async Task<MemoryStream> PostAsync(AdminRoute route, HttpContent body, CancellationToken cancel)
    {
        var answer = new MemoryStream();
        try
        {
            await admin.ExchangeAsync(route, body, answer, cancel);
        }
        catch (IOException)
        {
            throw new CliException(ExitCode.Unavailable, "Broken", "the response was interrupted", "see `quil status`");
        }
        answer.Position = 0;
        return answer;
    }

    async Task<(long Inserted, long Deleted)> StoreAsync(
        AdminRoute<StoredView> route, string update, CancellationToken cancel)
    {
        var stored = await admin.UploadAsync(
            route, new StringContent(update, null, "application/sparql-update"), cancel);
        return (stored.Inserted, stored.Deleted);
    }
}
