using QuilActors.Client;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Samples.PasswordCheck;

const string Usage = """
    PasswordCheck                     check passwords against a list in this process
    PasswordCheck publish URL         store the list in your graph on a node
    PasswordCheck check URL [GRAPH]   check passwords against the list in your graph, or in another
    With a node, set QUIL_ACCESS_KEY to ID:SECRET.
    """;

using var graph = (args, Environment.GetEnvironmentVariable("QUIL_ACCESS_KEY")?.Split(':', 2)) switch
{
    ([], _) => Graph.InMemory(),
    (["publish" or "check", _] or ["check", _, _], [var id, var secret]) => Graph.Connect(new Uri(args[1]), id, secret),
    _ => null,
};
if (graph is null)
{
    await Console.Error.WriteLineAsync(Usage);
    return 2;
}

try
{
    if (args is not ["check", ..])
        await PasswordList.PublishAsync(graph);
    if (args is not ["publish", ..])
        await CheckAsync((args is [_, _, var name] ? graph.Named(name) : graph).Oblivious());
    return 0;
}
catch (GraphException refused)
{
    await Console.Error.WriteLineAsync($"{refused.Message}\n{refused.Hint}");
    return 1;
}

static async Task CheckAsync(ObliviousGraph list)
{
    // An empty or incomplete list would make weak passwords look acceptable.
    if (await list.DescribeAsync(PasswordList.IriOf("password9999")) is [])
        throw new GraphException(GraphFault.NoGraph, "the graph does not have the whole list", "publish it first");
    await Console.Error.WriteLineAsync("Enter one password per line, such as summer2024.");
    while (await Console.In.ReadLineAsync() is { } password)
    {
        // The node learns neither the password, nor any part of its hash, nor the result.
        var found = await list.DescribeAsync(PasswordList.IriOf(password));
        Console.WriteLine(found is [var rank, ..] ? $"on the list, at rank {rank.Object.Text}" : "not on the list");
    }
}
