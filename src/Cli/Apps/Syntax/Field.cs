using System.Numerics;
using System.Text.RegularExpressions;
using QuilActors.Hocon;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Reads a value of a Compose file, which may be absent. A value of the wrong type is refused, and then reads
/// as absent. A mapping remembers which keys were asked for, so that <see cref="Done"/> can refuse the others.
/// </summary>
/// <param name="path">As in <c>services.web.ports</c>.</param>
/// <param name="parent">Stands in for the line of an absent value.</param>
sealed partial class Field(YamlValue? value, string path, SourceLine parent, Diagnostics report)
{
    readonly Dictionary<string, Field> _known = [];

    public SourceLine At => value?.At ?? parent;

    public FlagAdvice Advice => report.Advice;

    public bool IsSet => value is { IsNull: false };

    public bool IsMap => value is YamlMap;

    public bool IsList => value is YamlList;

    /// <summary>Whether it asks for nothing: it is absent, empty or false.</summary>
    public bool IsOff
        => value is null or YamlScalar { Text: null or "" or "false" } or YamlList { Items: [] }
            or YamlMap { Entries.Count: 0 };

    /// <summary>Whether YAML has changed its text, as from <c>022</c> to 18.</summary>
    public bool IsRespelled => value is YamlScalar { Spelling: { } spelling } scalar && spelling != scalar.Text;

    public Field this[string key] => _known.TryGetValue(key, out var child) ? child
        : _known[key] = new(Map()?.GetValueOrDefault(key), path == "" ? key : $"{path}.{key}", At, report);

    /// <summary>A number of bytes such as <c>512m</c> or <c>1.5GB</c>; null if it is invalid.</summary>
    public static long? ParseBytes(string text) => Size().Match(text.ToLowerInvariant()) is { Success: true } size
        ? (long)(NumberOf(size.Groups["number"]) * Math.Pow(1024, " kmgt".IndexOf(
            size.Groups["unit"].Value, StringComparison.Ordinal)))
        : null;

    /// <returns>Null unless it is a file mode in octal.</returns>
    public static int? ParseMode(string text)
        => Octal().Match(text) is { Success: true } mode ? Convert.ToInt32(mode.Groups[1].Value, 8) : null;

    public static bool IsGarbled(string? text) => text?.Contains('\uFFFD', StringComparison.Ordinal) == true;

    public bool Has(string key) => Map()?.ContainsKey(key) == true;

    public void Refuse(string reason) => report.Refuse(At, $"{path}: {reason}");

    public void Warn(string text) => report.Warn(At, $"{path}: {text}");

    /// <summary>Has no path, so that equal notes on several services become one.</summary>
    public void Note(string text) => report.Note(At, text);

    public void Ignore(string reason, params string[] keys)
    {
        foreach (var key in keys.Where(key => this[key].IsSet))
            this[key].Note($"{key} is ignored: {reason}");
    }

    public void Forbid(string reason, params string[] keys)
    {
        foreach (var key in keys.Where(key => !this[key].IsOff))
            this[key].Refuse(reason);
    }

    /// <summary>The keys that were not asked for, except extensions.</summary>
    public string[] UnreadKeys()
        => [.. Map()?.Keys.Except(_known.Keys).Where(static key => key is not ['x', '-', ..]) ?? []];

    /// <summary>Refuses the unread keys.</summary>
    public void Done()
    {
        var known = _known.Keys.ToList();
        foreach (var key in UnreadKeys())
        {
            this[key].Refuse("this key is not supported; "
                + (Spelling.Nearest(key, known) is { } meant ? $"did you mean {meant}?" : "remove it"));
        }
    }

    public List<(string Key, Field Value)> Entries() => [.. Map()?.Keys.Select(key => (key, this[key])) ?? []];

    public List<Field> Items()
        => [.. As<YamlList>("a list")?.Items.Select(item => new Field(item, path, At, report)) ?? []];

