using System.Security.Cryptography;
using QuilActors.Client;

namespace QuilActors.Cli.Hypergraph;

/// <summary>What the commands that read a graph with <c>--oblivious</c> have in common.</summary>
static class ObliviousReads
{
    public const string Notice = "experimental: oblivious lookups have had no independent review";

    public const string AfterFailedCheck
        = "ask another node; retrying here would reveal that the fault affected your key";

    public static async Task<T> RunAsync<T>(
        CliContext context, ParseResult parsed, Graph graph, Func<ObliviousGraph, Task<T>> read)
    {
        context.Say(parsed, Notice);
        context.Say(parsed, "the node sees who asks, when, and in which graph or store");
        try
        {
            return await read(graph.Oblivious());
        }
        catch (CryptographicException failed)
        {
            throw new CliException(ExitCode.Integrity, "CheckFailed", failed.Message, AfterFailedCheck);
        }
    }
}
