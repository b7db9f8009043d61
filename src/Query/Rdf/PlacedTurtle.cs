using System.Globalization;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using VDS.RDF.Parsing;

namespace QuilActors.Query.Rdf;

/// <summary>Parses Turtle with the line and column of each IRI. The parser reports no positions, so each IRI is
/// replaced by its token number and mapped back.</summary>
static class PlacedTurtle
{
    const string Mark = "urn:token:";

    /// <exception cref="GraphException">It is not Turtle.</exception>
    public static List<PlacedQuad> Read(byte[] bytes, string? baseIri)
    {
        // Parse the original first, so that errors quote the user's text.
        RdfDocuments.Read(new MemoryStream(bytes), RdfFormat.Turtle, baseIri, new BlankNodes(""), static _ => { });
        using var saved = SavedText.Open(new MemoryStream(bytes));
        using var text = new Numbered(saved, baseIri);
        var (placed, last) = (new List<PlacedQuad>(), new TextPlace(1, 1));
        var taker = new RdfDocuments.QuadHandler(RdfDocuments.Relabelled(new BlankNodes("")), quad =>
        {
            var (subject, predicate, value) = (text[quad.Subject], text[quad.Predicate], text[quad.Object]);
            last = predicate.At ?? value.At ?? last;
            placed.Add(new PlacedQuad(
                new Quad(subject.Term, predicate.Term, value.Term), subject.At ?? last, last, value.At ?? last));
        });
        return text.Parse(input =>
        {
            new TurtleParser(TurtleSyntax.W3C, validateIris: false).Load(taker, input);
            return placed;
        });
    }

    sealed class Numbered(TextReader input, string? baseIri) : PreparedText(input, baseIri)
    {
        readonly List<(Term, TextPlace?)> _iris = [];

        /// <summary>Literals, blank nodes and terms that the parser adds have no position.</summary>
        public (Term Term, TextPlace? At) this[Term read]
            => read.Kind == TermKind.Iri && read.Text.StartsWith(Mark, StringComparison.Ordinal)
                ? _iris[int.Parse(read.Text.AsSpan(Mark.Length), CultureInfo.InvariantCulture)]
                : (read, null);

        protected override string Write(Token token)
        {
            var piece = token is { Kind: TokenKind.Word, Text: "a" } ? $"{RdfNames.Type}" : base.Write(token);
            if (piece is not ['<', .. var iri, '>'] || Last.Is("^^"))
                return piece;
            _iris.Add((Term.Iri(Nodes.Unwrapped(iri)), new TextPlace(token.Line, token.Column)));
            return $"<{Mark}{_iris.Count - 1}>";
        }
    }
}
