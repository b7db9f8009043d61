using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Reads the text of a graph or a query, in which invalid bytes are a syntax error.</summary>
static class SavedText
{
    public static Encoding Utf8 { get; } = new UTF8Encoding(false, throwOnInvalidBytes: true);

    public static TextReader Open(Stream bytes) => TextFile.Open(bytes, isStrict: true);

    /// <exception cref="GraphException">It is not Unicode.</exception>
    public static string Read(Stream bytes)
    {
        try
        {
            return TextFile.Read(bytes, isStrict: true);
        }
        catch (DecoderFallbackException)
        {
            throw NotUnicode("the text");
        }
    }

    public static GraphException NotUnicode(string what)
        => new(GraphFault.Syntax, $"{what} has bytes that are not UTF-8", "save it as UTF-8");
}
