using System.Text;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Decodes text files: UTF-8, or UTF-16 with a byte order mark. Invalid bytes are rejected.</summary>
static class SavedText
{
    public static Encoding Utf8 { get; } = new UTF8Encoding(false, throwOnInvalidBytes: true);

    /// <summary>The encoding declares the UTF-8 BOM; otherwise the reader would switch to a lenient decoder.</summary>
    public static TextReader Open(Stream bytes)
        => new StreamReader(bytes, new UTF8Encoding(true, throwOnInvalidBytes: true), true, leaveOpen: true);

    /// <exception cref="GraphException">It is not Unicode.</exception>
    public static string Read(Stream bytes)
    {
        try
        {
            using var reader = Open(bytes);
            return reader.ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            throw NotUnicode("the text");
        }
    }

    public static GraphException NotUnicode(string what)
        => new(GraphFault.Syntax, $"{what} has bytes that are not UTF-8", "save it as UTF-8");
}
