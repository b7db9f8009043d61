using QuilActors.Cli.Hypergraph;
using QuilActors.Client;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Oblivious;

/// <summary><c>quil hg get IRI</c>: the statements about subjects.</summary>
sealed class SubjectLookup(CliContext context, ParseResult parsed, string? graphName, bool isOblivious)
{
    /// <summary>Addresses and bucket names have no colon. In angle brackets, any scheme is an IRI's.</summary>
    public static bool IsIri(string text) => text.Split('/')[0].Contains(':', StringComparison.Ordinal)
        && text.Split("://")[0] is not ("fs" or "s3");

    public async Task RunAsync(string[] iris, CancellationToken cancel)
    {
        var subjects = Array.ConvertAll(iris, static text => Term.Iri(EdgeText.Iri(text)));
        using var all = new Graph(new NodeGraph(context.Admin(parsed)));
        var graph = graphName is null ? all : all.Named(graphName);
        var quads = isOblivious
            ? await ObliviousReads.RunAsync(context, parsed, graph,
                reader => reader.DescribeAsync(subjects.Select(static subject => subject.Text), cancel))
            : await SelectAsync(graph, subjects, cancel);
        if (quads.Count > 0)
            await PrintAsync(quads);
        if (subjects.Except(quads.Select(static quad => quad.Subject)).ToList() is { Count: > 0 } missing)
        {
            throw new CliException(ExitCode.NotFound, AdminErrors.NotFound,
                $"no statements about {string.Join(", ", missing)}", "check the IRI, or name its graph with --graph");
        }
    }

    static async Task<List<Quad>> SelectAsync(Graph graph, Term[] subjects, CancellationToken cancel)
    {
        var values = string.Join(' ', subjects.Distinct());
        var rows = await graph.SelectAsync(
            $"SELECT ?s ?p ?o {graph.From}WHERE {{ VALUES ?s {{ {values} }} ?s ?p ?o }}", cancel);
        return [.. rows.Select(static row => new Quad(row[0]!, row[1]!, row[2]!)).Where(Statements.IsUsers)];
    }

    Task PrintAsync(List<Quad> quads) => context.Printer(parsed).Stream(
        quads.OrderBy(static quad => quad.ToString(), StringComparer.Ordinal)
            .Select(static quad => new TripleView($"{quad.Subject}", $"{quad.Predicate}", $"{quad.Object}"))
            .ToAsyncEnumerable(),
        ModelJson.Default.TripleView, static triple => $"{triple.Subject} {triple.Predicate} {triple.Object} .");
}
