using System.Collections.ObjectModel;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Storage.Rdf;
using QuilActors.Storage.Sparql.Values;
using VDS.RDF.Nodes;
using VDS.RDF.Query.Expressions;
using VDS.RDF.Query.Expressions.Arithmetic;
using VDS.RDF.Query.Expressions.Comparison;
using VDS.RDF.Query.Expressions.Functions.XPath;
using VDS.RDF.Query.Expressions.Functions.XPath.Cast;
using VDS.RDF.Query.Expressions.Primary;

namespace QuilActors.Storage.Sparql.Evaluation;

/// <summary>The lazily evaluated arguments of a call for one row; null is an error.</summary>
readonly record struct Arguments(IReadOnlyList<Expression> All, Term?[] Row, Scope Scope)
{
    public int Count => All.Count;

    public QueryRun Run => Scope.Run;

    public Term? this[int index] => index < Count ? Scope.Value(All[index], Row) : null;

    /// <summary>Null unless it is a string without a language.</summary>
    public string? Plain(int index) => this[index] is { Datatype: Xsd.String } term ? term.Text : null;
}

sealed record Function(string Name, Func<Arguments, Term?> Apply)
{
    /// <summary>Each call may give another value.</summary>
    public bool IsRandom => Name is "RAND" or "BNODE" or "UUID" or "STRUUID";
}

/// <summary>SPARQL functions and operators. They come from dotNetRdf, except those replaced here for a stated
/// reason.</summary>
static class Functions
{
    static readonly VariableTerm Any = new("?any");
    static readonly LibraryCall Equality = new(new EqualsExpression(Any, Any));
    static readonly LibraryCall Boolean = new(new BooleanFunction(Any));

    static readonly ReadOnlyDictionary<string, LibraryCall> Arithmetic
        = new Dictionary<string, LibraryCall>
        {
            ["+"] = new(new AdditionExpression(Any, Any)),
            ["-"] = new(new SubtractionExpression(Any, Any)),
            ["*"] = new(new MultiplicationExpression(Any, Any)),
            ["/"] = new(new DivisionExpression(Any, Any)),
        }.AsReadOnly();

    static readonly ReadOnlyDictionary<string, Func<Arguments, Term?>> Replaced = new(MakeReplaced());

    static Dictionary<string, Func<Arguments, Term?>> MakeReplaced() => new()
    {
        // These evaluate arguments lazily or tolerate errors in them.
        ["||"] = given => Of(Until(true, given, 0, Truth)),
        ["&&"] = given => Of(Until(false, given, 0, Truth)),
        ["IN"] = given => Of(Among(given)),
        ["NOT IN"] = given => Of(!Among(given)),
        ["BOUND"] = given => Of(given[0] is not null),
        ["IF"] = given => Truth(given[0]) is { } truth ? given[truth ? 1 : 2] : null,
        ["COALESCE"] = given => Enumerable.Range(0, given.Count).Select(i => given[i]).OfType<Term>().FirstOrDefault(),

        // These depend on the request.
        ["NOW"] = given => given.Run.Request.NowTerm,
        ["RAND"] = given => Nodes.TermOf(new DoubleNode(given.Run.Request.Random.NextDouble())),
        ["BNODE"] = given => given.Count == 0 ? given.Run.Request.Blanks.Fresh()
            : given.Plain(0) is { } label ? given.Run.BlankOf(given.Row, label) : null,
        ["IRI"] = ToIri,
        ["URI"] = ToIri,

        // These need the exact lexical form.
        ["STR"] = ToText,
        [Xsd.String] = ToText,
        ["SAMETERM"] = given => given[0] is { } left && given[1] is { } right ? Of(left.Equals(right)) : null,

        // These could use unbounded time or memory.
        ["CONCAT"] = SparqlStrings.Concat,
        ["REGEX"] = SparqlStrings.Matches,
        ["REPLACE"] = SparqlStrings.Replace,

        // The library would give a time the zone of this machine.
        [Xsd.DateTime] = given => ToTime(given[0], Xsd.DateTime),
        [Xsd.Date] = given => ToTime(given[0], Xsd.Date),

        // The library counts UTF-16 code units, or returns its result in the language tag.
        ["SUBSTR"] = SparqlStrings.Substring,
        ["STRLEN"] = given => given[0] is { IsText: true } text ? Term.Of(text.Text.EnumerateRunes().Count()) : null,
        ["ENCODE_FOR_URI"] = given => given[0] is { IsText: true } text ? SparqlStrings.EncodeForUri(text) : null,
        ["TZ"] = given => given[0] is { Datatype: Xsd.DateTime or Xsd.Date } time ? Term.Literal(ZoneOf(time)) : null,
    };

    /// <summary>Resolves a function. One outside SPARQL 1.1 evaluates to an error for each row, as the standard
    /// requires; the library's extensions are not used because they ignore budgets.</summary>
    public static Function Of(ISparqlExpression call)
    {
        var isNamed = call.Functor.Contains(':', StringComparison.Ordinal);
        var name = isNamed ? Nodes.Unwrapped(call.Functor) : call.Functor.ToUpperInvariant();
        return new Function(name, Replaced.GetValueOrDefault(name) ?? (isNamed && call is not BaseCast ? _ => null
            : call is BaseBinaryExpression && Arithmetic.ContainsKey(name) ? given => Compute(given[0], name, given[1])
            : OfValues(name, new LibraryCall(call))));
    }

