namespace QuilActors.Protocols.Services.Apps;

/// <summary>The values of <c>--outbound</c>, which overrides app.conf until it is withdrawn.</summary>
static class OutboundChoice
{
    public const string None = "none", Default = "default";

    /// <summary>A variable of a build's sandbox, for its plan. See <see cref="AppProcess.IsOpenByDefault"/>.</summary>
    public const string OpenVariable = "QUIL_BUILD_IS_OPEN";

    /// <summary>Splits lists with commas, and turns <c>none</c> into no entries.</summary>
    /// <exception cref="Refusal">An entry is invalid.</exception>
    public static List<string> Parse(IEnumerable<string?> values)
    {
        var all = values.SelectMany(one => $"{one}".Split(',', StringSplitOptions.TrimEntries)).Distinct().ToList();
        if (all is [None])
            return [];
        return all is [Default] || all.TrueForAll(one => OutboundOrigin.Parse(one) is not null) ? all
            : throw Input.Wrong("outbound", $"{None}, {Default}, or entries that are each {OutboundOrigin.Forms}");
    }

    /// <summary>Gives a new version its own choice, or else that of the live one.</summary>
    public static AppManifest Apply(AppManifest? live, AppManifest next)
        => (next.OutboundFlag ?? live?.OutboundFlag) is { } chosen and not [Default]
            ? next with { Outbound = chosen, OutboundFlag = chosen } : next with { OutboundFlag = null };

    /// <summary>Whether later deploys may reach more than under the live choice, although this one does not.</summary>
    public static bool Widens(AppManifest live, AppManifest next) => next.OutboundFlag is { } chosen
        ? chosen.Except(live.OutboundFlag ?? []).Any() : live.OutboundFlag?.Contains(OutboundOrigin.Any.Host) == false;

    public static string Describe(IReadOnlyList<string> outbound) => outbound is [] ? None
        : outbound.Contains(OutboundOrigin.Any.Host) ? $"all that {OutboundRules.Setting} allows"
        : $"{string.Join(", ", outbound)}, as far as {OutboundRules.Setting} allows";

    /// <summary>What a deploy says about the version's outbound access.</summary>
    /// <param name="live">Null if the app is new.</param>
    public static IEnumerable<string> Notes(AppManifest? live, AppManifest next, FlagAdvice advice)
    {
        var has = $"outbound access: {Describe(next.Outbound)}";
        var isKnown = live?.Process is not null && live.Outbound.SequenceEqual(next.Outbound);
        if (next.OutboundFlag is not null)
            yield return $"{has}; this choice overrides app.conf, until you drop it with {With(Default)}";
        else if (advice.IsOnMember && next.Process is not null && !isKnown)
            yield return $"{has}; change that with {With(next.Outbound is [] ? OutboundOrigin.Any.Host : None)}";

        string With(string value) => advice.Flag(BuildFlags.Outbound, value);
    }
}
