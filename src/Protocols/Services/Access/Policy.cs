using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Os.Access;

/// <summary>An IAM user policy. An explicit Deny wins over an Allow, and the default is to deny. A document with an
/// unsupported element is rejected, since ignoring a Condition would allow too much.</summary>
public sealed class Policy
{
    public const int CharsMax = 10_240;

    readonly List<Statement> _statements = [];

    internal IReadOnlyList<Statement> Statements => _statements;

    public static Policy Parse(string text)
    {
        try
        {
            var policy = new Policy();
            foreach (var statement in StatementsOf(text))
            {
                Only(statement, "Sid", "Effect", "Action", "Resource").Required("Effect");
                var (actions, resources) = (statement.Texts("Action"), statement.Texts("Resource"));
                if (actions.Count == 0 || !actions.All(one => one == "*"
                    || (Input.IsName(one, 128, ":*?-") && one.Split(':') is [not "", not ""])))
                    throw Input.Wrong("Action", "* or like sqs:SendMessage");
                if (resources.Count == 0 || !resources.All(one => one == "*"
                    || (one.Split(':') is ["arn", _, ..] && !one.Contains("${", StringComparison.Ordinal))))
                    throw Input.Wrong("Resource", "* or an ARN without variables");
                policy._statements.Add(new Statement(statement.OneOf("Effect", "Allow", "Deny") == "Allow",
                    [.. actions.Select(one => one.ToUpperInvariant())], resources));
            }
            return policy;
        }
        catch (Refusal wrong)
        {
            throw new Refusal("MalformedPolicyDocument", wrong.Message);
        }
    }

    public static bool Allow(IEnumerable<Policy> policies, string action, string resource)
        => Judge(policies, action, resource) == Ruling.Allow;

    public static Ruling Judge(IEnumerable<Policy> policies, string action, string resource)
        => policies.SelectMany(policy => policy._statements).Where(statement => statement.Covers(action, resource))
            .Select(statement => statement.Ruling).Append(Ruling.Silent).Max();

    /// <summary>Whether it allows an action on anything.</summary>
    public bool MayEver(string action) => _statements.Exists(statement => statement.Allows
        && statement.Actions.Any(pattern => Statement.Matches(pattern, action.ToUpperInvariant())));

    public static string Denial(string user, string action, string resource)
        => $"the policies of the user {user} do not allow {action} on {resource}";

    internal static IReadOnlyList<Input> StatementsOf(string text)
    {
        var document = Only(Input.Parse(text), "Version", "Id", "Statement");
        document.OneOf("Version", "2012-10-17", "2008-10-17");
        return document.Objects("Statement") is { Count: > 0 } all ? all : throw Input.Wrong("Statement", "given");
    }

    internal static Input Only(Input element, params string[] names)
        => element.Names.Except(names).FirstOrDefault() is { } odd
            ? throw new Refusal(Refusal.Invalid, $"the element {odd} is not supported; use {string.Join(", ", names)}")
            : element;
}
