using QuilActors.Client;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Stores;

namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg kv</c>: a key-value store for text.</summary>
static class KeyValueCommand
{
    public static Command Build(CliContext context)
    {
        var store = new Option<string>("--store")
        {
            Description = "name of the key-value store",
            HelpName = "name",
            DefaultValueFactory = _ => KeyValueSparql.DefaultStore,
        };
        var ifValue = new Option<string?>("--if-value")
        { Description = "only if the key has exactly this value; otherwise exit with code 5", HelpName = "text" };
        var ifAbsent = new Option<bool>("--if-absent")
        { Description = "only if the key does not exist; otherwise exit with code 5" };
        var key = new Argument<string>("key") { Description = "the key, which may be any text" };
        var value = new Argument<string>("value") { Description = "text to store, or - for standard input" };
        var prefix = new Argument<string>("prefix")
        { Description = "list only keys with this prefix", DefaultValueFactory = _ => "" };
        var oblivious = new Option<bool>("--oblivious")
        { Description = "experimental: hide from the node both the key and whether it exists" };
        return Verb.Group("kv", "Use a key-value store for text",
            NodeGraph.VerbOf(context, "put", "Set the value of a key", PutAsync, key, value, store, ifValue, ifAbsent),
            NodeGraph.VerbOf(context, "get", "Print the value of a key", async (parsed, graph, cancel) =>
            {
                var found = await GetAsync(parsed, graph, cancel) ?? throw Missing(parsed);
                if (context.Printer(parsed) is { IsTable: false } print)
                    print.One(new KeyView(parsed.GetValue(key)!, found), ModelJson.Default.KeyView);
                else if (ReferenceEquals(context.Output, Console.Out) && !Console.IsOutputRedirected)
                    context.Print(found.ReplaceLineEndings("\n").TrimEnd('\n'));
                else
                    await context.Output.WriteAsync(found, cancel);
            }, key, store, oblivious),
            NodeGraph.VerbOf(context, "rm", "Remove a key", RemoveAsync, key, store, ifValue),
            NodeGraph.VerbOf(context, "ls", "List keys in order", async (parsed, graph, cancel) =>
            {
                var keys = await graph.KeyValues(parsed.GetValue(store)!).KeysAsync(parsed.GetValue(prefix)!, cancel);
                await context.Printer(parsed).Stream(keys.Select(static one => new KeyView(one)).ToAsyncEnumerable(),
                    ModelJson.Default.KeyView, static one => one.Key);
            }, prefix, store));

        Task<string?> GetAsync(ParseResult parsed, Graph graph, CancellationToken cancel)
        {
            var (name, sought) = (parsed.GetValue(store)!, parsed.GetValue(key)!);
            return parsed.GetValue(oblivious)
                ? ObliviousReads.RunAsync(context, parsed, graph, reader => reader.GetAsync(name, sought, cancel))
                : graph.KeyValues(name).GetAsync(sought, cancel);
        }

        async Task PutAsync(ParseResult parsed, Graph graph, CancellationToken cancel)
        {
            var (expected, mustBeAbsent) = (parsed.GetValue(ifValue), parsed.GetValue(ifAbsent));
            if (expected is not null && mustBeAbsent)
                throw new CliException(ExitCode.Usage, "Usage", "--if-value excludes --if-absent", "give one of them");
            var (values, name) = (graph.KeyValues(parsed.GetValue(store)!), parsed.GetValue(key)!);
            var text = parsed.GetValue(value) is not "-" and { } given ? given : await InputAsync(cancel);
            if (expected is null && !mustBeAbsent)
                await values.PutAsync(name, text, cancel);
            else if (!await values.CompareAndSetAsync(name, expected, text, cancel))
                throw Mismatch(name, expected);
        }

        async Task RemoveAsync(ParseResult parsed, Graph graph, CancellationToken cancel)
        {
            var (values, name) = (graph.KeyValues(parsed.GetValue(store)!), parsed.GetValue(key)!);
            var expected = parsed.GetValue(ifValue);
            if (expected is null && !await values.RemoveAsync(name, cancel))
                throw Missing(parsed);
            if (expected is not null && !await values.CompareAndSetAsync(name, expected, null, cancel))
                throw Mismatch(name, expected);
        }

        CliException Missing(ParseResult parsed) => new(ExitCode.NotFound, AdminErrors.NotFound,
            $"the store {parsed.GetValue(store)} has no key '{GraphException.Excerpt(parsed.GetValue(key)!)}'",
            "`quil hg kv ls` lists the keys");
    }

    static CliException Mismatch(string key, string? expected) => new(ExitCode.Conflict, AdminErrors.Conflict,
        $"the key '{GraphException.Excerpt(key)}' "
            + (expected is null ? "already exists" : $"does not have the value '{GraphException.Excerpt(expected)}'"),
        "nothing was changed; `quil hg kv get` prints the current value");

    // Allow twice the limit, since the input may be UTF-16.
    static async Task<string> InputAsync(CancellationToken cancel)
        => SavedText.Read(new MemoryStream(await NamedFile.ReadAsync("-", 2 * HypergraphLimits.BodyBytesMax, cancel)));
}
