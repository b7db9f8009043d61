using System.Globalization;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Values;

/// <summary>A duration of XML Schema. Months are counted apart from seconds, because their length varies.</summary>
readonly partial record struct Duration(long Months, decimal Seconds)
{
    public const string General = Xsd.Prefix + "duration";
    public const string YearMonth = Xsd.Prefix + "yearMonthDuration";
    public const string DayTime = Xsd.Prefix + "dayTimeDuration";

    const decimal MonthsMax = 1e11m, SecondsMax = 1e18m, MeanMonthSeconds = 2_629_746;

    /// <summary>The length in seconds with average months, which gives ORDER BY a total order.</summary>
    public decimal MeanSeconds => Months * MeanMonthSeconds + Seconds;

    /// <summary>Null unless the term is a valid duration.</summary>
    public static Duration? Of(Term? term)
    {
        if (term is not { Datatype: General or YearMonth or DayTime })
            return null;
        var (parts, sign) = (Lexical.Match(term.Text).Groups, term.Text.StartsWith('-') ? -1 : 1);
        if (!parts[0].Success || (term.Datatype == DayTime && (parts[1].Success || parts[2].Success))
            || (term.Datatype == YearMonth && term.Text.AsSpan().ContainsAny('D', 'T')))
            return null;
        return Checked(
            sign * (Part(1) * 12 + Part(2)), sign * (((Part(3) * 24 + Part(4)) * 60 + Part(5)) * 60 + Part(6)));

        decimal Part(int group)
            => parts[group].Success ? decimal.Parse(parts[group].ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    /// <summary>Rounds the months. Null if a part is too large or the signs differ.</summary>
    public static Duration? Checked(decimal months, decimal seconds)
        => Math.Abs(months) > MonthsMax || Math.Abs(seconds) > SecondsMax || Math.Sign(months) * Math.Sign(seconds) < 0
            ? null
            : new Duration((long)Math.Floor(months + 0.5m), seconds);

    public Duration Negate() => new(-Months, -Seconds);

    /// <summary>Null if the order depends on the start, as for a month and 30 days. XML Schema names the four starts
    /// that decide this.</summary>
    public int? Compare(Duration other)
    {
        if (Months == other.Months)
            return Seconds.CompareTo(other.Seconds);
        var order = CompareFrom(1696, 9, other);
        return order == CompareFrom(1697, 2, other) && order == CompareFrom(1903, 3, other)
            && order == CompareFrom(1903, 7, other) ? order : null;
    }

    /// <summary>Drops the part that the datatype lacks.</summary>
    public Term ToTerm(string datatype)
    {
        var (months, seconds) = (datatype == DayTime ? 0 : Months, datatype == YearMonth ? 0 : Seconds);
        if (months == 0 && seconds == 0)
            return Term.Literal(datatype == YearMonth ? "P0M" : "PT0S", datatype);
        var whole = (long)seconds;
        var date = Unit(months / 12, "Y") + Unit(months % 12, "M") + Unit(whole / Moment.DaySeconds, "D");
        var time = Unit(whole / 3600 % 24, "H") + Unit(whole / 60 % 60, "M") + Unit(seconds % 60, "S");
        return Term.Literal((MeanSeconds < 0 ? "-P" : "P") + date + (time.Length > 0 ? "T" : "") + time, datatype);
    }

    static string Unit(decimal count, string letter) => count == 0 ? "" : Numeric.Shortest(Math.Abs(count)) + letter;

    int CompareFrom(int year, int month, Duration other)
    {
        var start = new Moment(MomentFields.DateTime, Moment.DaysOf(year, month, 1), 0, 0);
        return Math.Sign(start.Add(this).Utc - start.Add(other).Utc);
    }

    [GeneratedRegex(@"^-?P(?!\z)(?:([0-9]{1,20})Y)?(?:([0-9]{1,20})M)?(?:([0-9]{1,20})D)?"
        + @"(?:T(?!\z)(?:([0-9]{1,20})H)?(?:([0-9]{1,20})M)?(?:([0-9]{1,20}(?:\.[0-9]+)?)S)?)?\z")]
    static partial Regex Lexical { get; }
}
