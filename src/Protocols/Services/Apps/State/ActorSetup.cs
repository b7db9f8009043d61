namespace QuilActors.Protocols.Services.Apps;

/// <summary>The actors' part of the transaction that deploys or removes an app.</summary>
static class ActorSetup
{
    /// <summary>The actor classes of a version, sorted by name.</summary>
    public static IEnumerable<string> ClassesOf(AppManifest manifest) => manifest.Bindings
        .Where(binding => binding.Kind == BindingKind.Actor).Select(binding => binding.Target).Distinct()
        .Order(StringComparer.Ordinal);

    public static bool HasState(TableTransaction tx, long serial)
        => ActorRows.Find(tx, serial) is { } rows && new ActorStore(rows).Count > 0;

    /// <summary>State outlives the binding of its class, so that a rollback finds it again.</summary>
    /// <param name="after">Null if the app is removed.</param>
    public static void Apply(TableTransaction tx, long serial, AppManifest? before, AppManifest? after)
    {
        if (after is null && ActorRows.Find(tx, serial) is { } rows)
            ActorRows.Discard(tx, rows.Detach());
        else if (after is not null && ClassesOf(after).Any() && (before is null || !ClassesOf(before).Any()))
            AppQueues.Ensure(tx, after.Name, serial, AppNames.ActorQueue(after.Name));
    }
}
