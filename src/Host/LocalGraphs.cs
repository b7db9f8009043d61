using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.Query;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Host;

/// <summary>Parses, queries and updates RDF without a node, for the command line. A node's limits apply, except the
/// time limit, since the user can cancel. Errors are thrown as <see cref="GraphException"/>.</summary>
static class LocalGraphs
{
    public static Task ReadAsync(Stream bytes, RdfFormat format, string? baseIri, string scope, Action<Quad> take)
        => Run(() => RdfDocuments.Read(bytes, format, baseIri, new BlankNodes(scope), take));

    /// <summary>Parses Turtle, keeping the source position of each term.</summary>
    public static Task<List<PlacedQuad>> ReadPlacedAsync(byte[] turtle, string? baseIri)
        => OwnThread.Run(() => PlacedTurtle.Read(turtle, baseIri));

    public static void Write(IEnumerable<Quad> quads, RdfFormat format, TextWriter output)
        => AnswerWriter.Write(quads, format, output);

    /// <param name="choose">Picks one of the formats that suit the result.</param>
    public static Task QueryAsync(
        IQuadSource source, string text, string? baseIri, Func<IReadOnlyList<RdfFormat>, RdfFormat> choose,
        TextWriter output) => Run(() =>
        {
            var query = new ParsedQuery(text, Request(baseIri));
            query.Write(source, choose(query.Formats), output);
        });

    public static Task ExplainAsync(IQuadSource source, string text, string? baseIri, bool analyze, TextWriter output)
        => Run(() => new ParsedQuery(text, Request(baseIri)).Explain(source, analyze, output));

    /// <returns>The updated graphs.</returns>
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
