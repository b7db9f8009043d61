using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg kv</c>: a key-value store for text.</summary>
static class KeyValueCommand
{
    public static Command Build(CliContext context)
    {
        var store = new Option<string>("--store")
        { Description = "name of the key-value store", HelpName = "name", DefaultValueFactory = _ => "kv" };
        var key = new Argument<string>("key") { Description = "the key, which may be any text" };
        var value = new Argument<string>("value") { Description = "text to store, or - for standard input" };
        var prefix = new Argument<string>("prefix")
        { Description = "list only keys with this prefix", DefaultValueFactory = _ => "" };
        return Verb.Group("kv", "Use a key-value store for text",
            NodeGraph.VerbOf(context, "put", "Set the value of a key", async (parsed, graph, cancel)
                => await graph.KeyValues(parsed.GetValue(store)!).PutAsync(parsed.GetValue(key)!,
                    parsed.GetValue(value) is not "-" and { } text ? text : await InputAsync(cancel), cancel),
                key, value, store),
            NodeGraph.VerbOf(context, "get", "Print the value of a key", async (parsed, graph, cancel) =>
            {
                var found = await graph.KeyValues(parsed.GetValue(store)!).GetAsync(parsed.GetValue(key)!, cancel)
                    ?? throw Missing(parsed);
                if (context.Printer(parsed) is { IsTable: false } print)
                    print.One(new KeyView(parsed.GetValue(key)!, found), ModelJson.Default.KeyView);
                else if (ReferenceEquals(context.Output, Console.Out) && !Console.IsOutputRedirected)
                    context.Print(found.ReplaceLineEndings("\n").TrimEnd('\n'));
                else
                    await context.Output.WriteAsync(found);
            }, key, store),
            NodeGraph.VerbOf(context, "rm", "Remove a key", async (parsed, graph, cancel) =>
            {
                if (!await graph.KeyValues(parsed.GetValue(store)!).RemoveAsync(parsed.GetValue(key)!, cancel))
                    throw Missing(parsed);
            }, key, store),
            NodeGraph.VerbOf(context, "ls", "List keys in order", async (parsed, graph, cancel) =>
            {
                var keys = await graph.KeyValues(parsed.GetValue(store)!).KeysAsync(parsed.GetValue(prefix)!, cancel);
                await context.Printer(parsed).Stream(keys.Select(static one => new KeyView(one)).ToAsyncEnumerable(),
                    ModelJson.Default.KeyView, static one => one.Key);
            }, prefix, store));

        CliException Missing(ParseResult parsed) => new(ExitCode.NotFound, AdminErrors.NotFound,
            $"the store {parsed.GetValue(store)} has no key '{GraphException.Excerpt(parsed.GetValue(key)!)}'",
            "`quil hg kv ls` lists the keys");
    }

    // Allow twice the limit, since the input may be UTF-16.
    static async Task<string> InputAsync(CancellationToken cancel)
        => SavedText.Read(new MemoryStream(await NamedFile.ReadAsync("-", 2 * HypergraphLimits.BodyBytesMax, cancel)));
}
