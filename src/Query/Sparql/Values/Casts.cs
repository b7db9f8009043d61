using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Values;

/// <summary>XPath's casts, which SPARQL writes as functions such as <c>xsd:integer(?x)</c>.</summary>
static class Casts
{
    /// <summary>Null if the cast fails or the datatype is unknown.</summary>
    public static Term? To(string datatype, Term term)
    {
        if (datatype == Xsd.String)
            return term.Kind == TermKind.Blank ? null : Term.Literal(Canonical(term));
        var value = term.Datatype == Xsd.String ? Read(term.Text.AsSpan().Trim(" \t\r\n").ToString(), datatype) : term;
        if (datatype == Xsd.Boolean)
            return NumberOf(value) is { } number ? Term.Of(number.IsTrue) : null;
        if (Numeric.KindOf(datatype) is { } kind)
            return NumberOf(value)?.Cast(kind) is { } cast ? InRange(Term.Literal(cast.ToTerm().Text, datatype)) : null;
        if (datatype is Duration.General or Duration.YearMonth or Duration.DayTime)
            return Duration.Of(value)?.ToTerm(datatype);
        var fields = Moment.FieldsOf(datatype);
        return fields != MomentFields.None && Moment.Of(value) is { } moment
            && (moment.Fields == fields || moment.Has(fields == MomentFields.Time ? fields : MomentFields.Date))
                ? moment.Only(fields).ToTerm(datatype)
                : null;
    }

    /// <summary>Beyond XPath, the text of a date may be cast to a dateTime, and the reverse.</summary>
    static Term Read(string text, string datatype) => Term.Literal(text,
        datatype is not (Xsd.Date or Xsd.DateTime) ? datatype
            : text.Contains('T', StringComparison.Ordinal) ? Xsd.DateTime : Xsd.Date);

    static Term? InRange(Term number) => Numeric.Of(number) is null ? null : number;

    static Numeric? NumberOf(Term term)
        => Comparisons.BooleanOf(term) is { } truth ? new Numeric(NumericKind.Integer, truth ? 1 : 0)
            : Numeric.Of(term);

    static string Canonical(Term term) => Comparisons.BooleanOf(term) is { } truth ? Term.Of(truth).Text
        : Numeric.Of(term)?.Canonical
            ?? (Moment.Of(term)?.ToTerm(term.Datatype) ?? Duration.Of(term)?.ToTerm(term.Datatype) ?? term).Text;
}
