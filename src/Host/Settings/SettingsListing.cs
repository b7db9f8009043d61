using QuilActors.Hocon;
using QuilActors.Protocols.Admin;

namespace QuilActors.Host.Settings;

/// <summary>Lists the effective settings as rows of path, value and origin.</summary>
static class SettingsListing
{
    /// <summary>The origin of a default value.</summary>
    public const string DefaultOrigin = "default";

    /// <summary>Words that mark a key as secret. Settings hold only the paths of secret files, so redaction is a
    /// precaution.</summary>
    static readonly string[] _secret = ["key", "token", "secret", "password"];

    /// <summary>Lists the settings in file order.</summary>
    public static IReadOnlyList<ConfigEntryView> Of(HoconObject tree)
    {
        var entries = new List<ConfigEntryView>();
        Add(entries, "", tree);
        return entries;
    }

    static void Add(List<ConfigEntryView> entries, string path, HoconObject fields)
    {
        foreach (var key in fields.Keys)
        {
            if (!fields.TryGet(key, out var value))
                continue;
            var below = path.Length == 0 ? key : $"{path}.{key}";
            if (value is HoconObject inner)
                Add(entries, below, inner);
            else
                entries.Add(new ConfigEntryView(below, IsSecret(key) ? "<redacted>" : Text(value), Origin(value)));
        }
    }

    /// <summary>Whether a value under this key must not be shown.</summary>
    public static bool IsSecret(string key) => !key.EndsWith("-file", StringComparison.Ordinal)
        && !key.StartsWith("per-", StringComparison.Ordinal)
        && key.Split('-').Any(word => _secret.Contains(word, StringComparer.Ordinal));

    static string Text(HoconValue value) => value switch
    {
        HoconScalar scalar => scalar.Text,
        HoconArray items => $"[{string.Join(", ", items.Select(Text))}]",
        _ => "{..}",
    };

    static string Origin(HoconValue value)
        => value.Origin.Source == SettingsLoader.ReferenceSource ? DefaultOrigin : value.Origin.ToString();
}
