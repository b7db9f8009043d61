using QuilActors.Client;

namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg ls</c>.</summary>
static class ListVerb
{
    public static Command Build(CliContext context)
    {
        var limit = NumberOption.Of("--limit", "maximum number of atoms, 1 to 1000", 1, 1000, 100);
        var prefix = new Option<string>("--prefix")
        { Description = "list only addresses that start with these hex digits", DefaultValueFactory = _ => "" };
        var edges = new Option<bool>("--edges")
        { Description = "list only the hyperedges of a graph, by IRI; an access key is enough" };
        var named = new Option<string?>("--graph")
        { Description = "with --edges: use this named graph instead of the default graph", HelpName = "iri" };
        return RdfFiles.VerbOf("ls", "List atoms by address", async (parsed, cancel) =>
        {
            if (parsed.GetValue(edges) ? parsed.GetValue(prefix) is not "" : parsed.GetValue(named) is not null)
            {
                throw new CliException(ExitCode.Usage, "Usage", "--graph needs --edges, and --prefix excludes it",
                    "use either --prefix, or --edges with --graph");
            }
            var (admin, print) = (context.Admin(parsed), context.Printer(parsed));
            using var graph = new Graph(new NodeGraph(admin));
            if (parsed.GetValue(edges))
            {
                await EdgeCommand.ListAsync(context, parsed, EdgeLocation.EdgesOf(graph, parsed.GetValue(named)),
                    new EdgeFilter { Limit = parsed.GetValue(limit) }, cancel);
                return;
            }
            // Atoms are listed as the admin, whose default graph differs from a user's.
            admin.GraphKey = null;
            var atoms = await admin.CallAsync(AtomRoutes.List.With(AtomRoutes.Limit, parsed.GetValue(limit))
                .With(AtomRoutes.Prefix, parsed.GetValue(prefix)), cancel);
            Print(print, await WithEdgesAsync(atoms.Items, graph, line => context.Say(parsed, line), cancel));
        }, limit, prefix, edges, named);
    }

    /// <summary>Shows the atoms that represent users' edges as those edges. That needs a majority, unlike the listing,
    /// which therefore continues if it fails.</summary>
    static async Task<AtomView[]> WithEdgesAsync(
        IReadOnlyList<AtomView> atoms, Graph graph, Action<string> say, CancellationToken cancel)
    {
        var edges = new Dictionary<EdgeLocation, Hyperedge>();
        try
        {
            foreach (var iris in atoms.Select(LocationOf).OfType<EdgeLocation>()
                .GroupBy(static one => one.GraphIri, static one => one.Iri))
            {
                foreach (var edge in await EdgeLocation.EdgesOf(graph, iris.Key).GetAllAsync(iris, cancel))
                    edges[new EdgeLocation(edge.Iri, iris.Key)] = edge;
            }
        }
        catch (CliException fault)
        {
            say($"users' hyperedges are shown as statements: {fault.Message}");
        }
        return [.. atoms.Select(atom => LocationOf(atom) is { } location && edges.TryGetValue(location, out var found)
            ? atom with { Kind = "hyperedge", Class = found.Class ?? "qa:Hyperedge", MemberCount = found.Members.Count }
            : atom)];
    }

    static EdgeLocation? LocationOf(AtomView atom)
        => atom.Properties is [var only] ? EdgeLocation.Of(only.Name, only.Value) : null;

    static void Print(Printer print, AtomView[] atoms) => print.List(atoms, AdminJson.Default.AtomView,
        new("ADDRESS", a => a.Address.Length > 16 ? a.Address[^64..][..16] : a.Address),
        new("KIND", a => a.Kind), new("CLASS", a => a.Class), new("SHARD", a => $"{a.ShardId}", Right: true),
        new("PROPERTIES", a => string.Join(' ', a.Properties.Select(p => $"{p.Name}={p.Value}"))),
        new("MEMBERS", a => $"{a.MemberCount}", Right: true, WideOnly: true));
}
