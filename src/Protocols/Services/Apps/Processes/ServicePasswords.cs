namespace QuilActors.Protocols.Services.Apps;

/// <summary>A copy of <see cref="AppStack.Password"/> for code that runs away from the volume. The volume has the
/// original, so its primary shares it again whenever the two differ, as after a restore.</summary>
static class ServicePasswords
{
    /// <summary>Asks the primary for it, unless the table has it.</summary>
    /// <returns>Whether the app must be published again.</returns>
    public static bool Want(TableTransaction tx, long serial)
    {
        if (tx.Rows[KeyOf(serial)] is not null)
            return false;
        tx.Put(KeyOf(serial), "");
        return true;
    }

    /// <returns>False if it is unchanged, or not wanted.</returns>
    public static bool TrySave(TableTransaction tx, long serial, string password)
    {
        if (tx.Get<string>(KeyOf(serial)) is not { } known || known == password)
            return false;
        tx.Put(KeyOf(serial), password);
        return true;
    }

    /// <inheritdoc cref="DeployedApp.ServicePasswords"/>
    public static Dictionary<string, string> For(TableTransaction tx, AppRow app) => (
        from owner in (app.Links ?? []).Where(one => one.HasExports).Select(one => (one.App, one.Serial))
            .Append((App: app.Name, app.Serial)).Distinct()
        let password = tx.Get<string>(KeyOf(owner.Serial))
        where password is not null
        select (owner.App, password)).ToDictionary();

    /// <summary>Those that are in the variables of an instance. A primary reads its own from the volume.</summary>
    public static IEnumerable<KeyValuePair<string, string>> UsedBy(AppInstance instance, DeployedApp app)
        => instance.HoldsServices || app.Manifest.Process!.IsCompose ? []
            : app.ServicePasswords.Where(one => one.Key != app.Name || instance.IsBesideServices);

    static string KeyOf(long serial) => AppRows.RegistryPrefix(serial) + "service-password";
}
