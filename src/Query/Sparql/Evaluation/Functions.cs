using System.Collections.ObjectModel;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Values;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>The lazily evaluated arguments of a call for one row; null is an error.</summary>
readonly record struct Arguments(IReadOnlyList<Expression> All, Term?[] Row, Scope Scope)
{
    public int Count => All.Count;

    public QueryRun Run => Scope.Run;

    public Term? this[int index] => index < Count ? Scope.Value(All[index], Row) : null;

    /// <summary>Null unless it is a string without a language.</summary>
    public string? Plain(int index) => this[index] is { Datatype: Xsd.String } term ? term.Text : null;
}

/// <param name="Name">An operator, a keyword in capitals, or an IRI.</param>
sealed record Function(string Name, int ArgumentsMin, int ArgumentsMax, Func<Arguments, Term?> Apply)
{
    /// <summary>Each call may give another value.</summary>
    public bool IsRandom => Name is "RAND" or "BNODE" or "UUID" or "STRUUID";
}

/// <summary>The functions and operators of SPARQL 1.1. Null is an error.</summary>
static class Functions
{
    const int Many = int.MaxValue;

    static readonly ReadOnlyDictionary<string, Function> BuiltIn = new(
        Logical().Concat(OnTerms()).Concat(OnNumbers()).Concat(OnTimes()).Concat(OnStrings())
            .ToDictionary(static function => function.Name, StringComparer.OrdinalIgnoreCase));

    public static Function Minus { get; } = Unary("-", Arithmetic.Negate);

    public static Function Plus { get; }
        = Unary("+", static term => Numeric.Of(term)?.ToTerm() ?? Duration.Of(term)?.ToTerm(term.Datatype));

    public static Function? Find(string name) => BuiltIn.GetValueOrDefault(name);

    /// <summary>A cast or qa:position. Any other IRI is an error for each row, as the standard requires.</summary>
    public static Function Named(string iri) => iri == EdgeStatements.PositionFunction
        ? new Function(iri, 0, Many, EdgeFunctions.Position)
        : new(iri, 0, Many, given => given.Count == 1 && given[0] is { } term ? Casts.To(iri, term) : null);

    /// <summary>The effective boolean value; null for an error.</summary>
    public static bool? Truth(Term? term) => ReferenceEquals(term, Term.True) ? true
        : ReferenceEquals(term, Term.False) ? false
        : term is null ? null
        : term.IsText ? term.Text.Length > 0
        : term.Datatype == Xsd.Boolean ? Comparisons.BooleanOf(term) == true
        : Numeric.KindOf(term.Datatype) is null ? null
        : Numeric.Of(term)?.IsTrue ?? Numeric.IsTooLarge(term);

    static Function[] Logical() =>
    [
        new("||", 2, Many, given => Of(Until(true, given, 0, Truth))),
        new("&&", 2, Many, given => Of(Until(false, given, 0, Truth))),
        new("IN", 1, Many, given => Of(Among(given))),
        new("NOT IN", 1, Many, given => Of(!Among(given))),
        new("BOUND", 1, 1, given => Of(given[0] is not null)),
        new("IF", 3, 3, given => Truth(given[0]) is { } truth ? given[truth ? 1 : 2] : null),
        new("COALESCE", 0, Many, Coalesce),
        Unary("!", term => Of(!Truth(term))),
        Binary("=", (left, right) => Of(Comparisons.Equal(left, right))),
        Binary("!=", (left, right) => Of(!Comparisons.Equal(left, right))),
        Ordering("<", order => order < 0),
        Ordering("<=", order => order <= 0),
        Ordering(">", order => order > 0),
        Ordering(">=", order => order >= 0),
    ];

