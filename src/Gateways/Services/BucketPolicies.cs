using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.Services;

static class BucketPolicies
{
    /// <summary>Validates a client's document and returns the <see cref="StoredPolicy"/> for it. Only a policy that
    /// favors named users needs the table.</summary>
    /// <exception cref="Refusal">It is invalid, or the table is unavailable.</exception>
    public static async Task<string> PrepareAsync(
        string document, string bucket, ServicesClient? services, CancellationToken cancel)
    {
        var (policy, account) = (BucketPolicy.Parse(document, bucket), services?.Account.Number ?? "");
        policy.RequireAccount(account);
        DenyCheck.Require(policy.Rules.Statements, account, "MalformedPolicy");
        if (services is null)
            return document;
        return policy.Rules.Statements.Any(one => one.Principals is { Favors: true } set && set.Named.Any())
            ? new StoredPolicy(document, await services.AccessVersionAsync(cancel)).Encode() : document;
    }

    /// <inheritdoc cref="QueuePolicies.RequireEventsNotDenied"/>
    public static async Task RequireEventsAsync(
        ServicesClient services, AccessKeyOwner user, string bucket, string queueArn, CancellationToken cancel)
    {
        var input = Answer.Utf8(new JsonObject { ["Queue"] = queueArn, ["Bucket"] = BucketPolicy.ArnOf(bucket) });
        var answer = await services.AskAsync(
            ServicesClient.CallOf(user, Call.Inner, QueuePolicies.CheckEvents, input), cancel);
        answer.Open();
    }
}
