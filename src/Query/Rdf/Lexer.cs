using System.Globalization;
using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Rdf;

enum TokenKind
{
    End,
    Iri,

    /// <summary>prefix:local.</summary>
    Name,
    Blank,
    Variable,

    /// <summary>In one pair of double quotes, the only form that N-Triples has.</summary>
    PlainString,
    OtherString,

    /// <summary>What follows an @.</summary>
    Tag,
    Integer,
    Decimal,
    Double,
    Word,
    Sign,
}

/// <param name="Text">Without delimiters, and with escapes resolved.</param>
readonly record struct Token(TokenKind Kind, string Text, long Line, long Column)
{
    public bool IsNumber => Kind is TokenKind.Integer or TokenKind.Decimal or TokenKind.Double;

    public bool IsString => Kind is TokenKind.PlainString or TokenKind.OtherString;

    /// <summary>Matches punctuation or a keyword, ignoring case.</summary>
    public bool Is(string text)
        => Kind is TokenKind.Sign or TokenKind.Word && Text.Equals(text, StringComparison.OrdinalIgnoreCase);

    public bool IsAny(params ReadOnlySpan<string> texts)
        => Kind is TokenKind.Sign or TokenKind.Word && texts.Contains(Text, StringComparer.OrdinalIgnoreCase);

    public GraphException Fault(string what, string hint = "")
        => new(GraphFault.Syntax, $"line {Line}, column {Column}: {what}", hint);
}

/// <summary>A streaming lexer for SPARQL and the Turtle family. It holds one token at a time, so input may have
/// any length.</summary>
sealed class Lexer(TextReader input)
{
    const int TokenCharsMax = 1 << 20;
    const int End = -1;

    readonly StringBuilder _text = new();
    char[] _buffer = new char[4096];
    int _at;
    int _filled;
    long _line = 1;
    long _column = 1;
    Token _start;

    public Token Next()
    {
        SkipSpace();
        _text.Clear();
        _start = new Token(TokenKind.End, "", _line, _column);
        if (Peek() == '<' && TakePlainIri() is { } iri)
            return _start with { Kind = TokenKind.Iri, Text = iri };
        var kind = Peek() switch
        {
            End => TokenKind.End,
            '<' when IsIriAhead() => Iri(),
            '"' or '\'' => Quoted(),
            '?' or '$' when BeginsLabel(Peek(1)) => Run(TokenKind.Variable, static c => c != '-' && IsInName(c)),
            '@' => Run(TokenKind.Tag, static c => c == '-' || char.IsAsciiLetterOrDigit((char)c)),
            '_' when Peek(1) == ':' && BeginsLabel(Peek(2)) => Blank(),
            var c when IsNumberAt(c is '+' or '-' ? 1 : 0) => Number(),
            var c when c == ':' || IsLetter(c) => NameOrWord(),
            _ => Sign(),
        };
        return _start with { Kind = kind, Text = _text.ToString() };
    }

    static bool IsDigit(int c) => c is >= '0' and <= '9';

    // PN_CHARS_BASE; the surrogates are those of U+10000 to U+EFFFF.
    static bool IsLetter(int c) => c is (>= 'a' and <= 'z') or (>= 'A' and <= 'Z')
        or (>= 0xC0 and <= 0x2FF and not (0xD7 or 0xF7)) or (>= 0x370 and <= 0x1FFF and not 0x37E) or 0x200C or 0x200D
        or (>= 0x2070 and <= 0x218F) or (>= 0x2C00 and <= 0x2FEF) or (>= 0x3001 and <= 0xDB7F)
        or (>= 0xDC00 and <= 0xDFFF) or (>= 0xF900 and <= 0xFDCF) or (>= 0xFDF0 and <= 0xFFFD);

    static bool BeginsLabel(int c) => IsLetter(c) || IsDigit(c) || c == '_';

