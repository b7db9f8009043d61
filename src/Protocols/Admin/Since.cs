using System.Globalization;

namespace QuilActors.Protocols.Admin;

/// <summary>Parses a look-back duration such as <c>90m</c>: a number followed by s, m, h or d.</summary>
static class Since
{
    internal const int Most = 36_500;

    /// <summary>Rounds up to the smallest unit in which the span can be written.</summary>
    internal static string Format(TimeSpan span)
    {
        (double Count, char Unit)[] spellings =
            [(span.TotalSeconds, 's'), (span.TotalMinutes, 'm'), (span.TotalHours, 'h'), (span.TotalDays, 'd')];
        var (count, unit) = spellings.First(static one => one.Count <= Most);
        return string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling(count)}{unit}");
    }

    public static bool TryParse(string text, out TimeSpan span)
    {
        var unit = text.Length == 0 ? ' ' : text[^1];
        var seconds = unit switch { 's' => 1, 'm' => 60, 'h' => 3600, 'd' => 86_400, _ => 0 };
        var digits = text.AsSpan(0, Math.Max(0, text.Length - 1));
        var isNumber = int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number <= Most;
        span = isNumber ? TimeSpan.FromSeconds((long)seconds * number) : default;
        return isNumber && seconds > 0;
    }
}
