using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Rdf;
using QuilActors.Storage.Sparql;

namespace QuilActors.Host;

/// <summary>Documents, queries and updates without a node, for the command line. The budgets are a node's, but for
/// time: who waits for it can end it. Each refusal is a <see cref="GraphException"/>.</summary>
public static class LocalGraphs
{
    public static Task ReadAsync(Stream bytes, RdfFormat format, string? baseIri, string scope, Action<Quad> take)
        => Run(() => RdfDocuments.Read(bytes, format, baseIri, new BlankNodes(scope), take));

    /// <summary>Turtle with the places of its terms.</summary>
    public static Task<List<PlacedQuad>> ReadPlacedAsync(byte[] turtle, string? baseIri)
        => OwnThread.Run(() => PlacedTurtle.Read(turtle, baseIri));

    public static void Write(IEnumerable<Quad> quads, RdfFormat format, TextWriter output)
        => AnswerWriter.Write(quads, format, output);

    /// <param name="choose">Of the formats that fit the answer.</param>
    public static Task QueryAsync(
        IQuadSource source, string text, string? baseIri, Func<IReadOnlyList<RdfFormat>, RdfFormat> choose,
        TextWriter output) => Run(() =>
        {
            var query = new Query(text, Request(baseIri));
            query.Write(source, choose(query.Formats), output);
        });

    public static Task ExplainAsync(IQuadSource source, string text, string? baseIri, bool analyze, TextWriter output)
        => Run(() => new Query(text, Request(baseIri)).Explain(source, analyze, output));

    /// <returns>The graphs after it.</returns>
    public static Task<IQuadSource> UpdateAsync(IQuadSource source, string text, string? baseIri)
        => OwnThread.Run<IQuadSource>(() => new Update(text, Request(baseIri)).Run(source));

    static SparqlRequest Request(string? baseIri) => new(
        new QueryBudget(new QueryLimits(), CancellationToken.None), new Instant(DateTime.UtcNow.Ticks), new Random())
    { Base = baseIri };

    static Task<bool> Run(Action work) => OwnThread.Run(() =>
    {
        work();
        return true;
    });
}