    static Function[] OnTerms() =>
    [
        Binary("SAMETERM", (left, right) => Of(left.Equals(right))),
        Unary("ISIRI", term => Of(term.Kind == TermKind.Iri)),
        Unary("ISURI", term => Of(term.Kind == TermKind.Iri)),
        Unary("ISBLANK", term => Of(term.Kind == TermKind.Blank)),
        Unary("ISLITERAL", term => Of(term.Kind == TermKind.Literal)),
        Unary("ISNUMERIC", term => Of(Numeric.Of(term) is not null || Numeric.IsTooLarge(term))),
        Unary("STR", term => term.Kind == TermKind.Blank ? null : Term.Literal(term.Text)),
        Unary("LANG", term => term.Kind == TermKind.Literal ? Term.Literal(term.Language) : null),
        Unary("DATATYPE", term => term.Kind == TermKind.Literal ? Term.Iri(term.Datatype) : null),
        Binary("STRDT", (text, type) => text.Datatype == Xsd.String
            && type is { Kind: TermKind.Iri, Text: not RdfNames.LangString }
                ? Term.Literal(text.Text, type.Text) : null),
        OfPlain("STRLANG", (text, tag) => LanguageTag.IsValid(tag) ? Term.Tagged(text, tag) : null),
        new("IRI", 1, 1, ToIri),
        new("URI", 1, 1, ToIri),
        new("BNODE", 0, 1, given => given.Count == 0 ? given.Run.Request.Blanks.Fresh()
            : given.Plain(0) is { } label ? given.Run.BlankOf(given.Row, label) : null),
        new("UUID", 0, 0, given => Term.Iri("urn:uuid:" + Uuid(given.Run.Request.Random))),
        new("STRUUID", 0, 0, given => Term.Literal(Uuid(given.Run.Request.Random))),
    ];

    static Function[] OnNumbers() =>
    [
        .. "+-*/".Select(sign => Binary($"{sign}", (left, right) => Arithmetic.Compute(left, sign, right))),
        Unary("ABS", term => Numeric.Of(term)?.Abs().ToTerm()),
        Unary("CEIL", term => Numeric.Of(term)?.Ceiling().ToTerm()),
        Unary("FLOOR", term => Numeric.Of(term)?.Floor().ToTerm()),
        Unary("ROUND", term => Numeric.Of(term)?.Round().ToTerm()),
        new("RAND", 0, 0, given => new Numeric(NumericKind.Double, 0, given.Run.Request.Random.NextDouble()).ToTerm()),
    ];

    static Function[] OnTimes() =>
    [
        new("NOW", 0, 0, given => given.Run.Request.NowTerm),
        OfMoment("YEAR", MomentFields.Year, time => Term.Of(time.Date.Year)),
        OfMoment("MONTH", MomentFields.Month, time => Term.Of(time.Date.Month)),
        OfMoment("DAY", MomentFields.Day, time => Term.Of(time.Date.Day)),
        OfMoment("HOURS", MomentFields.Time, time => Term.Of(time.Hour)),
        OfMoment("MINUTES", MomentFields.Time, time => Term.Of(time.Minute)),
        OfMoment("SECONDS", MomentFields.Time, time => Term.Literal(Numeric.Shortest(time.Seconds % 60), Xsd.Decimal)),
        OfMoment("TZ", MomentFields.None, time => Term.Literal(MomentText.FormatZone(time.Zone))),
        OfMoment("TIMEZONE", MomentFields.None,
            time => time.Zone is { } minutes ? new Duration(0, 60 * minutes).ToTerm(Duration.DayTime) : null),
    ];

