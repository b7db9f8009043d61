using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;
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
        return services is not null && policy.Rules.All.Exists(rule => rule.Favors && rule.NamedUsers.Any())
            ? new StoredPolicy(document, await services.AccessVersionAsync(cancel)).Encode() : document;
    }
}
