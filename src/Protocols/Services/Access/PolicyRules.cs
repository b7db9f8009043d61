using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The actions, condition keys and resources that one kind of resource policy may use.</summary>
/// <param name="Action">An example action, for error messages.</param>
/// <param name="Keys">Lower-case condition keys; those that end in '/' or ':' are prefixes.</param>
/// <param name="Resources">Describes the valid resources, for error messages.</param>
sealed record PolicyScope(string Service, string Action, string[] Keys, Func<string, bool> Fits, string Resources);

/// <summary>The statements of a policy that belongs to a resource: they name principals, and may have conditions.
/// </summary>
sealed class PolicyRules
{
    public const string Everybody = "*";

    readonly HashSet<string> _accounts = [];

    /// <exception cref="Refusal">Something in it is not understood.</exception>
    public PolicyRules(string text, PolicyScope scope)
        => All = [.. Policy.StatementsOf(text).Select(statement => Read(statement, scope))];

    public List<Rule> All { get; }

    public IEnumerable<Statement> Statements => All.Select(rule => rule.Statement);

    /// <summary>Whether all principals are of this account.</summary>
    public bool IsOf(string? number) => _accounts.All(account => account == number);

    static (string Name, bool IsNot) Either(Input statement, string name)
        => statement.Has(name) == statement.Has("Not" + name)
            ? throw Input.Wrong($"one of {name} and Not{name}", "given")
            : statement.Has(name) ? (name, false) : ("Not" + name, true);

    Rule Read(Input statement, PolicyScope scope)
    {
        Policy.Only(statement, "Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource",
            "NotResource", "Condition").Required("Effect");
        var allows = statement.OneOf("Effect", "Allow", "Deny") == "Allow";
        var (who, what, where) = (
            Either(statement, "Principal"), Either(statement, "Action"), Either(statement, "Resource"));
        if (allows && who.IsNot)
            throw Input.Wrong("the Effect of a statement with NotPrincipal", "Deny");
        var (actions, resources) = (statement.Texts(what.Name), statement.Texts(where.Name));
        if (actions.Count == 0 || !actions.All(one => one == "*" || (one.Split(':') is [var service, var name]
            && service.Equals(scope.Service, StringComparison.OrdinalIgnoreCase) && Input.IsName(name, 128, "*?"))))
            throw Input.Wrong(what.Name, $"* or like {scope.Service}:{scope.Action}");
        if (resources.Count == 0 || resources.Any(one => Statement.HasOtherVariable(one) || !scope.Fits(one)))
            throw Input.Wrong(where.Name, scope.Resources);
        return new Rule(new Statement(allows, [.. actions.Select(one => one.ToUpperInvariant())], resources)
        {
            IsNotAction = what.IsNot,
            IsNotResource = where.IsNot,
        }, Principals(statement, who.Name), who.IsNot,
            PolicyCondition.ReadAll(statement.Object("Condition"), scope.Keys));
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

    public sealed record Rule(Statement Statement, string[] Users, bool IsNotPrincipal, PolicyCondition[] Conditions)
    {
        public IEnumerable<string> NamedUsers => Users.Where(user => user is not (Everybody or Call.Root));

        /// <summary>Whether it is an advantage to be named: by an Allow, or as an exception to a Deny.</summary>
        public bool Favors => Statement.Allows || IsNotPrincipal;

        /// <param name="version">The access version at which the policy was written.</param>
        public bool Applies(AccessRequest access, long version)
        {
            var user = access.User is Call.Root ? null : access.User;
            return IsAbout(access.User, isNamesake: user is not null && access.PredecessorDeleted > version)
                && Statement.Covers(access.Action, access.Resource, user)
                && Array.TrueForAll(Conditions, condition => condition.Holds(access.Values(condition.Key), user));
        }

        /// <param name="isNamesake">The policy was written for an earlier user of this name.</param>
        public bool IsAbout(string? user, bool isNamesake)
        {
            var isNamed = user is not null && !(isNamesake && Favors)
                && Users.Contains(user, StringComparer.OrdinalIgnoreCase);
            // A Deny for the account covers its users; an Allow for it defers to their own policies.
            return IsNotPrincipal
                != (isNamed || Users.Contains(Everybody) || (user is not null && !Favors && Users.Contains(Call.Root)));
        }
    }
}
