using QuilActors.Hocon;

namespace QuilActors.Host.Setup;

/// <summary>Reduces settings to single values, each with its full path and a text that <c>--set</c> accepts.</summary>
static class SettingPairs
{
    static readonly HoconOptions Literal = new() { AllowIncludes = false, AllowSubstitutions = false };

    public static Dictionary<string, string> Of(HoconObject tree) => Leaves("", tree).ToDictionary();

    /// <summary>For a pair from another machine, which must not read this one's files or environment.</summary>
    /// <exception cref="HoconException">It is malformed.</exception>
    public static Dictionary<string, string> Parse(string pair)
        => Of(HoconDocument.LoadLayers([HoconLayer.OfSet(pair)], Literal));

    public static string[] ToSets(IEnumerable<KeyValuePair<string, string>> values)
        => [.. values.Select(static one => $"{one.Key}={one.Value}")];

    static IEnumerable<(string, string)> Leaves(string prefix, HoconObject fields)
        => fields.Keys.SelectMany(key => !fields.TryGet(key, out var value) ? []
            : value is HoconObject inner ? Leaves($"{prefix}{Quote(key)}.", inner)
            : [(prefix + Quote(key), TextOf(value))]);

    static string Quote(string key) => key.Length > 0 && key.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-')
        ? key : $"\"{System.Text.Json.JsonEncodedText.Encode(key)}\"";

    static string TextOf(HoconValue value) => value switch
    {
        HoconArray items => $"[{string.Join(", ", items.Select(TextOf))}]",
        HoconObject fields => $"{{{string.Join(", ", ToSets(Of(fields)))}}}",
        _ => HoconDocument.Print(value).TrimEnd(),
    };
}
