using System.Text.Json.Nodes;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Protocols.Services.Access;

/// <summary>A request as the policy of a bucket sees it.</summary>
/// <param name="User">The signer: a user or <see cref="Call.Root"/>; null if anonymous.</param>
/// <param name="Action">Like <c>s3:GetObject</c>.</param>
/// <param name="Resource">An ARN.</param>
/// <param name="Values">Looks up a lower-case condition key; null if the request has no such value.</param>
sealed record AccessRequest(string? User, string Action, string Resource, Func<string, string?> Values)
{
    /// <summary>See <see cref="UserRow"/>.</summary>
    internal long PredecessorDeleted { get; init; }

    internal PolicyRequest ToRequest()
    {
        var principal = User is null ? null : new Principal(User, "", 0) { PredecessorDeleted = PredecessorDeleted };
        return new PolicyRequest(new Requester(principal, "", null), Action, Resource,
            new RequestKeys(key => key == "aws:username" ? null : RequestKeys.One(Values(key))));
    }
}

/// <summary>An S3 bucket policy, which can also allow anonymous access.</summary>
sealed class BucketPolicy
{
    public const int BytesMax = 20 << 10;

    /// <summary>The prefix of the condition keys for object tags.</summary>
    public const string TagKey = ConditionKeys.ObjectTag;

    BucketPolicy(ResourcePolicy rules) => Rules = rules;

    internal ResourcePolicy Rules { get; }

    /// <summary>Whether it allows something to anybody from anywhere.</summary>
    public bool IsPublic => Rules.Statements.Any(statement
        => statement is { Allows: true, Principals.HasEverybody: true }
            && !Array.Exists(statement.Conditions, condition => condition.IsNarrow));

    /// <summary>Whether a condition is on the tags of an object.</summary>
    public bool AsksTags => Rules.Statements.Any(statement => statement.Keys.Contains(TagKey));

    public static string ArnOf(string bucket, string key = "")
        => "arn:aws:s3:::" + (key.Length == 0 ? bucket : $"{bucket}/{key}");

    /// <summary>A policy that lets anybody read the objects under a prefix.</summary>
    public static string PublicReading(string bucket, string prefix) => new JsonObject
    {
        ["Version"] = "2012-10-17",
        ["Statement"] = new JsonArray(new JsonObject
        {
            ["Effect"] = "Allow",
            ["Principal"] = PrincipalSet.Everybody,
            ["Action"] = "s3:GetObject",
            ["Resource"] = ArnOf(bucket, prefix + "*"),
        }),
    }.ToJsonString();

    /// <exception cref="Refusal">MalformedPolicy.</exception>
    public static BucketPolicy Parse(string text, string bucket) => Vocabulary.ByteCount(text) <= BytesMax
        ? new BucketPolicy(ResourcePolicy.Parse(text, PolicyScope.Bucket(ArnOf(bucket))))
        : throw new Refusal("MalformedPolicy", $"a policy must be at most {BytesMax} bytes");

    /// <summary>A Deny in either policy wins. Otherwise the root key may do everything, a user what either policy
    /// allows, and an anonymous caller what the bucket policy allows.</summary>
    /// <param name="policy">The bucket policy, if any.</param>
    /// <param name="own">The decision of the user's own policies.</param>
    /// <param name="access">The request.</param>
    public static bool Allows(BucketPolicy? policy, PolicyDecision own, AccessRequest access)
        => Decide(policy, new Decision(own), access.ToRequest()).IsAllowed;

    /// <summary>Whether a Deny could apply to some request of this user.</summary>
    public bool MayDeny(string user, string action, string resource)
    {
        var requester = new Requester(new Principal(user, "", 0), "", null);
        var keys = new RequestKeys(key => key == "aws:username" ? null : RequestKeys.Unknown);
        return Rules.Judge(new PolicyRequest(requester, action, resource, keys)).Result == PolicyDecision.Deny;
    }

    /// <summary>A network is one account, and principals are matched by name alone.</summary>
    /// <exception cref="Refusal">The policy names another account.</exception>
    public void RequireAccount(string? number) => Rules.RequireAccount(number);

    /// <inheritdoc cref="ResourcePolicy.Load"/>
    internal static BucketPolicy Load(string stored, string bucket)
        => new(ResourcePolicy.Load(stored, PolicyScope.Bucket(ArnOf(bucket))));

    internal static Decision Decide(BucketPolicy? policy, Decision own, PolicyRequest request)
    {
        var requester = request.Requester;
        if (request.Action is "s3:GetBucketPolicy" or "s3:PutBucketPolicy" or "s3:DeleteBucketPolicy"
            && requester.Principal is null or { IsRoot: true })
        {
            return requester.IsRoot ? new(PolicyDecision.Allow, "the root key can always manage a bucket policy")
                : new(PolicyDecision.Deny, "an anonymous caller can never manage a bucket policy");
        }
        return PolicyEngine.Combine(requester.IsRoot ? PolicyEngine.ForRoot : own, request, policy?.Rules);
    }
}
