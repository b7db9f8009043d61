using System.Globalization;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services;

/// <summary>Tag and timestamp helpers shared by several services.</summary>
static class Labels
{
    public const int ValueCharsMax = 256;

    const int TagsMax = 50, KeyCharsMax = 128;

    public static Dictionary<string, string> Tagged(
        this Dictionary<string, string> tags, IEnumerable<KeyValuePair<string, string>> more)
    {
        var all = more.UnionBy(tags, tag => tag.Key).ToDictionary();
        return all.Count <= TagsMax && all.Keys.All(key => key.Length is > 0 and <= KeyCharsMax) ? all
            : throw Input.Wrong("Tags", $"at most {TagsMax}, with keys of 1 to {KeyCharsMax} characters");
    }

    public static Dictionary<string, string> Without(this Dictionary<string, string> tags, IEnumerable<string> keys)
        => tags.ExceptBy(keys, tag => tag.Key).ToDictionary();

    /// <summary>Reads the parameter Tags, as a list of objects with Key and Value.</summary>
    public static IEnumerable<KeyValuePair<string, string>> TagPairs(this Input input) => input.Objects("Tags")
        .Select(tag => KeyValuePair.Create(tag.Required("Key"), tag.Text("Value", ValueCharsMax) ?? ""));

    public static JsonArray ToTagPairs(this Dictionary<string, string> tags)
        => tags.ToJson(tag => new JsonObject { ["Key"] = tag.Key, ["Value"] = tag.Value });

    /// <summary>Formats milliseconds since 1970 as RFC 3339.</summary>
    public static string Time(long at) => DateTimeOffset.FromUnixTimeMilliseconds(at)
        .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
