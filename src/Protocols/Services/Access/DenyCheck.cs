namespace QuilActors.Protocols.Services.Access;

/// <summary>Refuses a Deny that no request could match. It runs when a policy is written, never when one is read, so
/// stored policies stay valid.</summary>
static class DenyCheck
{
    /// <summary>Everything is unknown, except the keys that no request has.</summary>
    static readonly RequestKeys Possible = new(static key
        => ConditionKeys.AlwaysAbsent.Contains(key, StringComparer.OrdinalIgnoreCase) ? [] : RequestKeys.Unknown);

    /// <exception cref="Refusal">With <paramref name="code"/>.</exception>
    public static void Require(IEnumerable<Statement> statements, string account, string code)
    {
        foreach (var deny in statements.Where(one => one is { Allows: false, IsNotAction: false }))
        {
            if (ActionFaults(deny).Concat(deny.IsNotResource ? [] : ResourceFaults(deny, account))
                .Concat(KeyFaults(deny)).Concat(PrincipalFaults(deny)).FirstOrDefault() is { } fault)
                throw new Refusal(code, $"a Deny would have no effect: {fault}");
        }
    }

    /// <summary>The name of an operation does no harm next to its action.</summary>
    static IEnumerable<string> ActionFaults(Statement deny) => deny.Element.Texts("Action")
        .Where(name => !name.AsSpan().ContainsAny('*', '?')
            && !(Operations.ActionInsteadOf(name) is { } action && deny.CoversAction(action)))
        .Select(Operations.FaultOf).OfType<string>();

    /// <summary>A statement with several actions may have a condition that is meant for some of them.</summary>
    static IEnumerable<string> KeyFaults(Statement deny)
    {
        var faults = deny.Actions.Select(action => Operations.OfAction(action).Select(row => KeyFault(deny, row)))
            .SelectMany(ofAction => ofAction.DefaultIfEmpty()).ToList();
        return faults.Contains(null) ? [] : faults.OfType<string>();
    }

    static string? KeyFault(Statement deny, OperationRow row)
    {
        var keys = Possible.For(row.Action, row.Operation);
        var request = new PolicyRequest(new Requester(null, "", null), row.Action, "", keys);
        var unmet = Array.Find(deny.Conditions, one => one.Holds(request) == false)?.ToString()
            ?? (!deny.IsNotResource && deny.Resources.All(one => one.TryResolve(request, out _) == false)
                ? deny.Resources[0].Text : null);
        return unmet is null ? null
            : $"{row.Action} lacks the condition key for {unmet}; docs/reference/actions.md lists its keys";
    }

    /// <summary>Schedules and functions use their service's name only to assume their role.</summary>
    static IEnumerable<string> PrincipalFaults(Statement deny)
        => deny.Principals?.OnlyServices is [var first, ..] services && !deny.CoversAction(Roles.AssumeAction)
            && services.All(name => name is "scheduler.amazonaws.com" or "lambda.amazonaws.com")
                ? [$"{first} acts under a role; name the role as the principal"] : [];

    static IEnumerable<string> ResourceFaults(Statement deny, string account)
    {
        // A variable can have any value, like a star.
        var resources = Array.ConvertAll(deny.Resources,
            one => one.HasVariables ? one.Text.Split("${")[0] + "*" : one.Text);
        foreach (var resource in resources)
        {
            var local = Localized(resource, account);
            if (local != resource && !resources.Any(pattern => Statement.Matches(pattern, local)))
                yield return $"{resource} cannot match the ARNs of this network; write {local}";
        }
        // Services that are offered only in part have other resources on AWS.
        foreach (var action in deny.Actions.Where(one => OperationTable.NotOffered.ContainsKey(one.Split(':')[0])))
        {
            var rows = Operations.OfAction(action).ToList();
            var forms = rows.SelectMany(row => row.Resources).Distinct().ToList();
            if (forms.Count > 0 && !forms.Exists(form => resources.Any(one => form.CanMatch(one, account))))
            {
                yield return $"{rows[0].Action} needs a resource such as "
                    + string.Join(" or ", forms.Select(form => form.In(account)));
            }
        }
    }

    /// <summary>The ARN as this network would write it. A star can span fields, so after one only an account number is
    /// recognized.</summary>
    static string Localized(string resource, string account)
    {
        var fields = resource.Split(':');
        string[] own = fields switch
        {
            [_, _, "s3" or "graph", ..] => ["arn", "aws", fields[2], "", ""],
            [_, _, "iam", _, "aws", _] => ["arn", "aws", "iam", ""],
            [_, _, "iam", ..] => ["arn", "aws", "iam", "", account],
            [_, _, var service, ..] when PolicyRegions.IsRegional(service)
                => ["arn", "aws", fields[2], Account.Region, account],
            _ => [],
        };
        var isAligned = true;
        for (var i = 0; i < Math.Min(own.Length, fields.Length - 1); i++)
        {
            if ((isAligned || (fields[i].Length == 12 && fields[i].All(char.IsAsciiDigit)))
                && !Statement.Matches(fields[i], own[i]))
                fields[i] = own[i];
            isAligned &= !fields[i].Contains('*', StringComparison.Ordinal);
        }
        return string.Join(':', fields);
    }
}
