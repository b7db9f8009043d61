namespace QuilActors.Protocols.Services.Apps;

/// <summary>A change of who may reach an app, and of what it may reach. An absent field stays.</summary>
sealed record AccessChange
{
    /// <summary>Whether anyone may send requests.</summary>
    public bool? IsPublic { get; init; }

    /// <summary>Origins, or <c>*</c> for all that the nodes allow. They override app.conf in later deploys too. The
    /// entry <c>default</c> ends that.</summary>
    public IReadOnlyList<string>? Outbound { get; init; }

    /// <summary>What keeps a rollback from lifting a restriction that the operator has chosen.</summary>
    /// <param name="isCopy">Whether the live version comes from a change of access.</param>
    /// <returns>Null if the earlier version lifts none.</returns>
    public static AccessChange? ForRollback(AppManifest live, bool isCopy, AppManifest earlier)
    {
        var isPrivate = !live.Http.IsPublic && (isCopy || (live.Process?.PublicFlag ?? live.Site?.PublicFlag) == false);
        var widens = live.OutboundFlag is { } chosen && !chosen.Contains(OutboundOrigin.Any.Host)
            && earlier.Outbound.Except(chosen).Any();
        var change = new AccessChange
        {
            IsPublic = isPrivate && earlier.Http.IsPublic ? false : null,
            Outbound = widens ? [.. live.OutboundFlag!.DefaultIfEmpty(OutboundChoice.None)] : null,
        };
        return change is { IsPublic: null, Outbound: null } ? null : change;
    }

    /// <summary>Apart from those restrictions, access belongs to a version.</summary>
    public static IEnumerable<string> NotesOnRollback(AppManifest live, AppManifest earlier)
    {
        if (live.Http.IsPublic != earlier.Http.IsPublic)
            yield return $"that version is {(earlier.Http.IsPublic ? "public" : "private")}, unlike the one before";
        if (live.OutboundFlag?.SequenceEqual(earlier.Outbound) == false)
            yield return $"that version has other outbound access: {OutboundChoice.Describe(earlier.Outbound)}";
    }

    /// <exception cref="Refusal">The change is empty or invalid.</exception>
    public AppManifest ApplyTo(AppManifest live)
    {
        if (this is { IsPublic: null, Outbound: null })
            throw new Refusal(Refusal.Invalid, "nothing to change; choose public or private, or the outbound access");
        return OutboundChoice.Apply(live, live with
        {
            Http = live.Http with { IsPublic = IsPublic ?? live.Http.IsPublic },
            Process = live.Process is { } process ? process with { PublicFlag = IsPublic ?? process.PublicFlag } : null,
            Site = live is { Main: null, Process: null, Site: { } site }
                ? site with { PublicFlag = IsPublic ?? site.PublicFlag } : live.Site,
            OutboundFlag = Outbound is null ? null : OutboundChoice.Parse(Outbound),
        });
    }

    /// <summary>What the app's next deploy will change again.</summary>
    public IEnumerable<string> NotesOn(AppManifest next)
    {
        if (IsPublic is not null && next.Process is null)
            yield return $"the next deploy takes http.public from app.conf{(next.Main is null ? ", if set" : "")}";
        if (Outbound is not null)
        {
            yield return $"outbound access: {OutboundChoice.Describe(next.Outbound)}"
                + (next.OutboundFlag is null ? "; the next deploy takes it from app.conf again" : "");
        }
    }
}
