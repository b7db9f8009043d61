using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Keys;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services;

/// <summary>Supplies aws:ResourceTag, aws:RequestTag and aws:TagKeys to every decision of a call.</summary>
static class TagConditions
{
    public static string[] Find(TableTransaction tx, Call? call, string resource, string key)
    {
        if (ConditionKeys.StemOf(key) == ConditionKeys.ResourceTag)
            return RequestKeys.OfTag(OfResource(tx, resource) ?? [], key);
        if (call is null)
            return [];
        return key != ConditionKeys.TagKeys ? RequestKeys.OfTag(OfRequest(call), key)
            : call.Action.StartsWith("Untag", StringComparison.Ordinal) ? [.. Input.Parse(call.Input).Texts("TagKeys")]
            : [.. OfRequest(call).Select(tag => tag.Key)];
    }

    static Dictionary<string, string>? OfResource(TableTransaction tx, string arn) => arn.Split(':', 6) switch
    {
        [_, _, "sqs", _, _, var name] => tx.Get<QueueRow>(QueueRow.Prefix + name)?.Tags,
        [_, _, "kms", _, _, var path] when path.StartsWith(KeyService.Prefix, StringComparison.Ordinal)
            => tx.Get<KeyRow>(path)?.Tags,
        _ => Users.Table.FindByArn(tx, arn)?.Tags ?? Roles.Table.FindByArn(tx, arn)?.Tags
            ?? ManagedPolicies.Table.FindByArn(tx, arn)?.Tags,
    };

    /// <summary>Only the tags that the operation stores count, so that a stray parameter meets no condition.</summary>
    static IEnumerable<KeyValuePair<string, string>> OfRequest(Call call) => (call.Service, call.Action) switch
    {
        ("sqs", "CreateQueue") when Input.Parse(call.Input) is var input
            => input.Map(input.Has("tags") ? "tags" : "Tags", Labels.ValueCharsMax),
        ("sqs", "TagQueue") => Input.Parse(call.Input).Map("Tags", Labels.ValueCharsMax),
        ("kms", "TagResource") or (Call.Inner, KeyService.Keep) => KeyService.TagsIn(Input.Parse(call.Input)),
        ("iam", "CreateUser" or "CreateRole" or "CreatePolicy" or "TagUser" or "TagRole" or "TagPolicy")
            => Input.Parse(call.Input).TagPairs(),
        _ => [],
    };
}
