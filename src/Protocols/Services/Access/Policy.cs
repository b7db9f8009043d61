namespace QuilActors.Protocols.Services.Access;

/// <summary>The policy of a user, group or role. A Deny wins over an Allow, and the default is to deny. A document
/// with an unsupported element is rejected, since ignoring a Condition would allow too much.</summary>
sealed class Policy
{
    public const int CharsMax = 10_240;

    internal const string Malformed = "MalformedPolicyDocument";

    readonly List<Statement> _statements = [];

    internal IReadOnlyList<Statement> Statements => _statements;

    public static Policy Parse(string text) => Read(text, allowsAnyRegion: false);

    /// <param name="allowsAnyRegion">If false, an Allow for another region matches nothing.</param>
    internal static Policy Read(string text, bool allowsAnyRegion)
    {
        var policy = new Policy();
        foreach (var one in PolicyParser.Parse(text, null))
        {
            policy._statements.Add(allowsAnyRegion || !one.Allows || one.IsNotResource ? one
                : one with { Resources = [.. one.Element.Texts("Resource").Select(arn => new PolicyText(arn))] });
        }
        return policy;
    }

    public static bool Allow(IEnumerable<Policy> policies, string action, string resource)
        => Judge(policies, action, resource) == PolicyDecision.Allow;

    /// <summary>Decides without knowing the request: an Allow that depends on a condition or variable does not apply,
    /// and such a Deny does.</summary>
    public static PolicyDecision Judge(IEnumerable<Policy> policies, string action, string resource)
    {
        var request = new PolicyRequest(new Requester(null, "", null), action, resource, new(_ => RequestKeys.Unknown));
        return PolicyEngine.Judge(policies.SelectMany(policy => policy._statements), "", request).Result;
    }

    /// <summary>Whether it allows an action on anything.</summary>
    public bool MayEver(string action) => _statements.Exists(one => one.Allows && one.CoversAction(action));

    public static string Denial(string user, string action, string resource)
        => $"the policies of the {Principal.Describe(user)} do not allow {action} on {resource}";

    /// <summary>Checks a document before it is stored.</summary>
    /// <exception cref="Refusal">It is invalid.</exception>
    internal static void Validate(TableTransaction tx, string text)
        => DenyCheck.Require(PolicyParser.Parse(text, null), tx.Account.Number, Malformed);

    internal static Input Only(Input element, params string[] names)
        => element.Names.Except(names).FirstOrDefault() is { } odd
            ? throw new Refusal(Refusal.Invalid, $"the element {odd} is not supported; use {string.Join(", ", names)}")
            : element;
}
