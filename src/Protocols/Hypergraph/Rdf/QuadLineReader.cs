using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Reads N-Quads that a program wrote, straight from UTF-8 to numbered terms. Each line is one statement, and
/// blank nodes keep their identity from one text to the next. Users' files need the parsers of Query, which explain
/// their errors.</summary>
sealed class QuadLineReader
{
    public const int LineBytesMax = 1 << 20;

    const int Invalid = TermTable.Missing;

    static readonly SearchValues<byte> IriEnds = SearchValues.Create(
        [.. Enumerable.Range(0, 128).Where(static code => Iris.IsForbidden((char)code)).Select(static c => (byte)c)]);

    static readonly SearchValues<byte> InScheme
        = SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+-."u8);

    static readonly SearchValues<byte> InLanguage
        = SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-"u8);

    readonly QuadSet _quads = new();
    readonly ArrayBufferWriter<byte> _unescaped = new();
    readonly TermTable _terms;
    readonly int _string;

    QuadLineReader()
    {
        _terms = _quads.Store.Terms;
        _string = _terms.Add(Term.Iri(Xsd.String));
    }

    /// <returns>Null if a line is malformed.</returns>
    public static QuadSet? Read(ReadOnlySpan<byte> lines)
        => new QuadLineReader() is var reader && reader.TakeLines(lines) ? reader._quads : null;

    /// <summary>Reads exactly <paramref name="length"/> bytes.</summary>
    /// <returns>Null if a line is malformed, the stream is shorter, or it has too many statements.</returns>
    public static QuadSet? Read(Stream lines, long length, int statementsMax = int.MaxValue)
    {
        var (reader, buffer, kept) = (new QuadLineReader(), new byte[Math.Min(length, LineBytesMax)], 0);
        while (length > 0)
        {
            var wanted = (int)Math.Min(length, buffer.Length - kept);
            if (wanted == 0 || lines.ReadAtLeast(buffer.AsSpan(kept, wanted), wanted, false) < wanted)
                return null;
            var filled = buffer.AsSpan(0, kept + wanted);
            var whole = filled.LastIndexOf((byte)'\n') + 1;
            if (!reader.TakeLines(filled[..whole]) || reader._quads.Count > statementsMax)
                return null;
            filled[whole..].CopyTo(buffer);
            (kept, length) = (filled.Length - whole, length - wanted);
        }
        return kept == 0 ? reader._quads : null;
    }

    static void SkipSpace(ref ReadOnlySpan<byte> rest)
    {
        while (rest is [(byte)' ' or (byte)'\t', ..])
            rest = rest[1..];
    }

    static bool IsAbsolute(ReadOnlySpan<byte> iri) => iri.IndexOfAnyExcept(InScheme) is > 0 and var colon
        && iri[colon] == ':' && char.IsAsciiLetter((char)iri[0]);

    bool TakeLines(ReadOnlySpan<byte> rest)
    {
        if (!Utf8.IsValid(rest))
            return false;
        while (!rest.IsEmpty)
        {
            if (!TakeLine(ref rest))
                return false;
        }
        return true;
    }

    bool TakeLine(ref ReadOnlySpan<byte> rest)
    {
        SkipSpace(ref rest);
        var (subject, predicate) = (Resource(ref rest), Iri(ref rest));
        var value = rest is [(byte)'"', ..] ? Literal(ref rest) : Resource(ref rest);
        var graph = rest is [(byte)'.', ..] ? TermTable.DefaultGraph : Resource(ref rest);
        var quad = new NumberedQuad(subject, predicate, value, graph);
        if (quad.HasMissingTerm || rest is not [(byte)'.', ..])
            return false;
        rest = rest[1..];
        SkipSpace(ref rest);
        if (rest is not [(byte)'\n', ..])
            return false;
        rest = rest[1..];
        _quads.Store.Add(quad);
        return true;
    }

