using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Values;

/// <summary>XPath's four arithmetic operators on numbers, times and durations. Null is an error.</summary>
static class Arithmetic
{
    public static Term? Compute(Term left, char sign, Term right)
    {
        if (Numeric.Of(left) is { } number && Numeric.Of(right) is { } operand)
            return number.Compute(sign, operand)?.ToTerm();
        return Temporal(left, sign, right) ?? (sign is '+' or '*' ? Temporal(right, sign, left) : null);
    }

    public static Term? Negate(Term term)
        => Numeric.Of(term)?.Negate().ToTerm() ?? Duration.Of(term)?.Negate().ToTerm(term.Datatype);

    static Term? Temporal(Term first, char sign, Term second)
    {
        if (Moment.Of(first) is { Fields: MomentFields.DateTime or MomentFields.Date or MomentFields.Time } moment)
            return sign is '+' or '-' ? OfMoment(moment, first.Datatype, sign, second) : null;
        if (Duration.Of(first) is not { } duration)
            return null;
        if (Duration.Of(second) is { } other)
            return OfDurations(duration, sign, other, first.Datatype == second.Datatype ? first.Datatype : null);
        return sign is '*' or '/' && Numeric.Of(second)?.Cast(NumericKind.Decimal) is { } factor
            && Exact(duration.Months).Compute(sign, factor) is { } months
            && Exact(duration.Seconds).Compute(sign, factor) is { } seconds
                ? Duration.Checked(months.Exact, seconds.Exact)?.ToTerm(first.Datatype)
                : null;
    }

    static Term? OfMoment(Moment moment, string datatype, char sign, Term operand)
    {
        if (Duration.Of(operand) is { } duration && (duration.Months == 0 || moment.Has(MomentFields.Date)))
            return moment.Add(sign == '-' ? duration.Negate() : duration).ToTerm(datatype);
        return sign == '-' && Moment.Of(operand) is { } start && start.Fields == moment.Fields
            ? new Duration(0, moment.Utc - start.Utc).ToTerm(Duration.DayTime)
            : null;
    }

    static Term? OfDurations(Duration left, char sign, Duration right, string? commonType) => sign switch
    {
        '+' => Duration.Checked(left.Months + right.Months, left.Seconds + right.Seconds)
            ?.ToTerm(commonType ?? Duration.General),
        '-' => OfDurations(left, '+', right.Negate(), commonType),
        '/' when (left.Months == 0 && right.Months == 0) || (left.Seconds == 0 && right.Seconds == 0)
            => Exact(left.MeanSeconds).Compute('/', Exact(right.MeanSeconds))?.ToTerm(),
        _ => null,
    };

    static Numeric Exact(decimal value) => new(NumericKind.Decimal, value);
}
