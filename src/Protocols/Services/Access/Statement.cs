using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Access;

/// <summary>A policy decision; Silent means that no statement applies. When combined, the highest value wins.</summary>
enum PolicyDecision
{
    Silent,
    Allow,
    Deny,
}

/// <summary>A statement of any kind of policy. Its tests have three results: null means that the outcome depends on
/// an unknown value.</summary>
/// <param name="Element">As it was written.</param>
/// <param name="Number">Its position in the policy, from 1.</param>
/// <param name="Actions">In upper case.</param>
sealed record Statement(
    Input Element, int Number, bool Allows, string[] Actions, PolicyText[] Resources, PolicyCondition[] Conditions)
{
    /// <summary>It applies to all actions except those listed.</summary>
    public bool IsNotAction { get; init; }

    public bool IsNotResource { get; init; }

    /// <summary>Null in the policy of a user, group or role.</summary>
    public PrincipalSet? Principals { get; init; }

    /// <summary>The stems of the keys in its conditions and variables.</summary>
    public string[] Keys { get; } =
    [
        .. Resources.SelectMany(resource => resource.Keys).Concat(Conditions.SelectMany(condition => condition.Keys))
            .Select(ConditionKeys.StemOf),
    ];

    public PolicyDecision Result => Allows ? PolicyDecision.Allow : PolicyDecision.Deny;

    public string Name => $"{JsonNode.Parse(Element.ToString())!["Sid"]}" is { Length: > 0 } sid
        ? $"statement {Number} ({sid})" : $"statement {Number}";

    /// <summary>In case of doubt, a Deny applies and an Allow does not. The principal is not tested.</summary>
    public bool Applies(PolicyRequest request) => CoversAction(request.Action) && (Fits(request)
        || (!Allows && Keys.Length > 0 && request.Unfiltered is { } all && Fits(request with { Keys = all })));

    bool Fits(PolicyRequest request) => (CoversResource(request) ?? !Allows) && MeetsConditions(request);

    public bool CoversAction(string action)
    {
        var upper = action.ToUpperInvariant();
        return Array.Exists(Actions, pattern => Matches(pattern, upper)) != IsNotAction;
    }

    public bool? CoversResource(PolicyRequest request)
    {
        // The names of IAM ignore case, so another spelling must not escape a Deny or an exception.
        var ignoresCase = Allows == IsNotResource
            && request.Resource.StartsWith("arn:aws:iam:", StringComparison.Ordinal);
        bool? isListed = false;
        foreach (var resource in Resources)
        {
            var isResolved = resource.TryResolve(request, out var pattern);
            isListed |= isResolved != true ? isResolved : pattern.Matches(request.Resource, ignoresCase)
                || (request.Alias is { } alias && pattern.Matches(alias, ignoresCase))
                || ((Allows || !IsNotResource) && request.Mapping is { } mapping
                    && pattern.Matches(mapping, ignoresCase))
                || (!Allows && !IsNotResource && request.ImpliedResource is { } implied
                    && pattern.Matches(implied, ignoresCase));
        }
        return isListed ^ IsNotResource;
    }

    public bool MeetsConditions(PolicyRequest request) => Array.TrueForAll(Conditions,
        one => Allows ? one.Holds(request) == true : one.Holds(request) != false || one.NamesImplied(request));

    /// <summary>Glob matching with * and ?; it backtracks only to the last star.</summary>
    /// <param name="literal">Marks the characters of the pattern that stand for themselves.</param>
    public static bool Matches(string pattern, string text, bool[]? literal = null)
    {
        var (p, t, star, resume) = (0, 0, -1, 0);
        while (t < text.Length)
        {
            if (IsWildcard(p, '*'))
                (star, resume) = (p++, t);
            else if (IsWildcard(p, '?') || (p < pattern.Length && pattern[p] == text[t]))
                (p, t) = (p + 1, t + 1);
            else if (star >= 0)
                (p, t) = (star + 1, ++resume);
            else
                return false;
        }
        while (IsWildcard(p, '*'))
            p++;
        return p == pattern.Length;

        bool IsWildcard(int at, char mark) => at < pattern.Length && pattern[at] == mark && literal?[at] != true;
    }
}
