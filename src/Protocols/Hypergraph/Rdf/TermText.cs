using System.Buffers;
using System.Globalization;
using System.Text;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Terms in messages, plans and listings.</summary>
static class TermText
{
    // Includes terminal control characters. Both Turtle and JSON accept the escapes.
    static readonly SearchValues<char> Escaped = SearchValues.Create(
        [.. Enumerable.Range(0, 0xA0).Select(static code => (char)code).Where(char.IsControl), .. "\"\\\u2028\u2029"]);

    /// <summary>As N-Triples has it.</summary>
    public static string Whole(Term term) => term.Kind switch
    {
        TermKind.Iri => $"<{term.Text}>",
        TermKind.Blank => "_:" + term.Text,
        _ when term.Language.Length > 0 => $"{Quoted(term.Text)}@{term.Language}",
        _ when term.IsText => Quoted(term.Text),
        _ => $"{Quoted(term.Text)}^^<{term.Datatype}>",
    };

    /// <summary>The display form, abbreviated with the predefined prefixes.</summary>
    public static string Prefixed(Term term)
    {
        foreach (var (name, iri) in term.Kind == TermKind.Iri ? RdfNames.Known : [])
        {
            if (term.Text.StartsWith(iri, StringComparison.Ordinal))
                return $"{name}:{term.Text.AsSpan(iri.Length)}";
        }
        return term.Datatype is Xsd.Integer or Xsd.Decimal or Xsd.Boolean ? term.Text : Whole(term);
    }

    /// <summary>A quoted string that is valid in both Turtle and JSON.</summary>
    public static string Quoted(string text)
    {
        if (!text.AsSpan().ContainsAny(Escaped))
            return $"\"{text}\"";
        var quoted = new StringBuilder("\"", text.Length + 16);
        foreach (var c in text)
        {
            if (!Escaped.Contains(c))
                quoted.Append(c);
            else if ("\"\\\n\r\t".IndexOf(c, StringComparison.Ordinal) is >= 0 and var known)
                quoted.Append('\\').Append("\"\\nrt"[known]);
            else
                quoted.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:X4}");
        }
        return quoted.Append('"').ToString();
    }

    /// <summary>Writes <see cref="Quoted"/>, without a copy if nothing needs an escape.</summary>
    internal static void WriteQuoted(string text, TextWriter output)
    {
        if (text.AsSpan().ContainsAny(Escaped))
        {
            output.Write(Quoted(text));
            return;
        }
        output.Write('"');
        output.Write(text);
        output.Write('"');
    }
}
