using System.Globalization;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>Reads dates and timestamps in cells: ISO 8601 and its SQL variants, and other forms only in a stated order.
/// A year has four digits, since a century would be a guess.</summary>
static partial class CellDates
{
    const string Iso = "yyyy-MM-dd";

    static readonly string[] DayFirst = [Iso, "d/M/yyyy", "d.M.yyyy", "d-M-yyyy", "d MMM yyyy", "d-MMM-yyyy",
        "d MMMM yyyy"];

    static readonly string[] MonthFirst = [Iso, "M/d/yyyy", "M.d.yyyy", "M-d-yyyy", "MMM d, yyyy", "MMMM d, yyyy"];
    static readonly string[] YearFirst = ["yyyy-M-d", "yyyy/M/d", "yyyy.M.d"];
    static readonly string[] IsoOnly = [Iso];
    static readonly string[] Clocks = ["H:mm", "H:mm:ss", "h:mmtt", "h:mm:sstt"];

    public static Term? Date(string text, DateOrder? order)
    {
        var formats = order switch
        {
            DateOrder.Dmy => DayFirst,
            DateOrder.Mdy => MonthFirst,
            DateOrder.Ymd => YearFirst,
            _ => IsoOnly,
        };
        return DateOnly.TryParseExact(text, formats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var day)
            ? Term.Literal(day.ToString(Iso, CultureInfo.InvariantCulture), Xsd.Date)
            : null;
    }

    /// <summary>A date alone is its midnight, which R writes without a time.</summary>
    public static Term? Timestamp(string text, DateOrder? order)
    {
        if (Moment().Match(text) is not { Success: true, Groups: var parts })
            return Date(text, order) is { } alone ? Term.Literal(alone.Text + "T00:00:00", Xsd.DateTime) : null;
        var clock = parts["clock"].Value + parts["seconds"].Value + parts["half"].Value;
        if (Date(parts["date"].Value, order) is not { } date
            || !TimeOnly.TryParseExact(clock, Clocks, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time))
            return null;
        var zone = parts["utc"].Success ? "Z"
            : parts["hours"].Success ? $"{parts["hours"].Value}:{parts["minutes"].Value.PadLeft(2, '0')}"
            : "";
        return Term.Literal(date.Text + time.ToString("'T'HH:mm:ss", CultureInfo.InvariantCulture)
            + parts["fraction"].Value + zone, Xsd.DateTime);
    }

    /// <summary>Whether the text resembles a date with the name of a month, in any language.</summary>
    public static bool NamesMonth(string text) => WithMonth().IsMatch(text);

    // Neo4j appends the zone's name to its offset.
    [GeneratedRegex(@"^(?<date>[^:]{8,20})[T ](?<clock>[0-9]{1,2}:[0-9]{2})"
        + @"(?:(?<seconds>:[0-9]{2})(?<fraction>\.[0-9]+)?)?(?: ?(?<half>[AP]M))?"
        + @"(?: ?(?:(?<utc>Z|UTC|GMT)|(?<hours>[-+](?:0[0-9]|1[0-3]|14(?!:?(?!00)[0-9])))(?::?(?<minutes>[0-5][0-9]))?)"
        + @"(?:\[[-+/\w]+\])?)?\z")]
    private static partial Regex Moment();

    [GeneratedRegex(@"^(?:[0-9]{1,2}\.?[- /]\p{L}{3,10}\.?|\p{L}{3,10}\.? [0-9]{1,2},?)[- /][0-9]{2,4}\z")]
    private static partial Regex WithMonth();
}
