using System.Globalization;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>The kinds of RDF terms, in SPARQL's sort order.</summary>
public enum TermKind : byte
{
    Blank,
    Iri,
    Literal,
}

/// <summary>A term dictionary, which resolves numeric ids.</summary>
public interface ITermSource
{
    Term Read(long number);
}

/// <summary>An RDF term (IRI, blank node or literal), without normalisation. A term from an index is loaded lazily,
/// because joins and counts need only its id.</summary>
public sealed class Term : IEquatable<Term>
{
    const int OverheadBytes = 96;

    TermKind _kind;
    int _hash;
    string? _text;
    string _datatype = "";
    string _language = "";

    Term(TermKind kind, string text, string datatype = "", string language = "")
        => (_kind, _text, _datatype, _language) = (kind, text, datatype, language);

    public Term(ITermSource source, long number) => (Source, Number) = (source, number);

    public static Term True { get; } = Literal("true", Xsd.Boolean);

    public static Term False { get; } = Literal("false", Xsd.Boolean);

    /// <summary>The default graph, valid only in the graph position. No real IRI is empty.</summary>
    public static Term DefaultGraph { get; } = Iri("");

    public ITermSource? Source { get; }

    /// <summary>In <see cref="Source"/>.</summary>
    public long Number { get; }

    public TermKind Kind => Whole._kind;

    /// <summary>The IRI, the label, or the lexical form.</summary>
    public string Text => Whole._text!;

    /// <summary>Empty unless it is a literal.</summary>
    public string Datatype => Whole._datatype;

    public string Language => Whole._language;

    public bool IsDefaultGraph => ReferenceEquals(this, DefaultGraph);

    /// <summary>A string, with or without a language.</summary>
    public bool IsText => Datatype == Xsd.String || _language.Length > 0;

    /// <summary>The approximate size in memory.</summary>
    public long Bytes => OverheadBytes + 2L * (Text.Length + _language.Length + (IsText ? 0 : _datatype.Length));

    Term Whole
    {
        get
        {
            if (_text is null && Source!.Read(Number) is var read)
                (_kind, _datatype, _language, _text) = (read._kind, read._datatype, read._language, read._text);
            return this;
        }
    }

    public static Term Iri(string iri) => new(TermKind.Iri, iri);

    public static Term Blank(string label) => new(TermKind.Blank, label);

    public static Term Literal(string text, string datatype = Xsd.String) => new(TermKind.Literal, text, datatype);

    /// <summary>Text in a language, or in none where that is empty.</summary>
    public static Term Tagged(string text, string language) => language.Length == 0
        ? Literal(text)
        : new Term(TermKind.Literal, text, RdfNames.LangString, language.ToLowerInvariant());

    public static Term Of(bool value) => value ? True : False;

    public static Term Of(long value) => Literal(value.ToString(CultureInfo.InvariantCulture), Xsd.Integer);

    public static Term OfTime(long unixMilliseconds) => Literal(
        DateTime.UnixEpoch.AddMilliseconds(Math.Clamp(unixMilliseconds, 0, 253_402_300_799_999))
            .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture), Xsd.DateTime);

    /// <summary>Null for what <see cref="Pack"/> cannot have written.</summary>
    public static Term? Unpack(string packed) => packed switch
    {
        "<" => DefaultGraph,
        ['<', .. var iri] => Iri(iri),
        ['_', .. var label] => Blank(label),
        ['"', .. var text] => Literal(text),
        [var sign, ..] when packed.IndexOf(' ', StringComparison.Ordinal) is > 0 and var gap => sign switch
        {
            '@' => Tagged(packed[(gap + 1)..], packed[1..gap]),
            '#' => Literal(packed[(gap + 1)..], XsdType(packed.AsSpan(1..gap))),
            '^' => Literal(packed[(gap + 1)..], packed[1..gap]),
            _ => null,
        },
        _ => null,
    };

    /// <summary>The canonical stored form: a kind character, any language or datatype and a space, then the
    /// text.</summary>
    public string Pack() => Kind switch
    {
        TermKind.Iri => "<" + _text,
        TermKind.Blank => "_" + _text,
        _ when _language.Length > 0 => $"@{_language} {_text}",
        _ when _datatype == Xsd.String => "\"" + _text,
        _ when _datatype.StartsWith(Xsd.Prefix, StringComparison.Ordinal)
            => $"#{_datatype.AsSpan(Xsd.Prefix.Length)} {_text}",
        _ => $"^{_datatype} {_text}",
    };

    public bool Equals(Term? other) => other is not null && (Source is not null && Source == other.Source
        ? Number == other.Number
        : Text == other.Text && _kind == other._kind && _datatype == other._datatype && _language == other._language);

    public override bool Equals(object? obj) => Equals(obj as Term);

    public override int GetHashCode()
        => _hash != 0 ? _hash : _hash = HashCode.Combine(Text, _language, IsText ? "" : _datatype);

    /// <summary>As N-Triples writes it.</summary>
    public override string ToString() => TermText.Whole(this);

    // The common datatypes share one string, which also compares faster.
    static string XsdType(ReadOnlySpan<char> name) => name switch
    {
        "integer" => Xsd.Integer,
        "decimal" => Xsd.Decimal,
        "double" => Xsd.Double,
        "boolean" => Xsd.Boolean,
        "dateTime" => Xsd.DateTime,
        "date" => Xsd.Date,
        _ => string.Concat(Xsd.Prefix, name),
    };
}

/// <summary>A triple in a graph.</summary>
public readonly record struct Quad(Term Subject, Term Predicate, Term Object, Term Graph)
{
    public Quad(Term subject, Term predicate, Term @object) : this(subject, predicate, @object, Term.DefaultGraph)
    {
    }

    /// <summary>Each term is of a kind that RDF allows in its place.</summary>
    public bool IsLegal
        => Subject.Kind != TermKind.Literal && Predicate.Kind == TermKind.Iri && Graph.Kind != TermKind.Literal;

    /// <summary>The approximate size in memory.</summary>
    public long Bytes => Subject.Bytes + Predicate.Bytes + Object.Bytes + Graph.Bytes;

    /// <summary>A line of N-Quads.</summary>
    public override string ToString()
        => Graph.IsDefaultGraph ? $"{Subject} {Predicate} {Object} ." : $"{Subject} {Predicate} {Object} {Graph} .";
}
