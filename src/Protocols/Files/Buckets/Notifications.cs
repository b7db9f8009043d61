using System.Xml.Linq;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Files.Buckets;

/// <summary>Which events of which keys go to a queue or function.</summary>
/// <param name="Queue">Its ARN.</param>
/// <param name="Events">Like <c>s3:ObjectCreated:*</c>.</param>
sealed record Notification(string Id, string Queue, IReadOnlyList<string> Events, string Prefix, string Suffix)
{
    public string QueueName => Queue[(Queue.LastIndexOf(':') + 1)..];

    internal bool IsForApps => Queue.Length == 0;

    internal FunctionArn? Function => FunctionArn.Parse(Queue);

    internal static Notification ForApps(string prefix) => new("app-trigger", "", ["s3:ObjectCreated:*"], prefix, "");

    /// <param name="name">Like <c>ObjectCreated:Put</c>.</param>
    /// <param name="key">The object's key.</param>
    public bool Takes(string name, string key) => key.StartsWith(Prefix, StringComparison.Ordinal)
        && key.EndsWith(Suffix, StringComparison.Ordinal) && Events.Any(one => Statement.Matches(one, "s3:" + name));
}

/// <summary>The NotificationConfiguration of a bucket.</summary>
static class Notifications
{
    public const string Root = "NotificationConfiguration";

    const string ToQueue = "QueueConfiguration", ToFunction = "CloudFunctionConfiguration";
    const int RulesMax = 100;

    static readonly string[] Known =
    [
        .. Kind("ObjectCreated", "Put", "Post", "Copy", "CompleteMultipartUpload"),
        .. Kind("ObjectRemoved", "Delete", "DeleteMarkerCreated"),
        .. Kind("LifecycleExpiration", "Delete", "DeleteMarkerCreated"), .. Kind("ObjectTagging", "Put", "Delete"),
    ];

    /// <summary>Normalises the document for storage; null if it has no rules.</summary>
    public static string? Normal(string text)
        => SettingXml.Parse(text, Root) is { HasElements: true } root
            ? SettingXml.WithIds(root, "Id", ToQueue, ToFunction) : null;

    public static IReadOnlyList<Notification> Parse(string text)
    {
        var root = SettingXml.Parse(text, Root);
        if (root.Elements().Any(one => one.Name.LocalName is not (ToQueue or ToFunction)))
            throw SettingXml.NotOffered("a destination other than a queue or function");
        Notification[] rules = [.. root.Elements().Select(Read)];
        SettingXml.RequireIds([.. rules.Select(rule => rule.Id)]);
        return rules.Length <= RulesMax ? rules : throw SettingXml.Invalid($"at most {RulesMax} rules are allowed");
    }

    static IEnumerable<string> Kind(string kind, params string[] names)
        => names.Append("*").Select(name => $"s3:{kind}:{name}");

    static string DestinationOf(XElement rule)
    {
        if (rule.Name.LocalName == ToFunction)
        {
            var function = rule.Only("Id", "CloudFunction", "Event", "Filter").Word("CloudFunction") ?? "";
            return FunctionArn.Parse(function) is not null ? function
                : throw SettingXml.Invalid("LambdaFunctionArn must be the ARN of a function");
        }
        var queue = rule.Only("Id", "Queue", "Event", "Filter").Word("Queue") ?? "";
        if (queue.Split(':') is not ["arn", "aws", "sqs", _, _, var name] || !Services.Input.IsName(name, 80, "_-"))
            throw SettingXml.Invalid("Queue must be the ARN of a standard queue");
        return queue;
    }

    static Notification Read(XElement rule)
    {
        var queue = DestinationOf(rule);
        string[] events = [.. rule.All("Event").Select(one => one.Only().Value)];
        if (events.Length == 0 || events.Except(Known).Any())
            throw SettingXml.Invalid($"a rule needs one or more of these events: {string.Join(", ", Known)}");
        var ends = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var filter in rule.One("Filter")?.Only("S3Key").One("S3Key")?.Only("FilterRule").Elements() ?? [])
        {
            // Filter values are URL-encoded, like the keys in events.
            var end = filter.Only("Name", "Value").Word("Name")?.ToLowerInvariant();
            if (end is not ("prefix" or "suffix")
                || !ends.TryAdd(end, Uri.UnescapeDataString((filter.Word("Value") ?? "").Replace('+', ' '))))
                throw SettingXml.Invalid("a filter may have at most one prefix and one suffix");
        }
        return new Notification(rule.Word("Id") ?? "", queue, events, ends.GetValueOrDefault("prefix", ""),
            ends.GetValueOrDefault("suffix", ""));
    }
}
