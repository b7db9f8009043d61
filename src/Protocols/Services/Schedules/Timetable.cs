using System.Globalization;
using System.Security;
using Cronos;

namespace QuilActors.Protocols.Services.Schedules;

/// <summary>A parsed schedule expression: <c>at(...)</c>, <c>rate(...)</c>, <c>cron(...)</c> with six fields, or five
/// crontab fields. A time skipped by daylight saving fires at the transition; a repeated time fires on its first
/// occurrence. Times are milliseconds since 1970.</summary>
sealed class Timetable
{
    const int FirstYear = 1970, LastYear = 2199;

    readonly Func<long, long?> _after;

    Timetable(Func<long, long?> after, bool isOnce = false) => (_after, IsOnce) = (after, isOnce);

    public bool IsOnce { get; }

    /// <param name="anchor">The first slot of a rate expression.</param>
    /// <exception cref="Refusal">The expression or the time zone is invalid.</exception>
    public static Timetable Parse(string expression, string zoneName, long anchor)
    {
        var zone = ZoneOf(zoneName);
        var (kind, inner) = expression.Trim().Split('(', 2) is [var word, [.. var text, ')']]
            ? (word.Trim(), text) : ("cron", expression);
        var words = inner.ToUpperInvariant().Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        try
        {
            return (kind.ToUpperInvariant(), words) switch
            {
                ("AT", [var time]) => At(time, zone),
                ("RATE", [var count, var unit]) => Rate(Whole(count, 1, 1_000_000) * unit.TrimEnd('S') switch
                {
                    "MINUTE" => 60_000L,
                    "HOUR" => 3_600_000L,
                    "DAY" => 86_400_000L,
                    _ => throw new FormatException("the units are minutes, hours and days"),
                }, anchor),
                ("CRON", [_, _, var day, _, var weekday, var years]) when day is "?" or "*" || weekday is "?" or "*"
                    => Cron(zone, years, [[.. words[..4], FromSundayOne(weekday)]]),
                // In a crontab, day of month and day of week are combined with OR.
                ("CRON", [_, _, [not ('*' or '?'), ..], _, [not ('*' or '?'), ..]])
                    => Cron(zone, "*", [[.. words[..4], "*"], [.. words[..2], "*", .. words[3..]]]),
                ("CRON", { Length: 5 }) => Cron(zone, "*", [words]),
                _ => throw new FormatException("it matches none of these forms"),
            };
        }
        catch (Exception wrong) when (wrong is FormatException or MissingSeedException)
        {
            throw Input.Wrong("the expression",
                $"like at(2030-01-31T08:00:00), rate(5 minutes) or cron(0 8 ? * MON-FRI *): {wrong.Message}");
        }
    }

    /// <summary>The first slot after a time; null if there is none.</summary>
    public long? After(long time)
        => _after(time) is { } slot && DateTimeOffset.FromUnixTimeMilliseconds(slot).Year <= LastYear ? slot : null;

    static TimeZoneInfo ZoneOf(string name)
    {
        try
        {
            return Input.IsName(name, 50, "/_+-") && char.IsAsciiLetter(name[0])
                ? TimeZoneInfo.FindSystemTimeZoneById(name) : throw new TimeZoneNotFoundException();
        }
        catch (Exception e) when (e is TimeZoneNotFoundException or InvalidTimeZoneException or SecurityException)
        {
            throw Input.Wrong($"the time zone '{name}'", "a name in the system's tzdata, such as Europe/Berlin");
        }
    }

    static int Whole(string text, int least, int most)
        => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number >= least && number <= most
                ? number : throw new FormatException($"{text} is not a number from {least} to {most}");

    static Timetable At(string text, TimeZoneInfo zone)
    {
        var at = DateTime.ParseExact(text, ["s", "yyyy-MM-dd'T'HH:mm"], CultureInfo.InvariantCulture);
        var slot = Cron(zone, $"{at.Year}", [[$"{at.Minute} {at.Hour} {at.Day} {at.Month} *"]]).After(0)
            + (at.Second * 1_000);
        return new(time => slot > time ? slot : null, isOnce: true);
    }

    static Timetable Rate(long step, long anchor)
        => new(time => time < anchor ? anchor : time + step - ((time - anchor) % step));

    static Timetable Cron(TimeZoneInfo zone, string yearField, string[][] lines)
    {
        var crons = lines.Select(fields => CronExpression.Parse(string.Join(' ', fields))).ToList();
        var years = yearField.Split(',').SelectMany(Years).Order().ToList();
        return new(time =>
        {
            var from = DateTimeOffset.FromUnixTimeMilliseconds(time);
            while (crons.Min(cron => cron.GetNextOccurrence(from, zone)) is { } next && next.Year <= years[^1])
            {
                var year = years.Find(one => one >= next.Year);
                if (year == next.Year)
                    return next.ToUnixTimeMilliseconds();
                var eve = new DateTimeOffset(year - 1, 12, 31, 0, 0, 0, TimeSpan.Zero);
                from = eve > next ? eve : next;
            }
            return null;
        });
    }

    static IEnumerable<int> Years(string item)
    {
        var parts = item.Split('/', 2);
        var ends = (parts[0] == "*" ? $"{FirstYear}-{LastYear}" : parts[0]).Split('-', 2);
        var first = Whole(ends[0], FirstYear, LastYear);
        var last = ends.Length == 1 && parts.Length == 2 ? LastYear : Whole(ends[^1], first, LastYear);
        return Enumerable.Sequence(first, last, parts.Length == 2 ? Whole(parts[1], 1, LastYear) : 1);
    }

    /// <summary>Converts days of the week from the six-field form (Sunday = 1) to Cronos (Sunday = 0 or 7).</summary>
    static string FromSundayOne(string field) => field == "L" ? "6" : string.Join(',', field.Split(',').Select(item =>
    {
        var end = item.IndexOfAny(['/', '#', 'L']) is >= 0 and var mark ? mark : item.Length;
        var days = item[..end].Split('-').Select(day => day.Any(char.IsAsciiDigit) ? $"{Whole(day, 1, 7) - 1}" : day);
        var isOpen = item[end..] is ['/', ..] && !item.AsSpan().ContainsAny('-', '*');
        return string.Join('-', days) + (isOpen ? "-6" : "") + item[end..];
    }));
}
