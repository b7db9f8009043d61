using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Values;

/// <summary>Values of different families are never equal, less or greater.</summary>
enum ValueFamily : byte
{
    Number,
    DateTime,
    Date,
}

/// <summary>An order-preserving approximation of a number or time, for range lookups. Different values may share one,
/// so the filter must still test each match.</summary>
/// <param name="Near">The number, or the seconds since 1970. Never NaN or negative zero.</param>
readonly record struct OrderedValue(ValueFamily Family, double Near)
{
    /// <summary>A lower bound on <see cref="Near"/> for all values that are equal or greater. It is wider for numbers,
    /// because a comparison with a float rounds the other side.</summary>
    public double Low => Family == ValueFamily.Number ? Unsigned(MathF.BitDecrement((float)Near)) : Near;

    /// <summary>The upper bound for all values that are equal or less.</summary>
    public double High => Family == ValueFamily.Number ? Unsigned(MathF.BitIncrement((float)Near)) : Near;

    public static OrderedValue? Of(Term term)
    {
        if (Numeric.Of(term) is { Near: var near })
            return double.IsNaN(near) ? null : new OrderedValue(ValueFamily.Number, Unsigned(near));
        if (Moment.Of(term) is not { } moment || !moment.Has(MomentFields.Date))
            return null;
        var family = moment.Has(MomentFields.Time) ? ValueFamily.DateTime : ValueFamily.Date;
        return new OrderedValue(family, Numeric.Nearest(moment.Utc));
    }

    static double Unsigned(double value) => value == 0 ? 0 : value;
}
