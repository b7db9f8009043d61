namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg</c>: queries and updates, vertices and hyperedges.</summary>
static class HypergraphCommand
{
    public static Command Build(CliContext context)
    {
        var sparql = new SparqlVerbs(context);
        return Verb.Group("hg", "Query and change the hypergraph",
            sparql.Query(), sparql.Update(), sparql.Explain(), GraphVerb.Build(context),
            LoadCommand.Build(context), sparql.Dump(), sparql.Parse(),
            SchemaCommand.Build(context), KeyValueCommand.Build(context), EventLogCommand.Build(context),
            new EdgeCommand(context).Build(), ListVerb.Build(context));
    }
}
