namespace QuilActors.Protocols.Services.Access;

/// <summary>Reads every kind of policy. What it does not understand is refused, never ignored.</summary>
static class PolicyParser
{
    static readonly string[] Elements
        = ["Sid", "Effect", "Action", "Resource", "NotAction", "NotResource", "Condition"];
    static readonly string[] ResourceElements = [.. Elements, "Principal", "NotPrincipal"];

    /// <param name="scope">Null for the policy of a user, group or role.</param>
    /// <exception cref="Refusal">With the error code of that kind of policy.</exception>
    public static List<Statement> Parse(string text, PolicyScope? scope)
    {
        List<Statement> statements = [];
        var isInStatement = false;
        try
        {
            var document = Policy.Only(Input.Parse(text), "Version", "Id", "Statement");
            document.OneOf("Version", "2012-10-17", "2008-10-17");
            foreach (var element in document.Objects("Statement"))
            {
                isInStatement = true;
                statements.Add(Read(element, statements.Count + 1, scope));
            }
            return isInStatement ? statements : throw Input.Wrong("Statement", "given");
        }
        catch (Refusal wrong)
        {
            throw new Refusal(scope?.ErrorCode ?? Policy.Malformed,
                isInStatement ? $"statement {statements.Count + 1}: {wrong.Message}" : wrong.Message);
        }
    }

    static Statement Read(Input element, int number, PolicyScope? scope)
    {
        Policy.Only(element, scope is null ? Elements : ResourceElements);
        var allows = (element.OneOf("Effect", "Allow", "Deny") ?? throw Input.Wrong("Effect", "given")) == "Allow";
        var statement = new Statement(element, number, allows, ReadActions(element, scope),
            ReadResources(element, scope), PolicyCondition.ReadAll(element.Object("Condition")))
        {
            IsNotAction = element.Has("NotAction"),
            IsNotResource = element.Has("NotResource"),
            Principals = scope is null ? null
                : new PrincipalSet(element, Either(element, "Principal"), element.Has("NotPrincipal"), allows),
        };
        foreach (var key in statement.Keys)
            RequireSupplied(key, statement, scope);
        return statement;
    }

    static string Either(Input element, string name) => element.Has(name) == element.Has("Not" + name)
        ? throw Input.Wrong($"exactly one of {name} and Not{name}", "given")
        : element.Has(name) ? name : "Not" + name;

    static IReadOnlyList<string> NonEmpty(Input element, string name)
        => element.Texts(Either(element, name)) is { Count: > 0 } texts ? texts : throw Input.Wrong(name, "given");

    static string[] ReadActions(Input element, PolicyScope? scope) =>
    [
        .. NonEmpty(element, "Action").Select(action => action == "*" || IsAction(action, scope)
            ? action.ToUpperInvariant() : throw Input.Wrong(
                $"the action {action}", $"* or like {scope?.Service ?? "sqs"}:{scope?.Action ?? "SendMessage"}")),
    ];

    static bool IsAction(string action, PolicyScope? scope) => action.Split(':') is [var service, var name]
        && (scope is null ? service.Length > 0 && name.Length > 0 && Input.IsName(action, 128, ":*?-")
            : service.Equals(scope.Service, StringComparison.OrdinalIgnoreCase) && Input.IsName(name, 128, "*?"));

    static PolicyText[] ReadResources(Input element, PolicyScope? scope)
    {
        if (scope is { MayOmitResource: true } && !element.Has("Resource") && !element.Has("NotResource"))
            return [new PolicyText("*")];
        return
        [
            .. NonEmpty(element, "Resource").Select(PolicyRegions.InArn).Select(resource
                => scope?.Fits(resource) ?? (resource == "*" || resource.StartsWith("arn:", StringComparison.Ordinal))
                    ? new PolicyText(resource)
                    : throw Input.Wrong($"the resource {resource}", scope?.ValidResources ?? "* or an ARN")),
        ];
    }

    static void RequireSupplied(string key, Statement statement, PolicyScope? scope)
    {
        if (scope is not null && key.Split(':')[0] is not "aws" and var service && service != scope.Service)
            throw new Refusal(Refusal.Invalid, $"requests to {scope.Service} do not have the condition key {key}");
        if (ConditionKeys.IsTag(key) && !(scope is not null ? HasTags(scope.Service)
            : !statement.IsNotAction && statement.Actions.All(action => HasTags(action.Split(':')[0]))))
        {
            throw new Refusal(Refusal.Invalid,
                $"only sqs, kms, iam and sts have the condition key {key}; list only their actions in this statement");
        }
    }

    static bool HasTags(string service) => service.ToUpperInvariant() is "SQS" or "KMS" or "IAM" or "STS";
}
