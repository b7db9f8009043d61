using System.Globalization;
using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>The IRIs of rows, documents and property graphs. Each can be written in a query as <c>data:</c> and a
/// name.</summary>
static class DataNames
{
    /// <summary>Separates a document's IRI from the path of a nested part.</summary>
    public const char PartMark = '#';

    /// <summary>The 1-based position of a keyless record in its file, or of an object in its array.</summary>
    public static Term Position { get; } = Word("_position");

    /// <summary>The property for the items of a nested array.</summary>
    public const string Item = "_item";

    /// <summary>A table, column, field, label or kind of relationship. Spaces become <c>_</c>.</summary>
    public static Term Word(string name) => Term.Iri(RdfNames.DataPrefix
        + Escaped(string.Join('_', name.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))));

    public static Term Record(string table, params IEnumerable<string> key)
        => Term.Iri($"{Word(table).Text}:{string.Join(':', key.Select(Escaped))}");

    /// <summary>Whether the term is a nested part of the record that <paramref name="other"/> is or belongs
    /// to.</summary>
    public static bool IsPart(Term term, Term other) => term.Kind == TermKind.Iri && other.Kind == TermKind.Iri
        && other.Text.StartsWith(RdfNames.DataPrefix, StringComparison.Ordinal)
        && term.Text.StartsWith(other.Text.Split(PartMark)[0] + PartMark, StringComparison.Ordinal);

    /// <summary>Percent-encodes a name; distinct inputs give distinct outputs.</summary>
    internal static string Escaped(string text)
    {
        var escaped = new StringBuilder(text.Length);
        Span<byte> bytes = stackalloc byte[4];
        foreach (var rune in text.EnumerateRunes())
        {
            if (Rune.IsLetterOrDigit(rune) || rune.Value is '_' or '-' or '.')
            {
                escaped.Append(rune);
                continue;
            }
            foreach (var one in bytes[..rune.EncodeToUtf8(bytes)])
                escaped.Append(CultureInfo.InvariantCulture, $"%{one:X2}");
        }
        return escaped.ToString();
    }
}
