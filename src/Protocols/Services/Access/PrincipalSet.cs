namespace QuilActors.Protocols.Services.Access;

/// <summary>The Principal or NotPrincipal element of a statement. Names of users and roles ignore case.</summary>
sealed class PrincipalSet
{
    public const string Everybody = "*";

    readonly HashSet<string> _names = new(StringComparer.OrdinalIgnoreCase);
    readonly IReadOnlyList<string> _services = [];
    readonly bool _isNot;

    /// <param name="allows">The effect of the statement.</param>
    public PrincipalSet(Input statement, string element, bool isNot, bool allows)
    {
        if (allows && isNot)
            throw Input.Wrong("the Effect of a statement with NotPrincipal", "Deny");
        (_isNot, Favors) = (isNot, allows || isNot);
        if (statement.IsObject(element))
        {
            var kinds = Policy.Only(statement.Object(element), "AWS", "Service");
            _names.UnionWith(kinds.Texts("AWS").Select(ReadName));
            _services = [.. kinds.Texts("Service").Select(ReadService)];
        }
        else if (statement.Text(element) == Everybody)
            _names.Add(Everybody);
        if (_names.Count + _services.Count == 0)
            throw Input.Wrong(element, "\"*\", {\"AWS\": ...} or {\"Service\": ...}");
    }

    public HashSet<string> Accounts { get; } = [];

    /// <summary>Whether it is an advantage to be named: by an Allow, or as an exception to a Deny.</summary>
    public bool Favors { get; }

    public bool HasEverybody => _names.Contains(Everybody);

    public bool HasAccount => HasEverybody || _names.Contains(Call.Root);

    /// <summary>The services that it covers; empty if it covers anybody else.</summary>
    public IReadOnlyList<string> OnlyServices => _isNot || _names.Count > 0 ? [] : _services;

    /// <summary>The users, roles and sessions, written as in <see cref="Principal.Name"/>.</summary>
    public IEnumerable<string> Named => _names.Where(name => name is not (Everybody or Call.Root));

    /// <param name="version">The access version at which the policy was written.</param>
    public bool Covers(Requester requester, long version) => _isNot != (HasEverybody
        || (requester.Principal is { } principal ? Has(principal, version)
            : requester.Service is { } service && _services.Contains(service)));

    static string ReadService(string name)
        => Input.IsName(name, 128, ".-") && name.EndsWith(".amazonaws.com", StringComparison.OrdinalIgnoreCase)
            ? name.ToLowerInvariant() : throw Input.Wrong($"the service {name}", "like scheduler.amazonaws.com");

    static bool IsName(string name) => Input.IsName(name, 64, "+=,.@_-");

    bool Has(Principal principal, long version)
    {
        var isNamed = _names.Contains(principal.Name)
            || (principal.RoleName is { } role && _names.Contains(Principal.NameOfRole(role)));
        // A later principal of the same name inherits no advantage. A Deny for the account covers all its principals.
        return Favors ? isNamed && principal.PredecessorDeleted <= version
            : isNamed || HasAccount || principal.FormerNames.Any(_names.Contains)
                || (principal.ExecutionRole is { } limit && Has(limit, version));
    }

    string ReadName(string principal)
    {
        if (principal == Everybody)
            return Everybody;
        var (account, name) = principal.Split(':', 6) switch
        {
            [var number] => (number, Call.Root),
            ["arn", "aws", var service, "", var number, var path] => (number, NameOf(service, path)),
            _ => ("", default(string)),
        };
        if (name is null || account.Length != 12 || !account.All(char.IsAsciiDigit))
            throw Input.Wrong($"the principal {principal}", "*, an account, or the ARN of its root, a user or a role");
        Accounts.Add(account);
        return name;
    }

    static string? NameOf(string service, string path) => (service, path.Split('/')) switch
    {
        ("iam", ["root"]) => Call.Root,
        ("iam", ["user", .., var user]) when IsName(user) => user,
        ("iam", ["role", .., var role]) when IsName(role) => Principal.NameOfRole(role),
        ("sts", ["assumed-role", var role, var session]) when IsName(role) && IsName(session)
            => Principal.NameOfSession(role, session),
        _ => null,
    };
}
