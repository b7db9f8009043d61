using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>The tags of an object or bucket: unique keys with values, stored as lines of key, tab and value.</summary>
static class TagList
{
    public const int ObjectTagsMax = 10;
    public const int BucketTagsMax = 50;

    /// <summary>UTF-16 characters, as clients count them.</summary>
    public const int KeyCharsMax = 128;
    public const int ValueCharsMax = 256;

    /// <summary>The prefix of the numbered metadata entries that hold the tags given at upload.</summary>
    public const string Note = ObjectRules.NotePrefix + "tag-";

    const char Between = '\t';
    const char Behind = '\n';

    /// <summary>Why the tags are invalid; null if they are valid.</summary>
    public static string? Problem(IReadOnlyCollection<KeyValuePair<string, string>> tags, int tagsMax)
        => tags.Count > tagsMax ? $"at most {tagsMax} tags are allowed, not {tags.Count}"
            : tags.Any(tag => tag.Key.Length is 0 or > KeyCharsMax)
                ? $"a tag key must have 1 to {KeyCharsMax} characters"
            : tags.Any(tag => tag.Value.Length > ValueCharsMax)
                ? $"a tag value must have at most {ValueCharsMax} characters"
            : tags.Any(tag => !IsText(tag.Key) || !IsText(tag.Value)) ? "a tag has a control character"
            : tags.DistinctBy(tag => tag.Key).Count() < tags.Count ? "two tags have the same key"
            : null;

    public static string Write(IEnumerable<KeyValuePair<string, string>> tags)
        => string.Join(Behind, tags.Select(tag => tag.Key + Between + tag.Value));

    /// <summary>Skips malformed lines.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Read(string text)
        => [.. text.Split(Behind).Select(line => line.Split(Between)).Where(parts => parts.Length == 2)
            .Select(parts => KeyValuePair.Create(parts[0], parts[1]))];

    /// <summary>The current tags of an object.</summary>
    /// <param name="set">The tags set after the upload; null if none were.</param>
    /// <param name="metadata">The metadata of the upload.</param>
    public static IReadOnlyList<KeyValuePair<string, string>> Of(
        string? set, IEnumerable<KeyValuePair<string, string>> metadata)
        => set is not null ? Read(set) : [.. metadata.Where(item => item.Key.StartsWith(Note, StringComparison.Ordinal))
            .OrderBy(item => item.Key, StringComparer.Ordinal).SelectMany(item => Read(item.Value))];

    static bool IsText(string text) => !text.Any(char.IsControl) && Utf8Order.IsWellFormed(text);
}