    static bool IsInName(int c) => BeginsLabel(c) || c is '-' or 0xB7 or (>= 0x300 and <= 0x36F) or 0x203F or 0x2040;

    static bool IsInLocal(int c) => IsInName(c) || c is ':' or '%' or '\\';

    // Also skips non-breaking spaces (text pasted from web pages) and byte order marks (concatenated files).
    void SkipSpace()
    {
        for (var isComment = false; Peek() is var c and not End; Skip())
        {
            isComment = c == '#' || (isComment && c is not ('\n' or '\r'));
            if (!isComment && c is not (' ' or '\t' or '\n' or '\r' or 0xA0 or 0xFEFF))
                return;
        }
    }

    /// <summary>Most of a large document is IRIs that are in the buffer and have no escapes.</summary>
    string? TakePlainIri()
    {
        var rest = _buffer.AsSpan((_at + 1).._filled);
        var length = Iris.IndexOfForbidden(rest);
        if (length is < 0 or > Iris.CharsMax || rest[length] != '>')
            return null;
        (_at, _column) = (_at + length + 2, _column + length + 2);
        return new string(rest[..length]);
    }

    bool IsIriAhead()
    {
        var ahead = 1;
        while (Peek(ahead) is var c and not End && (c == '\\' || !Iris.IsForbidden((char)c)))
            ahead++;
        return Peek(ahead) == '>';
    }

    TokenKind Iri()
    {
        Skip();
        while (Peek() is var c and not '>')
        {
            if (c == '\\') CodePoint();
            else Keep();
        }
        Skip();
        return TokenKind.Iri;
    }

    TokenKind Quoted()
    {
        var quote = Peek();
        var isLong = Peek(1) == quote && Peek(2) == quote;
        Skip(isLong ? 3 : 1);
        while (Peek() is var c && (c != quote || (isLong && (Peek(1) != quote || Peek(2) != quote))))
        {
            if (c == End || (!isLong && c is '\n' or '\r'))
                throw _start.Fault("unterminated string", "close it; use \"\"\" around a multi-line string");
            if (c == '\\') Escape();
            else Keep();
        }
        Skip(isLong ? 3 : 1);
        return quote == '"' && !isLong ? TokenKind.PlainString : TokenKind.OtherString;
    }

    void Escape()
    {
        var known = "tbnrf\"'\\".IndexOf((char)Peek(1), StringComparison.Ordinal);
        if (known < 0)
        {
            CodePoint();
            return;
        }
        Append("\t\b\n\r\f\"'\\"[known]);
        Skip(2);
    }

    void CodePoint()
    {
        var digits = Peek(1) switch { 'u' => 4, 'U' => 8, _ => 0 };
        if (Peek(digits + 1) == End || !uint.TryParse(_buffer.AsSpan(_at + 2, digits), NumberStyles.AllowHexSpecifier,
            CultureInfo.InvariantCulture, out var code))
            throw FaultHere("invalid escape", @"write a backslash as \\, a character as \u00E9 or \U0001F600");
        if (!Rune.TryCreate(code, out var rune))
            throw FaultHere($"U+{code:X4} is not a valid character", @"above U+FFFF use one escape, like \U0001F600");
        foreach (var c in rune.ToString())
            Append(c);
        Skip(digits + 2);
    }

    TokenKind Run(TokenKind kind, Func<int, bool> belongs)
    {
        Skip();
        while (belongs(Peek()))
            Keep();
        return kind;
    }

    TokenKind Blank()
    {
        Skip(2);
        Keep(NameLength());
        return TokenKind.Blank;
    }

    bool IsNumberAt(int ahead) => IsDigit(Peek(ahead)) || (Peek(ahead) == '.' && IsDigit(Peek(ahead + 1)));

    bool IsExponentAt(int ahead)
        => Peek(ahead) is 'e' or 'E' && IsDigit(Peek(ahead + (Peek(ahead + 1) is '+' or '-' ? 2 : 1)));