    public string? Text()
    {
        var text = As<YamlScalar>("text; put it in quotes if it has a colon or brackets")?.Text;
        if (IsGarbled(text))
            Refuse("its value is not UTF-8; save the file that has it as UTF-8");
        return text;
    }

    /// <summary>Null for empty text too, which is what an unset variable leaves.</summary>
    public string? NonEmpty() => Text() is [_, ..] text ? text : null;

    public string? Required()
    {
        if (value is null or YamlScalar { Text: null or "" })
            Refuse("needs a value");
        return NonEmpty();
    }

    public List<string> Texts() => Items().ConvertAll(static item => item.Text() ?? "");

    public bool? Bool() => Parse<bool>("true or false", static text => text.ToLowerInvariant() switch
    {
        "true" or "yes" or "y" or "on" => true,
        "false" or "no" or "n" or "off" => false,
        _ => null,
    });

    public int? Number() => Parse<int>("a whole number",
        static text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var one) ? one : null);

    /// <summary>Null for 0 and -1 too, which mean no limit.</summary>
    public long? Bytes()
        => Parse("a size such as 512m", static text => text == "-1" ? 0 : ParseBytes(text)) is > 0 and var bytes
            ? bytes : null;

    /// <inheritdoc cref="Bytes"/>
    public T? Limit<T>()
        where T : struct, INumber<T>
    {
        var limit = Parse<T>("a number", static text
            => T.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var one) && T.IsFinite(one)
                ? one : null);
        return limit > T.Zero ? limit : null;
    }

    public int? Mode()
        => value is YamlScalar { Spelling: not null } ? Number() : Parse("a mode such as 0440", ParseMode);

    public TimeSpan? Duration() => Parse<TimeSpan>("a duration such as 1m30s",
        static text => Time().Match(text) is { Success: true, Groups: var parts }
            ? TimeSpan.FromTicks((long)parts["number"].Captures
                .Zip(parts["unit"].Captures, static (number, unit) => NumberOf(number) * TicksOf(unit.Value)).Sum())
            : null);

    /// <param name="parse">Returns null for invalid text.</param>
    public T? Parse<T>(string expected, Func<string, T?> parse)
        where T : struct
    {
        if (NonEmpty() is not { } text)
            return null;
        var parsed = parse(text);
        if (parsed is null)
            Refuse($"'{text}' is not {expected}");
        return parsed;
    }

    [GeneratedRegex(@"^(?<number>[0-9]*\.?[0-9]+) ?((?<unit>[kmgt])i?)?b?$")]
    private static partial Regex Size();

    [GeneratedRegex(@"^(0|((?<number>[0-9]+(\.[0-9]*)?|\.[0-9]+)(?<unit>[nuµm]s|[smhdw]))+)$")]
    private static partial Regex Time();

    [GeneratedRegex("^(?:0o?)?([0-7]{1,4})$")]
    private static partial Regex Octal();

    static double NumberOf(Capture digits) => double.Parse(digits.Value, CultureInfo.InvariantCulture);

    static double TicksOf(string unit) => unit switch
    {
        "ns" => 1.0 / TimeSpan.NanosecondsPerTick,
        "us" or "µs" => TimeSpan.TicksPerMicrosecond,
        "ms" => TimeSpan.TicksPerMillisecond,
        "s" => TimeSpan.TicksPerSecond,
        "m" => TimeSpan.TicksPerMinute,
        "h" => TimeSpan.TicksPerHour,
        "d" => TimeSpan.TicksPerDay,
        _ => TimeSpan.TicksPerDay * 7,
    };

    IReadOnlyDictionary<string, YamlValue>? Map() => As<YamlMap>("a mapping of keys to values")?.Entries;

    T? As<T>(string expected)
        where T : YamlValue
    {
        if (IsSet && value is not T)
            Refuse($"must be {expected}");
        return value as T;
    }
}
