using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Os.Access;

/// <summary>A request as the policy of a bucket or a key sees it.</summary>
/// <param name="User">The signer: a user or <see cref="Call.Root"/>; null if anonymous.</param>
/// <param name="Action">Like <c>s3:GetObject</c>.</param>
/// <param name="Resource">An ARN.</param>
/// <param name="Values">Looks up a lower-case condition key; null if the request has no such value.</param>
public sealed record AccessRequest(string? User, string Action, string Resource, Func<string, string?> Values)
{
    /// <summary>See <see cref="UserRow"/>.</summary>
    internal long PredecessorDeleted { get; init; }
}

/// <summary>An S3 bucket policy, which can also allow anonymous access. Unlike in a user policy, its statements name
/// principals and may have conditions.</summary>
public sealed class BucketPolicy
{
    public const int BytesMax = 20 << 10;

    /// <summary>The prefix of the condition keys for object tags.</summary>
    public const string TagKey = PolicyCondition.TagKey;

    const string Everybody = PolicyRules.Everybody;

    readonly PolicyRules _read;
    readonly List<PolicyRules.Rule> _rules;
    readonly long _version;

    BucketPolicy(PolicyRules read, long version = 0) => (_read, _rules, _version) = (read, read.All, version);

    internal PolicyRules Rules => _read;

    /// <summary>Whether it allows something to anybody from anywhere.</summary>
    public bool IsPublic => _rules.Exists(rule => rule.Statement.Allows && rule.Users.Contains(Everybody)
        && !Array.Exists(rule.Conditions, condition => condition.IsNarrow));

    /// <summary>Whether a condition is on the tags of an object.</summary>
    public bool AsksTags => _rules.Exists(rule
        => Array.Exists(rule.Conditions, one => one.Key.StartsWith(TagKey, StringComparison.Ordinal)));

    public static string ArnOf(string bucket, string key = "")
        => "arn:aws:s3:::" + (key.Length == 0 ? bucket : $"{bucket}/{key}");

    /// <summary>A policy that lets anybody read the objects under a prefix.</summary>
    public static string PublicReading(string bucket, string prefix) => new JsonObject
    {
        ["Version"] = "2012-10-17",
        ["Statement"] = new JsonArray(new JsonObject
        {
            ["Effect"] = "Allow",
            ["Principal"] = Everybody,
            ["Action"] = "s3:GetObject",
            ["Resource"] = ArnOf(bucket, prefix + "*"),
        }),
    }.ToJsonString();

    /// <exception cref="Refusal">MalformedPolicy.</exception>
    public static BucketPolicy Parse(string text, string bucket)
    {
        try
        {
            if (Vocabulary.ByteCount(text) > BytesMax)
                throw Input.Wrong("a policy", $"at most {BytesMax} bytes");
            return new BucketPolicy(new PolicyRules(text, new PolicyScope("s3", "GetObject", PolicyCondition.OfS3,
                resource => Statement.Matches(resource.Split('/')[0], ArnOf(bucket)),
                $"{ArnOf(bucket)} or objects in it, like {ArnOf(bucket, "*")}")));
        }
        catch (Refusal wrong)
        {
            throw new Refusal("MalformedPolicy", wrong.Message);
        }
    }

    /// <summary>A Deny in either policy wins. Otherwise the root key may do everything, a user what either policy
    /// allows, and an anonymous caller what the bucket policy allows.</summary>
    /// <param name="policy">The bucket policy, if any.</param>
    /// <param name="own">The decision of the user's own policies.</param>
    /// <param name="access">The request.</param>
    public static bool Allows(BucketPolicy? policy, Ruling own, AccessRequest access)
    {
        // The root key cannot lock itself out, and an anonymous caller can never manage the policy.
        if (access.Action is "s3:GetBucketPolicy" or "s3:PutBucketPolicy" or "s3:DeleteBucketPolicy"
            && access.User is null or Call.Root)
            return access.User is not null;
        Ruling[] both = [policy?.Judge(access) ?? Ruling.Silent, access.User == Call.Root ? Ruling.Allow : own];
        return both.Max() == Ruling.Allow;
    }

    /// <summary>Whether a Deny could apply to this user, ignoring conditions.</summary>
    public bool MayDeny(string user, string action, string resource) => MayDeny(user, 0, action, resource);

    internal bool MayDeny(string user, long predecessorDeleted, string action, string resource)
        => _rules.Exists(rule => !rule.Statement.Allows && rule.IsAbout(user, predecessorDeleted > _version)
            && rule.Statement.Covers(action, resource, user));

    /// <summary>The Deny statements that could apply to a user, ignoring conditions.</summary>
    internal IEnumerable<Statement> DenialsFor(Signer user) => _rules
        .Where(rule => !rule.Statement.Allows && rule.IsAbout(user.User, user.PredecessorDeleted > _version))
        .Select(rule => rule.Statement);

    internal Ruling Judge(AccessRequest access) => _rules.Where(rule => rule.Applies(access, _version))
        .Select(rule => rule.Statement.Ruling).Append(Ruling.Silent).Max();

    /// <summary>Reads a <see cref="StoredPolicy"/>.</summary>
    internal static BucketPolicy Load(string stored, string bucket)
    {
        var (document, version) = StoredPolicy.Decode(stored);
        return new BucketPolicy(Parse(document, bucket)._read, version);
    }

    /// <summary>A network is one account, and principals are matched by name alone.</summary>
    /// <exception cref="Refusal">The policy names another account.</exception>
    public void RequireAccount(string? number)
    {
        if (!_read.IsOf(number))
            throw new Refusal("MalformedPolicy", $"every principal must belong to this network's account, {number}");
    }
}
