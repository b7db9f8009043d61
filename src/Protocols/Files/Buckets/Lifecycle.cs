using System.Xml.Linq;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Buckets;

/// <summary>When something expires, and by which rule.</summary>
sealed record Expiry(Instant At, string Rule);

/// <summary>When the objects, versions and unfinished uploads of a bucket expire. A time in days ends at the next
/// midnight UTC; of several rules the earliest counts.</summary>
sealed class Lifecycle
{
    const string Root = "LifecycleConfiguration";
    const int RulesMax = 1000;
    const long DaysMax = 1_000_000, DayMs = 86_400_000;

    readonly Rule[] _rules;

    Lifecycle(Rule[] rules) => _rules = rules;

    /// <summary>The common prefix of all keys that can expire; null if none can.</summary>
    public string? Prefix => _rules.Where(rule => rule.ExpiresObjects).Select(rule => rule.Prefix).ToArray()
        is [var first, ..] all
        ? first[..all.Min(one => one.AsSpan().CommonPrefixLength(first))] is var shared
            && Utf8Order.IsWellFormed(shared) ? shared : shared[..^1]
        : null;

    /// <summary>Normalises the document for storage.</summary>
    public static string Normal(string text) => SettingXml.WithIds(SettingXml.Parse(text, Root), "ID", "Rule");

    public static Lifecycle Parse(string text)
    {
        Rule[] rules = [.. SettingXml.Parse(text, Root).Only("Rule").All("Rule").Select(Read)];
        if (rules.Length is 0 or > RulesMax)
            throw SettingXml.Malformed($"1 to {RulesMax} rules are needed");
        SettingXml.RequireIds([.. rules.Select(rule => rule.Id)]);
        return new Lifecycle([.. rules.Where(rule => rule.IsEnabled)]);
    }

    /// <summary>When an object expires if it remains the current version.</summary>
    public Expiry? OfCurrent(FileRow file) => Earliest(rule
        => rule.Takes(file) ? rule.Date ?? After(file.Body.CreatedMs, rule.Days) : null);

    /// <summary>When a version expires. The current object is then deleted as if by a client. Any other version is
    /// deleted permanently, as is a delete marker that is its key's only version.</summary>
    public Expiry? Of(VersionRow version) => version switch
    {
        { IsLatest: false } => Earliest(rule => rule.Takes(version.File) && version.Newer > rule.Kept
            ? After(version.ReplacedMs, rule.NoncurrentDays) : null),
        { File.IsMarker: false } => OfCurrent(version.File),
        { IsOnly: true } => Earliest(rule => !rule.Takes(version.File) ? null
            : rule.RemovesMarkers ? new Instant(0)
            : rule.Date ?? After(version.File.Body.CreatedMs, rule.Days)),
        _ => null,
    };

    /// <summary>Object lock prevents permanent deletion, but not the addition of a delete marker.</summary>
    public bool IsDue(VersionRow version, Instant now) => Of(version)?.At <= now
        && (version.IsLatest || !version.File.IsLocked(now, bypasses: false));

    public Expiry? OfUpload(string key, Instant begun) => Earliest(rule
        => key.StartsWith(rule.Prefix, StringComparison.Ordinal)
            ? After(begun.UnixMilliseconds, rule.UploadDays) : null);

    static Instant? After(long sinceMs, long? days)
        => days is { } count ? Instant.FromUnixMilliseconds((sinceMs / DayMs + count + 1) * DayMs) : null;

