namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg</c>: queries and updates, vertices and hyperedges.</summary>
static class HypergraphCommand
{
    public static Command Build(CliContext context)
    {
        var limit = NumberOption.Of("--limit", "maximum number of atoms, 1 to 1000", 1, 1000, 100);
        var prefix = new Option<string>("--prefix")
        { Description = "list only addresses that start with these hex digits", DefaultValueFactory = _ => "" };
        var sparql = new SparqlVerbs(context);
        return Verb.Group("hg", "Query and change the hypergraph",
            sparql.Query(), sparql.Update(), sparql.Explain(), GraphVerb.Build(context),
            LoadCommand.Build(context), sparql.Dump(), sparql.Parse(),
            SchemaCommand.Build(context), KeyValueCommand.Build(context), EventLogCommand.Build(context),
            Verb.Ask(context, "ls", "List atoms by address",
            async (parsed, admin, print, cancel) => print.List(
                (await admin.GetAsync($"hypergraph/atoms?limit={parsed.GetValue(limit)}&prefix="
                    + Uri.EscapeDataString(parsed.GetValue(prefix)!), AdminJson.Default.Atoms, cancel)).Items,
                AdminJson.Default.AtomView,
                new("ADDRESS", a => a.Address.Length > 16 ? a.Address[^64..][..16] : a.Address),
                new("KIND", a => a.Kind), new("CLASS", a => a.Class),
                new("SHARD", a => a.ShardId.ToString(System.Globalization.CultureInfo.InvariantCulture), Right: true),
                new("PROPERTIES", a => string.Join(' ', a.Properties.Select(p => $"{p.Name}={p.Value}"))),
                new("MEMBERS", a => a.MemberCount.ToString(System.Globalization.CultureInfo.InvariantCulture),
                    Right: true, WideOnly: true)),
            limit, prefix));
    }
}
