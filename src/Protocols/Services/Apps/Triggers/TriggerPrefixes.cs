using System.Text;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A bucket's copy of the key prefixes for which apps have triggers. It only decides which uploads produce
/// an event; the service table decides who gets it. The text is a stored format.</summary>
/// <param name="Version">A bucket never replaces its copy by an older one.</param>
sealed record TriggerPrefixes(long Version, IReadOnlyList<string> Prefixes)
{
    /// <summary>Above this total, all uploads produce an event.</summary>
    const int CharsMax = 2_048;

    public static TriggerPrefixes None { get; } = new(0, []);

    /// <summary>Drops the prefixes that others cover, so that an upload matches at most one.</summary>
    public static TriggerPrefixes Of(long version, IEnumerable<string> prefixes)
    {
        var kept = new List<string>();
        foreach (var prefix in prefixes.Order(StringComparer.Ordinal))
        {
            if (kept.Count == 0 || !prefix.StartsWith(kept[^1], StringComparison.Ordinal))
                kept.Add(prefix);
        }
        return new(version, kept.Sum(prefix => prefix.Length) <= CharsMax ? kept : [""]);
    }

    public static TriggerPrefixes Parse(string text)
    {
        var fields = Input.Parse(text);
        return new(fields.RequiredNumber(nameof(Version), 0, long.MaxValue), fields.Texts(nameof(Prefixes)));
    }

    /// <summary>Whether a bucket with that copy needs this one. Equal prefixes are written again, since a delayed write
    /// of a version in between could otherwise remove them.</summary>
    public bool Supersedes(TriggerPrefixes stored)
        => Version > stored.Version && Prefixes.Count + stored.Prefixes.Count > 0;

    public string ToText() => Encoding.UTF8.GetString(Answer.Utf8(
        new JsonObject { [nameof(Version)] = Version, [nameof(Prefixes)] = Prefixes.ToJson(prefix => prefix) }));
}
