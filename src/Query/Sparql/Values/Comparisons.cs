using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Values;

/// <summary>SPARQL's comparisons by value. Null is a type error.</summary>
static class Comparisons
{
    public static bool? BooleanOf(Term term) => term.Datatype != Xsd.Boolean ? null
        : term.Text switch { "true" or "1" => true, "false" or "0" => false, _ => null };

    public static bool? Equal(Term left, Term right)
    {
        if (right.Kind != TermKind.Literal || left.Kind != TermKind.Literal
            || left.Language.Length + right.Language.Length > 0)
            return left.Equals(right);
        if (Duration.Of(left) is { } one && Duration.Of(right) is { } other)
            return one == other;
        if (Order(left, right) is { } order)
            return order == 0;
        // Different literals of an unknown datatype may still have the same value.
        return left.Equals(right) ? true : HasValue(left) && HasValue(right) ? false : null;
    }

    /// <summary>Negative, zero or positive; NaN if either term is.</summary>
    public static double? Order(Term left, Term right)
    {
        if (left.IsText)
            return right.IsText && left.Language == right.Language ? ByCodePoint(left.Text, right.Text) : null;
        if (Numeric.Of(left) is { } number)
            return Numeric.Of(right) is { } other ? number.Compare(other) : null;
        if (Moment.Of(left) is { } time)
            return Moment.Of(right) is { } other && time.Fields == other.Fields ? time.Utc.CompareTo(other.Utc) : null;
        if (Duration.Of(left) is { } duration)
            return Duration.Of(right) is { } other ? duration.Compare(other) : null;
        return BooleanOf(left) is { } first && BooleanOf(right) is { } second ? first.CompareTo(second) : null;
    }

    /// <summary>An ordinal comparison would put characters above U+FFFF before U+E000.</summary>
    public static int ByCodePoint(string left, string right)
    {
        var at = left.AsSpan().CommonPrefixLength(right.AsSpan());
        return at == left.Length || at == right.Length ? left.Length - right.Length : Rank(left[at]) - Rank(right[at]);

        static int Rank(char unit) => char.IsSurrogate(unit) ? unit + 0x10000 : unit;
    }

    static bool HasValue(Term term) => term.IsText || Numeric.Of(term) is not null || Moment.Of(term) is not null
        || Duration.Of(term) is not null || BooleanOf(term) is not null;
}