    static Function[] OnStrings() =>
    [
        new("CONCAT", 0, Many, SparqlStrings.Concat),
        new("REGEX", 2, 3, SparqlStrings.Matches),
        new("REPLACE", 3, 4, SparqlStrings.Replace),
        new("SUBSTR", 2, 3, SparqlStrings.Substring),
        OfText("STRLEN", text => Term.Of(text.Text.EnumerateRunes().Count())),
        OfText("UCASE", SparqlStrings.Upper),
        OfText("LCASE", SparqlStrings.Lower),
        OfText("ENCODE_FOR_URI", SparqlStrings.EncodeForUri),
        Search("CONTAINS", (text, part) => Term.Of(text.Text.Contains(part, StringComparison.Ordinal))),
        Search("STRSTARTS", (text, part) => Term.Of(text.Text.StartsWith(part, StringComparison.Ordinal))),
        Search("STRENDS", (text, part) => Term.Of(text.Text.EndsWith(part, StringComparison.Ordinal))),
        Search("STRBEFORE", SparqlStrings.Before),
        Search("STRAFTER", SparqlStrings.After),
        OfPlain("LANGMATCHES", (tag, range) => Of(SparqlStrings.LanguageMatches(tag, range))),
        Hash("MD5"), Hash("SHA1"), Hash("SHA256"), Hash("SHA384"), Hash("SHA512"),
    ];

    static Function Unary(string name, Func<Term, Term?> apply)
        => new(name, 1, 1, given => given[0] is { } term ? apply(term) : null);

    static Function Binary(string name, Func<Term, Term, Term?> apply)
        => new(name, 2, 2, given => given[0] is { } left && given[1] is { } right ? apply(left, right) : null);

    static Function Ordering(string name, Func<double, bool> holds)
        => Binary(name, (left, right) => Comparisons.Order(left, right) is { } order ? Term.Of(holds(order)) : null);

    static Function OfMoment(string name, MomentFields needed, Func<Moment, Term?> apply)
        => Unary(name, term => Moment.Of(term) is { } time && time.Has(needed) ? apply(time) : null);

    static Function OfText(string name, Func<Term, Term> apply)
        => Unary(name, term => term.IsText ? apply(term) : null);

    static Function OfPlain(string name, Func<string, string, Term?> apply) => new(name, 2, 2,
        given => given.Plain(0) is { } left && given.Plain(1) is { } right ? apply(left, right) : null);

    /// <summary>The part must have the language of the text, or none.</summary>
    static Function Search(string name, Func<Term, string, Term> apply) => Binary(name, (text, part)
        => text.IsText && part.IsText && (part.Language.Length == 0 || part.Language == text.Language)
            ? apply(text, part.Text) : null);

    static Function Hash(string name)
        => Unary(name, term => term.Datatype == Xsd.String ? SparqlStrings.Hash(name, term.Text) : null);

    static Term? Of(bool? truth) => truth is null ? null : Term.Of(truth.Value);

    /// <summary>Three-valued short circuit: one argument with the given value decides, despite errors in the
    /// others.</summary>
    static bool? Until(bool so, Arguments given, int first, Func<Term?, bool?> test)
    {
        var hasError = false;
        for (var i = first; i < given.Count; i++)
        {
            var truth = test(given[i]);
            if (truth == so)
                return so;
            hasError |= truth is null;
        }
        return hasError ? null : !so;
    }

    static bool? Among(Arguments given)
    {
        var sought = given[0];
        return Until(true, given, 1, term => sought is null || term is null ? null : Comparisons.Equal(sought, term));
    }

    static Term? Coalesce(Arguments given)
        => Enumerable.Range(0, given.Count).Select(i => given[i]).OfType<Term>().FirstOrDefault();

    /// <summary>Version 4.</summary>
    static string Uuid(Random random)
    {
        var hex = random.GetHexString(30, lowercase: true);
        return $"{hex[..8]}-{hex[8..12]}-4{hex[12..15]}-{"89ab"[random.Next(4)]}{hex[15..18]}-{hex[18..]}";
    }

    static Term? ToIri(Arguments given)
        => given[0] is ({ Kind: TermKind.Iri } or { Datatype: Xsd.String }) and var term
            && Iris.Resolve(given.Run.Base, term.Text) is { } iri && Iris.IsValid(iri) ? Term.Iri(iri) : null;
}
