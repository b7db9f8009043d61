namespace QuilActors.Protocols.Services.Access;

/// <summary>Lookups in the <see cref="OperationTable"/>.</summary>
static class Operations
{
    public static IReadOnlyList<OperationRow> Rows { get; } = OperationTable.Build();

    static readonly ILookup<string, OperationRow> ByOperation
        = Rows.ToLookup(row => row.Operation, StringComparer.OrdinalIgnoreCase);

    static readonly ILookup<string, OperationRow> ByAction
        = Rows.ToLookup(row => row.Action, StringComparer.OrdinalIgnoreCase);

    /// <summary>The condition keys that only some operations supply, in lower case.</summary>
    public static IReadOnlySet<string> Keys { get; }
        = Rows.SelectMany(row => row.Keys).Select(key => key.ToLowerInvariant()).ToHashSet();

    public static IEnumerable<OperationRow> OfAction(string action) => ByAction[action];

    public static IEnumerable<OperationRow> Of(string operation) => ByOperation[operation];

    /// <summary>The main action of an operation, without its service.</summary>
    /// <exception cref="Refusal">It has no row, so it must not run.</exception>
    public static string ActionOf(string service, string operation)
        => ByOperation[$"{service}:{operation}"].FirstOrDefault()?.Action[(service.Length + 1)..]
            ?? throw Refusal.UnknownAction(operation);

    /// <summary>The action to write for a name that is only an operation; null for any other name.</summary>
    public static string? ActionInsteadOf(string name)
        => ByAction.Contains(name) ? null : ByOperation[name].FirstOrDefault()?.Action;

    /// <summary>Why no request has an action; null if one has, or if its feature or service is not offered.</summary>
    public static string? FaultOf(string action)
    {
        if (ByAction.Contains(action))
            return null;
        if (ActionInsteadOf(action) is { } actual)
            return $"{action} is authorized as {actual}; name that action";
        if (Array.Find(OperationTable.Ungoverned, one => Matches(one.Pattern, action)).Reason is { } reason)
            return $"policies do not apply to {action}: {reason}";
        return action.Split(':') is [var service, var name]
            && OperationTable.NotOffered.TryGetValue(service, out var patterns)
            && !patterns.Split(' ').Any(pattern => Matches(pattern, name))
                ? $"there is no action {action}; docs/reference/actions.md lists them" : null;
    }

    /// <summary>Hides the keys that the rows of an action do not list, so that a stray parameter gains no right.
    /// </summary>
    /// <param name="operation">If it has rows for the action, only those count.</param>
    public static RequestKeys For(this RequestKeys keys, string action, string operation = "")
        => new(key => Supplies(action, operation, ConditionKeys.StemOf(key)) ? keys.Find(key) : []);

    static bool Supplies(string action, string operation, string stem)
    {
        if (!Keys.Contains(stem) || !ByAction.Contains(action))
            return true;
        var own = ByOperation[operation].Where(row => row.Action == action).ToList();
        return (own.Count > 0 ? own : ByAction[action]).Any(row => row.Supplies(stem));
    }

    static bool Matches(string pattern, string name)
        => Statement.Matches(pattern.ToUpperInvariant(), name.ToUpperInvariant());
}
