namespace QuilActors.Hocon;

/// <summary>Parses durations to nanoseconds and sizes to bytes, with exact decimal arithmetic rounded to the nearest
/// integer. Whitespace is optional and units are case-insensitive.</summary>
static class Units
{
    internal const string DurationNames = "ns, us, ms, s, m, h, d or their long names";
    const string SizeNames =
        "B, kB, MB, GB, TB, PB, EB, ZB, YB, K, KiB, MiB, GiB, TiB, PiB, EiB, ZiB, YiB or their long names";

    /// <summary>Without unit: milliseconds.</summary>
    public static bool TryDuration(string text, out long nanoseconds, out string fault)
        => TryRead(text, DurationUnit, DurationNames, "a duration such as 500ms", out nanoseconds, out fault);

    /// <summary>Without unit: bytes. 0 to 2^63 - 1.</summary>
    public static bool TryBytes(string text, out long bytes, out string fault)
    {
        if (!TryRead(text, SizeUnit, SizeNames, "a size such as 10 MiB", out bytes, out fault))
            return false;
        if (bytes < 0)
            fault = "a size must not be negative";
        return bytes >= 0;
    }

    /// <summary>A whole number.</summary>
    public static bool TryWhole(string text, out long value, out string fault)
    {
        value = 0;
        if (text.Length == 0 || Numbers.LengthOf(text) != text.Length)
            fault = "must be a whole number";
        else
            fault = Numbers.TryWhole(text, out value) ? "" : "must be a whole number of 64 bits";
        return fault.Length == 0;
    }

    static bool TryRead(
        string text, Func<string, decimal?> unitOf, string units, string example, out long value, out string fault)
    {
        value = 0;
        var trimmed = Trim(text);
        var length = Numbers.LengthOf(trimmed);
        if (length == 0)
            fault = $"must be {example}";
        else if (unitOf(Trim(trimmed[length..]).ToString()) is not { } unit)
            fault = $"unknown unit; use {units}";
        else
            fault = Numbers.TryScale(trimmed[..length], unit, out value) ? "" : "is out of range";
        return fault.Length == 0;
    }

    static ReadOnlySpan<char> Trim(ReadOnlySpan<char> text)
    {
        while (text.Length > 0 && Scanner.IsBlank(text[0]))
            text = text[1..];
        while (text.Length > 0 && Scanner.IsBlank(text[^1]))
            text = text[..^1];
        return text;
    }

    // 'M' is not accepted for minutes, because in a size it means mega.
    static decimal? DurationUnit(string name) => (name == "M" ? name : name.ToLowerInvariant()) switch
    {
        "ns" or "nano" or "nanos" or "nanosecond" or "nanoseconds" => 1,
        "us" or "micro" or "micros" or "microsecond" or "microseconds" => 1_000,
        "" or "ms" or "milli" or "millis" or "millisecond" or "milliseconds" => 1_000_000,
        "s" or "sec" or "secs" or "second" or "seconds" => 1_000_000_000,
        "m" or "min" or "mins" or "minute" or "minutes" => 60_000_000_000,
        "h" or "hr" or "hrs" or "hour" or "hours" => 3_600_000_000_000,
        "d" or "day" or "days" => 86_400_000_000_000,
        _ => null,
    };

    static readonly string[] Decimal = ["kilo", "mega", "giga", "tera", "peta", "exa", "zetta", "yotta"];
    static readonly string[] Binary = ["kibi", "mebi", "gibi", "tebi", "pebi", "exbi", "zebi", "yobi"];
    const string Letters = "kmgtpezy";

    static decimal? SizeUnit(string spelled)
    {
        var name = spelled.ToLowerInvariant();
        if (name is "" or "b" or "byte" or "bytes")
            return 1;
        var (thousands, binary) = (1m, 1m);
        for (var i = 0; i < Letters.Length; i++)
        {
            (thousands, binary) = (thousands * 1000, binary * 1024);
            var letter = Letters[i].ToString();
            if (name == letter + "b" || name == Decimal[i] + "byte" || name == Decimal[i] + "bytes")
                return thousands;
            if (name == letter || name == letter + "i" || name == letter + "ib" || name == Binary[i] + "byte"
                    || name == Binary[i] + "bytes")
                return binary;
        }
        return null;
    }
}
