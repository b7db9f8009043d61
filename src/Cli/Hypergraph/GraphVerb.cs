using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Files.Buckets;

namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg graph</c>.</summary>
static class GraphVerb
{
    public static Command Build(CliContext context)
    {
        var user = new Argument<string?>("user")
        {
            Description = $"user name; defaults to the owner of the key in {CliContext.KeyVariable}",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return Verb.Ask(context, "graph", "Print the IRI of a user's graph", async (parsed, admin, print, cancel) =>
        {
            var iri = parsed.GetValue(user) is { } name
                ? await OfUserAsync(admin, name, cancel)
                : await OfKeyAsync(admin, cancel);
            if (print.IsTable) context.Print(iri);
            else print.Document(new JsonObject { ["graph"] = iri });
        }, user);
    }

    static async Task<string> OfUserAsync(AdminClient admin, string name, CancellationToken cancel)
    {
        using var answer = new MemoryStream();
        await admin.ExchangeAsync(
            ServiceRoutes.Call.With(ServiceRoutes.Service, "iam").With(ServiceRoutes.Action, "GetUser"),
            new StringContent(new JsonObject { ["UserName"] = name }.ToJsonString()), answer, cancel);
        return GraphRights.GraphOf($"{JsonNode.Parse(answer.ToArray())!["User"]!["UserId"]}").Text;
    }

    /// <summary>Reads the caller's graph from the SPARQL service description, which names no other graph.</summary>
    static async Task<string> OfKeyAsync(AdminClient admin, CancellationToken cancel)
    {
        using var answer = new MemoryStream();
        await admin.DownloadAsync(GraphRoutes.GetQuery, answer, cancel);
        return Array.Find(Encoding.UTF8.GetString(answer.ToArray()).Split('<', '>'),
                static word => word.StartsWith(GraphRights.IriFront, StringComparison.Ordinal))
            ?? throw new CliException(ExitCode.Usage, "Usage", "the admin can use all graphs but has none of its own",
                $"name a user, or set {CliContext.KeyVariable} to ID:SECRET of a user's key");
    }
}