    /// <summary>The effective boolean value; null for an error.</summary>
    public static bool? Truth(Term? term) => ReferenceEquals(term, Term.True) ? true
        : ReferenceEquals(term, Term.False) ? false
        : term is null ? null
        : Boolean.Apply(Nodes.ValueOf(term))?.AsBoolean();

    public static double? NumberOf(Term? term)
        => term is not null && Nodes.ValueOf(term) is NumericNode number ? number.AsDouble() : null;

    /// <summary>Arithmetic. The library silently overflows at 2^63 and does not return whole quotients as
    /// decimals.</summary>
    public static Term? Compute(Term? left, string sign, Term? right)
    {
        if (left is null || right is null)
            return null;
        var (x, y) = (Nodes.ValueOf(left), Nodes.ValueOf(right));
        var isWhole = x.NumericType == SparqlNumericType.Integer && y.NumericType == SparqlNumericType.Integer;
        return Arithmetic[sign].Apply(isWhole ? new DecimalNode(x.AsDecimal()) : x, y) switch
        {
            null => null,
            LongNode quotient => Term.Literal(quotient.Value + ".0", Xsd.Decimal),
            DecimalNode whole when isWhole && sign != "/" => Term.Literal(whole.Value.Split('.')[0], Xsd.Integer),
            var value => Nodes.TermOf(value),
        };
    }

    static Func<Arguments, Term?> OfValues(string name, LibraryCall call) => given =>
    {
        var terms = new Term[given.Count];
        for (var i = 0; i < terms.Length; i++)
        {
            if (given[i] is not { } term)
                return null;
            terms[i] = term;
        }
        return name switch
        {
            "<" or "<=" or ">" or ">=" or "=" or "!=" => Compare(name, call, terms),
            // The library reads "1,5" as 15.
            Xsd.Decimal or Xsd.Float or Xsd.Double when terms[0].Text.AsSpan().ContainsAny(",(¤") => null,
            Xsd.Integer => call.Apply([Truncated(terms[0])]),
            // Halves round towards positive infinity.
            "ROUND" when NumberOf(terms[0]) % 1 == -0.5 => Compute(call.Apply(terms), "+", Term.Of(1)),
            _ => call.Apply(terms),
        };
    };

    /// <summary>Corrects two library behaviours: it treats NaN as the smallest number and equal to itself, and cannot
    /// order a time without a zone against one with a zone. Here a missing zone means UTC.</summary>
    static Term? Compare(string sign, LibraryCall call, Term[] terms)
        => Array.Exists(terms, static term => term is { Text: "NaN", Datatype: Xsd.Double or Xsd.Float })
            ? Of(sign == "!=")
            : call.Apply(Array.ConvertAll(terms, static term => term.Datatype == Xsd.DateTime && ZoneOf(term) is ""
                ? Term.Literal(term.Text + "Z", Xsd.DateTime)
                : term));

    /// <summary>The library would round.</summary>
    static Term Truncated(Term term) => Nodes.ValueOf(term) switch
    {
        DecimalNode exact => Nodes.TermOf(new DecimalNode(decimal.Truncate(exact.AsDecimal()))),
        (DoubleNode or FloatNode) and var near => Nodes.TermOf(new DoubleNode(Math.Truncate(near.AsDouble()))),
        _ => term,
    };

    static Term? ToTime(Term? term, string datatype)
    {
        if (term?.Datatype is not (Xsd.String or Xsd.Date or Xsd.DateTime)
            || term.Text is not [_, _, _, _, '-', _, _, '-', _, _, ..])
            return null;
        var (day, rest) = (term.Text[..10], term.Text[10..]);
        var time = Term.Literal(
            day + (datatype == Xsd.Date ? ZoneOf(term) : rest == ZoneOf(term) ? "T00:00:00" + rest : rest), datatype);
        return (rest == ZoneOf(term) || rest[0] == 'T') && Nodes.ValueOf(time) is DateTimeNode ? time : null;
    }

    static string ZoneOf(Term time)
        => time.Text switch { [.., 'Z'] => "Z", [.., '+' or '-', _, _, ':', _, _] => time.Text[^6..], _ => "" };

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
        return Until(true, given, 1, term => sought is null || term is null ? null
            : sought.Kind != TermKind.Literal ? sought.Equals(term)
            : Truth(Equality.Apply([sought, term])));
    }

    static Term? ToText(Arguments given)
        => given[0] is { Kind: not TermKind.Blank } term ? Term.Literal(term.Text) : null;

    static Term? ToIri(Arguments given)
        => given[0] is ({ Kind: TermKind.Iri } or { Datatype: Xsd.String }) and var term
            && Iris.Resolve(given.Run.Base, term.Text) is { } iri && Iris.IsValid(iri) ? Term.Iri(iri) : null;
}
