using System.Globalization;
using System.Text;

namespace QuilActors.Query.Sparql.Values;

/// <summary>The lexical forms of dates and times.</summary>
static class MomentText
{
    const int ZoneMinutesMax = 14 * 60;

    static CultureInfo Invariant => CultureInfo.InvariantCulture;

    public static Moment? Parse(ReadOnlySpan<char> text, MomentFields fields)
    {
        if (ReadDate(ref text, fields) is not { } days)
            return null;
        var time = fields.HasFlag(MomentFields.Time) ? ReadTime(ref text, Before(MomentFields.Time, fields)) : 0;
        if (time is not { } seconds || !TryZone(text, out var zone))
            return null;
        // 24:00:00 is the start of the next day.
        return seconds == Moment.DaySeconds
            ? new Moment(fields, days + 1, 0, zone).Only(fields)
            : new Moment(fields, days, seconds, zone);
    }

    public static string Format(Moment moment)
    {
        var (year, month, day) = moment.Date;
        var text = new StringBuilder();
        if (moment.Has(MomentFields.Year))
            text.Append(Invariant, $"{year:D4}");
        if (moment.Has(MomentFields.Month))
            text.Append(Invariant, $"{Before(MomentFields.Month, moment.Fields)}{month:D2}");
        if (moment.Has(MomentFields.Day))
            text.Append(Invariant, $"{Before(MomentFields.Day, moment.Fields)}{day:D2}");
        if (moment.Has(MomentFields.Time))
        {
            text.Append(Invariant, $"{Before(MomentFields.Time, moment.Fields)}{moment.Hour:D2}:{moment.Minute:D2}:")
                .Append(moment.Seconds % 60 < 10 ? "0" : "").Append(Numeric.Shortest(moment.Seconds % 60));
        }
        return text.Append(FormatZone(moment.Zone)).ToString();
    }

    public static string FormatZone(int? zone) => zone is not { } minutes ? ""
        : minutes == 0 ? "Z"
        : (minutes < 0 ? "-" : "+") + TimeSpan.FromMinutes(minutes).ToString(@"hh\:mm", Invariant);

    /// <summary>The separator before a field.</summary>
    static string Before(MomentFields one, MomentFields all) => one switch
    {
        MomentFields.Month => all.HasFlag(MomentFields.Year) ? "-" : "--",
        MomentFields.Day => all.HasFlag(MomentFields.Month) ? "-" : "---",
        _ => all.HasFlag(MomentFields.Day) ? "T" : "",
    };

    static long? ReadDate(ref ReadOnlySpan<char> text, MomentFields fields)
    {
        if ((fields.HasFlag(MomentFields.Year) ? ReadYear(ref text) : Moment.ReferenceYear) is not { } year)
            return null;
        var month = fields.HasFlag(MomentFields.Month) ? ReadPair(ref text, Before(MomentFields.Month, fields)) : 1;
        var day = fields.HasFlag(MomentFields.Day) ? ReadPair(ref text, Before(MomentFields.Day, fields)) : 1;
        return month is >= 1 and <= 12 && day >= 1 && day <= Moment.DaysIn(year, month)
            ? Moment.DaysOf(year, month, day)
            : null;
    }

    static int? ReadYear(ref ReadOnlySpan<char> text)
    {
        var start = text is ['-', ..] ? 1 : 0;
        var digits = CountDigits(text[start..]);
        if (digits is < 4 or > 9 || (digits > 4 && text[start] == '0'))
            return null;
        var year = int.Parse(text[..(start + digits)], Invariant);
        text = text[(start + digits)..];
        return year;
    }

    static decimal? ReadTime(ref ReadOnlySpan<char> text, string separator)
    {
        var (hour, minute, second) = (ReadPair(ref text, separator), ReadPair(ref text, ":"), ReadPair(ref text, ":"));
        if (hour < 0 || minute is < 0 or > 59 || second is < 0 or > 59)
            return null;
        decimal seconds = hour * 3600 + minute * 60 + second;
        if (text is ['.', >= '0' and <= '9', ..])
        {
            var length = 1 + CountDigits(text[1..]);
            // Further digits are dropped, because rounding could change the date.
            seconds += decimal.Parse(text[..Math.Min(length, 19)], NumberStyles.AllowDecimalPoint, Invariant);
            text = text[length..];
        }
        return seconds <= Moment.DaySeconds ? seconds : null;
    }

    static bool TryZone(ReadOnlySpan<char> text, out int? zone)
    {
        zone = text.IsEmpty ? null : 0;
        if (text is [] or ['Z'])
            return true;
        var sign = text[0] == '-' ? -1 : 1;
        var (hours, minutes) = (ReadPair(ref text, sign < 0 ? "-" : "+"), ReadPair(ref text, ":"));
        zone = sign * (hours * 60 + minutes);
        return text.IsEmpty && hours >= 0 && minutes is >= 0 and <= 59 && hours * 60 + minutes <= ZoneMinutesMax;
    }

    /// <summary>Reads a separator and two digits, or returns -1.</summary>
    static int ReadPair(ref ReadOnlySpan<char> text, string separator)
    {
        if (!text.StartsWith(separator, StringComparison.Ordinal)
            || text[separator.Length..] is not [>= '0' and <= '9' and var tens, >= '0' and <= '9' and var ones, ..])
            return -1;
        text = text[(separator.Length + 2)..];
        return 10 * (tens - '0') + ones - '0';
    }

    static int CountDigits(ReadOnlySpan<char> text)
        => text.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? end : text.Length;
}