    int Resource(ref ReadOnlySpan<byte> rest)
    {
        if (rest is not [(byte)'_', (byte)':', .. var tail])
            return Iri(ref rest);
        var label = tail[..Math.Max(0, tail.IndexOfAny(" \t<\n"u8))].TrimEnd((byte)'.');
        rest = tail[label.Length..];
        SkipSpace(ref rest);
        return BlankLabels.IsValid(label) ? _terms.Add(new TermKey(TermKey.Blank, BlankLabels.ToOwn(label))) : Invalid;
    }

    int Iri(ref ReadOnlySpan<byte> rest)
    {
        if (rest is not [(byte)'<', .. var tail] || tail.IndexOfAny(IriEnds) is not (>= 0 and var end))
            return Invalid;
        var iri = tail[..end];
        if (tail[end] == '\\')
        {
            end = tail.IndexOf((byte)'>');
            if (end < 0 || Unescape(tail[..end], "") is not { } plain || plain.AsSpan().ContainsAny(IriEnds))
                return Invalid;
            iri = plain;
        }
        if (tail[end] != '>' || !IsAbsolute(iri))
            return Invalid;
        rest = tail[(end + 1)..];
        SkipSpace(ref rest);
        return _terms.Add(new TermKey(TermKey.Iri, iri));
    }

    int Literal(ref ReadOnlySpan<byte> rest)
    {
        var (end, isEscaped) = (1, false);
        while (true)
        {
            if (end > rest.Length || rest[end..].IndexOfAny("\"\\\n\r"u8) is not (>= 0 and var plain))
                return Invalid;
            end += plain;
            if (rest[end] != '\\')
                break;
            (end, isEscaped) = (end + 2, true);
        }
        var text = rest[1..end];
        var unescaped = isEscaped ? Unescape(text, "tbnrf\"'\\") : null;
        if (rest[end] != '"' || (isEscaped && unescaped is null))
            return Invalid;
        rest = rest[(end + 1)..];
        return Head(ref rest) is { } head ? _terms.Add(new TermKey(head, isEscaped ? unescaped : text)) : Invalid;
    }

    /// <summary>Reads what follows a literal's text; null if that is malformed.</summary>
    int? Head(ref ReadOnlySpan<byte> rest)
    {
        if (rest is [(byte)'^', (byte)'^', ..])
        {
            rest = rest[2..];
            var datatype = Iri(ref rest);
            return datatype == Invalid ? null : datatype == _string ? TermKey.PlainLiteral : datatype;
        }
        var head = TermKey.PlainLiteral;
        if (rest is [(byte)'@', .. var tail])
        {
            var tag = tail[..Math.Max(0, tail.IndexOfAnyExcept(InLanguage))];
            var lower = _unescaped.GetSpan(tag.Length)[..tag.Length];
            Ascii.ToLower(tag, lower, out _);
            var known = _terms.Count;
            head = _terms.Add(new TermKey(TermKey.Language, lower));
            if (head >= known && !LanguageTag.IsValid(Encoding.ASCII.GetString(tag)))
                return null;
            rest = tail[tag.Length..];
        }
        SkipSpace(ref rest);
        return head;
    }

    /// <param name="letters">The escapes that are allowed besides those of code points.</param>
    byte[]? Unescape(ReadOnlySpan<byte> text, string letters)
    {
        _unescaped.ResetWrittenCount();
        while (text.IndexOf((byte)'\\') is >= 0 and var at)
        {
            _unescaped.Write(text[..at]);
            text = text[(at + 1)..];
            var digits = text switch { [(byte)'u', ..] => 4, [(byte)'U', ..] => 8, _ => 0 };
            if (text.Length <= digits)
                return null;
            if (letters.IndexOf((char)text[0], StringComparison.Ordinal) is >= 0 and var known)
                _unescaped.Write("\t\b\n\r\f\"'\\"u8.Slice(known, 1));
            else if (uint.TryParse(text.Slice(1, digits), NumberStyles.AllowHexSpecifier, null, out var code)
                && Rune.TryCreate(code, out var rune))
                _unescaped.Advance(rune.EncodeToUtf8(_unescaped.GetSpan(4)));
            else
                return null;
            text = text[(digits + 1)..];
        }
        _unescaped.Write(text);
        return _unescaped.WrittenSpan.ToArray();
    }
}
