using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Os.Access;

/// <summary>A request as the policy of a bucket sees it.</summary>
/// <param name="User">Who signed: a user, or <see cref="Call.Root"/>; null for nobody.</param>
/// <param name="Action">Like <c>s3:GetObject</c>.</param>
/// <param name="Resource">An ARN.</param>
/// <param name="Values">What it has under a condition key in lower case; null for nothing.</param>
public sealed record AccessRequest(string? User, string Action, string Resource, Func<string, string?> Values);

/// <summary>Who may do what with a bucket and its objects, also without a key. Beside what the policy of a user has,
/// its statements name principals, and may have conditions.</summary>
public sealed class BucketPolicy
{
    public const int BytesMax = 20 << 10;

    /// <summary>In front of the name of a tag, as a condition key.</summary>
    public const string TagKey = PolicyCondition.TagKey;

    const string Everybody = "*";

    readonly List<Rule> _rules = [];
    readonly HashSet<string> _accounts = [];

    /// <summary>Whether it allows something to anybody from anywhere.</summary>
    public bool IsPublic => _rules.Exists(rule => rule.Statement.Allows && rule.Users.Contains(Everybody)
        && !Array.Exists(rule.Conditions, condition => condition.IsNarrow));

    /// <summary>Whether a condition is on the tags of an object.</summary>
    public bool AsksTags => _rules.Exists(rule
        => Array.Exists(rule.Conditions, one => one.Key.StartsWith(TagKey, StringComparison.Ordinal)));

    public static string ArnOf(string bucket, string key = "")
        => "arn:aws:s3:::" + (key.Length == 0 ? bucket : $"{bucket}/{key}");

    /// <summary>The policy that lets anybody read the objects whose keys begin so.</summary>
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
            var policy = new BucketPolicy();
            foreach (var statement in Policy.StatementsOf(text))
                policy._rules.Add(policy.Read(statement, bucket));
            return policy;
        }
        catch (Refusal wrong)
        {
            throw new Refusal("MalformedPolicy", wrong.Message);
        }
    }

    /// <summary>A Deny of either side wins. Else the root key may do all, a user what either side allows, and who has
    /// no key what the bucket allows.</summary>
    /// <param name="policy">Of the bucket; null for none.</param>
    /// <param name="own">What the policies of the user say.</param>
    /// <param name="access">What is asked.</param>
    public static bool Allows(BucketPolicy? policy, Ruling own, AccessRequest access)
    {
        // The root key cannot lock itself out, and a stranger cannot let others in.
        if (access.Action is "s3:GetBucketPolicy" or "s3:PutBucketPolicy" or "s3:DeleteBucketPolicy"
            && access.User is null or Call.Root)
            return access.User is not null;
        var said = policy?._rules.Where(rule => rule.Applies(access)).Select(rule => rule.Statement.Ruling) ?? [];
        return said.Append(access.User == Call.Root ? Ruling.Allow : own).Max() == Ruling.Allow;
    }

    /// <summary>Whether it denies this to a user under some condition, or under all.</summary>
    public bool MayDeny(string user, string action, string resource) => _rules.Exists(
        rule => !rule.Statement.Allows && rule.IsAbout(user) && rule.Statement.Covers(action, resource, user));

    /// <summary>A network is one account; principals are judged by their names alone.</summary>
    /// <exception cref="Refusal">It names another one.</exception>
    public void RequireAccount(string? number)
    {
        if (_accounts.Any(account => account != number))
            throw new Refusal("MalformedPolicy", $"a principal is of another account than this network's, {number}");
    }

    static (string Name, bool IsNot) Either(Input statement, string name)
        => statement.Has(name) == statement.Has("Not" + name)
            ? throw Input.Wrong($"one of {name} and Not{name}", "given")
            : statement.Has(name) ? (name, false) : ("Not" + name, true);

    Rule Read(Input statement, string bucket)
    {
        Policy.Only(statement, "Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource",
            "NotResource", "Condition").Required("Effect");
        var allows = statement.OneOf("Effect", "Allow", "Deny") == "Allow";
        var (who, what, where) = (
            Either(statement, "Principal"), Either(statement, "Action"), Either(statement, "Resource"));
        if (allows && who.IsNot)
            throw Input.Wrong("the Effect of a statement with NotPrincipal", "Deny");
        var (actions, resources) = (statement.Texts(what.Name), statement.Texts(where.Name));
        if (actions.Count == 0 || !actions.All(one => one == "*" || (one.Length > 3
            && one.StartsWith("s3:", StringComparison.OrdinalIgnoreCase) && Input.IsName(one[3..], 128, "*?"))))
            throw Input.Wrong(what.Name, "* or like s3:GetObject");
        if (resources.Count == 0 || resources.Any(one => Statement.HasOtherVariable(one)
            || !Statement.Matches(one.Split('/')[0], ArnOf(bucket))))
            throw Input.Wrong(where.Name, $"{ArnOf(bucket)} or objects in it, like {ArnOf(bucket, "*")}");
        return new Rule(new Statement(allows, [.. actions.Select(one => one.ToUpperInvariant())], resources)
        {
            IsNotAction = what.IsNot,
            IsNotResource = where.IsNot,
        }, Principals(statement, who.Name), who.IsNot, PolicyCondition.ReadAll(statement.Object("Condition")));
    }

    string[] Principals(Input statement, string name)
    {
        var named = statement.IsObject(name) ? Policy.Only(statement.Object(name), "AWS").Texts("AWS")
            : statement.Text(name) == Everybody ? [Everybody] : [];
        return named.Count > 0 ? [.. named.Select(UserOf)] : throw Input.Wrong(name, "\"*\" or {\"AWS\": ...}");
    }

    string UserOf(string principal)
    {
        if (principal == Everybody)
            return Everybody;
        var (account, user) = principal.Split(':') switch
        {
            [var number] => (number, Call.Root),
            ["arn", "aws", "iam", "", var number, "root"] => (number, Call.Root),
            ["arn", "aws", "iam", "", var number, var path] when path.Split('/') is ["user", .., var last]
                && Input.IsName(last, 64, "+=,.@_-") => (number, last),
            _ => ("", ""),
        };
        if (account.Length != 12 || !account.All(char.IsAsciiDigit))
            throw Input.Wrong("a principal", "*, an account, or the ARN of its root or of a user");
        _accounts.Add(account);
        return user;
    }

    sealed record Rule(Statement Statement, string[] Users, bool IsNotPrincipal, PolicyCondition[] Conditions)
    {
        public bool Applies(AccessRequest access)
        {
            var user = access.User is Call.Root ? null : access.User;
            return IsAbout(access.User) && Statement.Covers(access.Action, access.Resource, user)
                && Array.TrueForAll(Conditions, condition => condition.Holds(access.Values(condition.Key), user));
        }

        // To deny the account denies its users; to allow it leaves them to their own policies.
        public bool IsAbout(string? user) => IsNotPrincipal != (Users.Contains(Everybody) || (user is not null
            && (Users.Contains(user) || (!Statement.Allows && !IsNotPrincipal && Users.Contains(Call.Root)))));
    }
}
