using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Values;

/// <summary>The fields that a date or time type has.</summary>
[Flags]
enum MomentFields : byte
{
    None = 0,
    Year = 1,
    Month = 2,
    Day = 4,
    Time = 8,
    Date = Year | Month | Day,
    DateTime = Date | Time,
}

/// <summary>A value of any date or time type of XML Schema 1.1, in the proleptic Gregorian calendar with a year 0.
/// Absent fields are those of the start of <see cref="ReferenceYear"/>.</summary>
/// <param name="Days">The local date, as days since 1970.</param>
/// <param name="Seconds">The local time of day.</param>
/// <param name="Zone">In minutes east of UTC.</param>
readonly record struct Moment(MomentFields Fields, long Days, decimal Seconds, int? Zone)
{
    public const string Stamp = Xsd.Prefix + "dateTimeStamp";
    public const int DaySeconds = 86_400;

    /// <summary>A leap year, so that every month and day exists.</summary>
    public const int ReferenceYear = 1972;

    const int YearMax = 999_999_999, CycleYears = 400, CycleDays = 146_097, EpochDay = 719_162;

    /// <summary>Seconds since 1970. The implicit time zone is UTC, so that all nodes agree.</summary>
    public decimal Utc => Days * DaySeconds - 60L * (Zone ?? 0) + Seconds;

    public int Hour => (int)Seconds / 3600;

    public int Minute => (int)Seconds / 60 % 60;

    public (long Year, int Month, int Day) Date
    {
        get
        {
            var (cycles, day) = Divide(Days + EpochDay, CycleDays);
            var date = DateOnly.FromDayNumber(day);
            return (cycles * CycleYears + date.Year, date.Month, date.Day);
        }
    }

    public static MomentFields FieldsOf(string datatype) => datatype switch
    {
        Xsd.DateTime or Stamp => MomentFields.DateTime,
        Xsd.Date => MomentFields.Date,
        Xsd.Prefix + "time" => MomentFields.Time,
        Xsd.Prefix + "gYear" => MomentFields.Year,
        Xsd.Prefix + "gYearMonth" => MomentFields.Year | MomentFields.Month,
        Xsd.Prefix + "gMonth" => MomentFields.Month,
        Xsd.Prefix + "gMonthDay" => MomentFields.Month | MomentFields.Day,
        Xsd.Prefix + "gDay" => MomentFields.Day,
        _ => MomentFields.None,
    };

    /// <summary>Null unless the term is a valid date or time.</summary>
    public static Moment? Of(Term? term)
        => term is not null && FieldsOf(term.Datatype) is not MomentFields.None and var fields
            && MomentText.Parse(term.Text, fields) is { } moment && (moment.Zone is not null || term.Datatype != Stamp)
                ? moment
                : null;

    public static int DaysIn(long year, int month)
        => DateTime.DaysInMonth(Divide(year - 1, CycleYears).Remainder + 1, month);

    public static long DaysOf(long year, int month, int day)
    {
        var (cycles, years) = Divide(year - 1, CycleYears);
        return cycles * CycleDays + new DateOnly(years + 1, month, day).DayNumber - EpochDay;
    }

    public bool Has(MomentFields fields) => (Fields & fields) == fields;

    /// <summary>Drops all other fields, and keeps the zone.</summary>
    public Moment Only(MomentFields fields)
    {
        var (year, month, day) = Date;
        var days = DaysOf(fields.HasFlag(MomentFields.Year) ? year : ReferenceYear,
            fields.HasFlag(MomentFields.Month) ? month : 1, fields.HasFlag(MomentFields.Day) ? day : 1);
        return new Moment(fields, days, fields.HasFlag(MomentFields.Time) ? Seconds : 0, Zone);
    }

    /// <summary>Adds the months first. A day that the new month lacks becomes its last.</summary>
    public Moment Add(Duration duration)
    {
        var start = Date;
        var (year, months) = Divide(start.Year * 12 + start.Month - 1 + duration.Months, 12);
        var days = DaysOf(year, months + 1, Math.Min(start.Day, DaysIn(year, months + 1)));
        var seconds = Seconds + duration.Seconds;
        var carry = Divide((long)Math.Floor(seconds), DaySeconds).Quotient;
        return new Moment(Fields, days + carry, seconds - carry * DaySeconds, Zone).Only(Fields);
    }

    /// <summary>Null if the datatype cannot represent the value.</summary>
    public Term? ToTerm(string datatype) => Math.Abs(Date.Year) > YearMax || (Zone is null && datatype == Stamp)
        ? null
        : Term.Literal(MomentText.Format(this), datatype);

    /// <summary>Rounds towards negative infinity.</summary>
    static (long Quotient, int Remainder) Divide(long value, int divisor)
    {
        var remainder = (int)((value % divisor + divisor) % divisor);
        return ((value - remainder) / divisor, remainder);
    }
}
