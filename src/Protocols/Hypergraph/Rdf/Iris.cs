using System.Buffers;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Validates and resolves IRIs. They are compared character by character, so <see cref="Uri"/>, which
/// normalises them, is not used.</summary>
static class Iris
{
    /// <summary>The limit of an IRI that a node stores, or that a short text expands to.</summary>
    public const int CharsMax = 16 << 10;

    static readonly SearchValues<char> Forbidden
        = SearchValues.Create([.. Enumerable.Range(0, 33).Select(static code => (char)code), .. "<>\"{}|^`\\"]);

    /// <summary>Well-formed, and within the limit.</summary>
    public static bool IsValid(string iri) => iri.Length <= CharsMax && IsWellFormed(iri);

    /// <summary>Absolute, and without a character that would end it in some format.</summary>
    internal static bool IsWellFormed(string iri) => SchemeLength(iri) > 0 && !iri.AsSpan().ContainsAny(Forbidden);

    /// <summary>Parses an IRI that was given as an option, such as a graph name or a base.</summary>
    /// <exception cref="GraphException">It is not an absolute IRI.</exception>
    public static Term Named(string text)
        => (text.Trim() is ['<', .. var inner, '>'] ? inner : text.Trim()) is var iri && IsValid(iri)
            ? Term.Iri(iri)
            : throw new GraphException(GraphFault.Syntax, $"'{GraphException.Excerpt(text)}' is not an absolute IRI",
                "write one like http://example.org/books or urn:books, without spaces");

    /// <summary>By RFC 3986, 5.2; an absolute one stays as it is. Null for a relative one without a base.</summary>
    public static string? Resolve(string? baseIri, string reference)
    {
        if (SchemeLength(reference) > 0)
            return reference;
        if (baseIri is null)
            return null;
        var scheme = baseIri[..SchemeLength(baseIri)];
        var (host, path, rest) = Split(baseIri[scheme.Length..]);
        var (ownHost, ownPath, ownRest) = Split(reference);
        if (ownHost.Length > 0)
            return scheme + ownHost + WithoutDots(ownPath) + ownRest;
        if (ownPath.Length == 0)
            return scheme + host + path + (ownRest.StartsWith('?') ? "" : rest.Split('#')[0]) + ownRest;
        var folder = ownPath[0] == '/' ? ""
            : host.Length > 0 && path.Length == 0 ? "/"
            : path[..(path.LastIndexOf('/') + 1)];
        return scheme + host + WithoutDots(folder + ownPath) + ownRest;
    }

    public static bool IsForbidden(char c) => Forbidden.Contains(c);

    internal static int IndexOfForbidden(ReadOnlySpan<char> text) => text.IndexOfAny(Forbidden);

    /// <summary>With its colon; 0 where there is none.</summary>
    static int SchemeLength(string iri)
    {
        var at = 0;
        while (at < iri.Length
            && (char.IsAsciiLetter(iri[at]) || (at > 0 && iri[at] is (>= '0' and <= '9') or '+' or '-' or '.')))
            at++;
        return at > 0 && at < iri.Length && iri[at] == ':' ? at + 1 : 0;
    }

    static (string Host, string Path, string Tail) Split(string text)
    {
        var end = text.AsSpan().IndexOfAny('?', '#') is >= 0 and var mark ? mark : text.Length;
        var start = !text.StartsWith("//", StringComparison.Ordinal) ? 0
            : text.IndexOf('/', 2, end - 2) is >= 0 and var slash ? slash
            : end;
        return (text[..start], text[start..end], text[end..]);
    }

    static string WithoutDots(string path)
    {
        var (segments, kept) = (path.Split('/'), new List<string>());
        foreach (var segment in segments)
        {
            if (segment is not ("." or ".."))
                kept.Add(segment);
            else if (segment == ".." && kept.Count > (path[0] == '/' ? 1 : 0))
                kept.RemoveAt(kept.Count - 1);
        }
        if (segments[^1] is "." or "..")
            kept.Add("");
        return string.Join('/', kept);
    }
}