    static Rule Read(XElement rule)
    {
        if (rule.All("Transition").Concat(rule.All("NoncurrentVersionTransition")).Any())
            throw SettingXml.NotOffered("a transition to another storage class");
        rule.Only("ID", "Status", "Prefix", "Filter", "Expiration", "NoncurrentVersionExpiration",
            "AbortIncompleteMultipartUpload");
        var current = rule.One("Expiration")?.Only("Days", "Date", "ExpiredObjectDeleteMarker");
        var older = rule.One("NoncurrentVersionExpiration")?.Only("NoncurrentDays", "NewerNoncurrentVersions");
        var uploads = rule.One("AbortIncompleteMultipartUpload")?.Only("DaysAfterInitiation");
        var read = Filtered(rule) with
        {
            IsEnabled = rule.Choice("Status", "Enabled", "Disabled") == "Enabled",
            Days = current?.Number("Days", 1, DaysMax),
            Date = current?.Word("Date") is { } date ? Midnight(date) : null,
            RemovesMarkers = current?.Flag("ExpiredObjectDeleteMarker") == true,
            NoncurrentDays = older?.Number("NoncurrentDays", 1, DaysMax),
            Kept = older?.Number("NewerNoncurrentVersions", 1, 100) ?? 0,
            UploadDays = uploads?.Number("DaysAfterInitiation", 1, DaysMax),
        };
        if ((current ?? older ?? uploads) is null || current is { HasElements: false }
            || (read.Days is null ? 0 : 1) + (read.Date is null ? 0 : 1) + (read.RemovesMarkers ? 1 : 0) > 1
            || (older is not null && read.NoncurrentDays is null) || (uploads is not null && read.UploadDays is null))
            throw SettingXml.Malformed("a rule needs at least one expiration action, each with exactly one time");
        return (read.RemovesMarkers || uploads is not null) && read is not { Tags: [], Above: null, Below: null }
            ? throw SettingXml.Invalid("delete markers and uploads can be filtered only by prefix") : read;
    }

    static Instant Midnight(string text) => IsoTime.Read(text) is { } time && time.Ticks % TimeSpan.TicksPerDay == 0
        ? time : throw SettingXml.Invalid("Date must be a midnight UTC, like 2030-01-31T00:00:00Z");

    static Rule Filtered(XElement rule)
    {
        var (id, filter) = (rule.Word("ID") ?? "", rule.One("Filter"));
        if (filter is null)
            return new Rule(id, rule.Word("Prefix") ?? "", []);
        if (rule.One("Prefix") is not null || filter.Elements().Count() > 1)
            throw SettingXml.Malformed("use either Prefix or a Filter with one element; combine several with And");
        var all = (filter.One("And") ?? filter).Only("Prefix", "Tag", "ObjectSizeGreaterThan", "ObjectSizeLessThan");
        KeyValuePair<string, string>[] tags = [.. all.All("Tag").Select(
            tag => KeyValuePair.Create(tag.Only("Key", "Value").Word("Key") ?? "", tag.Word("Value") ?? ""))];
        return TagList.Problem(tags, TagList.ObjectTagsMax) is { } problem ? throw SettingXml.Invalid(problem)
            : new Rule(id, all.Word("Prefix") ?? "", tags)
            {
                Above = all.Number("ObjectSizeGreaterThan", 0, long.MaxValue),
                Below = all.Number("ObjectSizeLessThan", 1, long.MaxValue),
            };
    }

    Expiry? Earliest(Func<Rule, Instant?> timeOf)
        => _rules.Select(rule => timeOf(rule) is { } at ? new Expiry(at, rule.Id) : null).OfType<Expiry>()
            .MinBy(expiry => expiry.At);

    sealed record Rule(string Id, string Prefix, KeyValuePair<string, string>[] Tags)
    {
        public bool IsEnabled { get; init; }

        public long? Above { get; init; }

        public long? Below { get; init; }

        public long? Days { get; init; }

        public Instant? Date { get; init; }

        public bool RemovesMarkers { get; init; }

        public long? NoncurrentDays { get; init; }

        /// <summary>The number of noncurrent versions to retain.</summary>
        public long Kept { get; init; }

        public long? UploadDays { get; init; }

        public bool ExpiresObjects => RemovesMarkers || Date is not null || (Days ?? NoncurrentDays) is not null;

        public bool Takes(FileRow file) => file.Body.Name.StartsWith(Prefix, StringComparison.Ordinal)
            && !((long)file.Body.Size <= Above) && !((long)file.Body.Size >= Below)
            && (Tags.Length == 0 || Tags.All(TagList.Of(file.Tags, file.Body.Metadata).Contains));
    }
}