    TokenKind Number()
    {
        Digits(Peek() is '+' or '-' ? 1 : 0);
        var hasPoint = Peek() == '.' && (IsDigit(Peek(1)) || IsExponentAt(1));
        if (hasPoint)
            Digits(1);
        if (!IsExponentAt(0))
            return hasPoint ? TokenKind.Decimal : TokenKind.Integer;
        Digits(2);
        return TokenKind.Double;
    }

    void Digits(int before)
    {
        Keep(before);
        while (IsDigit(Peek()))
            Keep();
    }

    /// <summary>A name may have dots, but not at its end.</summary>
    int NameLength()
    {
        var length = 0;
        for (var ahead = 0; Peek(ahead) is var c && (c == '.' || IsInName(c)); ahead++)
            length = c == '.' ? length : ahead + 1;
        return length;
    }

    TokenKind NameOrWord()
    {
        var length = NameLength();
        if (Peek(length) != ':')
        {
            while (BeginsLabel(Peek()))
                Keep();
            return TokenKind.Word;
        }
        Keep(length + 1);
        if (BeginsLabel(Peek()) || Peek() is ':' or '%' or '\\')
            Local();
        return TokenKind.Name;
    }

    void Local()
    {
        while (true)
        {
            var dots = 0;
            while (Peek(dots) == '.')
                dots++;
            if (!IsInLocal(Peek(dots)))
                return;
            Keep(dots);
            if (Peek() == '%' && !(char.IsAsciiHexDigit((char)Peek(1)) && char.IsAsciiHexDigit((char)Peek(2))))
                throw FaultHere("two hexadecimal digits must follow a % in a name");
            if (Peek() == '\\')
            {
                if (!"_~.-!$&'()*+,;=/?#@%".Contains((char)Peek(1), StringComparison.Ordinal))
                    throw FaultHere("a name cannot have this escape", "write the whole IRI between < and >");
                Skip();
            }
            Keep();
        }
    }

    TokenKind Sign()
    {
        var isPair = (Peek(), Peek(1)) is ('^', '^') or ('&', '&') or ('|', '|') or ('!' or '<' or '>', '=')
            or ( >= 0xD800 and <= 0xDBFF, not End);
        Keep(isPair ? 2 : 1);
        return TokenKind.Sign;
    }

    GraphException FaultHere(string what, string hint = "")
        => (_start with { Line = _line, Column = _column }).Fault(what, hint);

    GraphException TooLong() => new(GraphFault.TooLarge,
        $"line {_start.Line}, column {_start.Column}: this token has more than {TokenCharsMax} characters");

    void Append(char c)
    {
        if (_text.Length == TokenCharsMax)
            throw TooLong();
        _text.Append(c);
    }

    void Keep(int count = 1)
    {
        for (; count > 0; count--)
        {
            Append(_buffer[_at]);
            Skip();
        }
    }

    void Skip(int count = 1)
    {
        for (; count > 0; count--)
        {
            var c = _buffer[_at++];
            (_line, _column) = c == '\n' || (c == '\r' && Peek() != '\n') ? (_line + 1, 1) : (_line, _column + 1);
        }
    }

    int Peek(int ahead = 0) => _at + ahead < _filled || Fill(ahead) ? _buffer[_at + ahead] : End;

    bool Fill(int ahead)
    {
        if (ahead >= TokenCharsMax)
            throw TooLong();
        var room = ahead >= _buffer.Length / 2 ? new char[2 * _buffer.Length] : _buffer;
        _buffer.AsSpan(_at.._filled).CopyTo(room);
        (_buffer, _filled, _at) = (room, _filled - _at, 0);
        try
        {
            _filled += input.ReadBlock(_buffer.AsSpan(_filled));
        }
        catch (DecoderFallbackException)
        {
            throw SavedText.NotUnicode($"the text, at line {_line} or soon after it,");
        }
        return ahead < _filled;
    }
}
