using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The execution roles of functions. A Wasm function reaches resources only through its bindings and triggers,
/// so a role only limits those rights. A function that runs as a process gets a session of the role.</summary>
static class FunctionRoles
{
    /// <summary>Applies a changed role to one function after the other.</summary>
    public const string Alarm = "app-role";

    /// <summary>The role of a version that becomes live; null if its manifest names none that exists.</summary>
    /// <param name="held">The role that the same ARN stood for until now. Keeping it needs no iam:PassRole, and it is
    /// kept after its deletion, since the function would otherwise lose its limit.</param>
    public static VersionRole? Bind(TableTransaction tx, AppRow app, AppManifest manifest, VersionRole? held)
    {
        if (manifest.Function is not { } function || (held is not null && Exists(tx, held.Role)))
            return held;
        var source = AppNames.Arn(tx.Account, manifest.FunctionName);
        if (Roles.Pass(tx, function.Role, ExecutionRoles.Service, source) is not { } role)
            return held;
        tx.PutIndex(IndexOf(role.Name) + TableTransaction.Sorted(app.Serial));
        return new(role, source);
    }

    public static void OnAppRemoved(TableTransaction tx, AppRow app)
    {
        foreach (var held in AppRows.Versions(tx, app.Serial).Select(version => version.Role).OfType<VersionRole>())
            tx.Remove(IndexOf(held.Role.Name) + TableTransaction.Sorted(app.Serial));
    }

    public static void OnRoleChanged(TableTransaction tx, string role) => Continue(tx, IndexOf(role), 0);

    /// <summary>Returns the app that an alarm is for, if it still exists, and sets the alarm for the next one.
    /// </summary>
    public static AppRow? TakeNext(TableTransaction tx, string key)
    {
        var prefix = key[..(key.LastIndexOf('/') + 1)];
        var serial = TableTransaction.NumberAt(key, prefix.Length);
        Continue(tx, prefix, serial + 1);
        var app = AppRows.Find(tx, serial);
        if (app is null)
            tx.Remove(key);
        return app;
    }

    /// <summary>The part of a version's policy that its role allows; null if that is nothing.</summary>
    public static string? PolicyOf(TableTransaction tx, AppVersionRow version)
        => version is { Policy: { } text, Role: { } role }
            ? ExecutionRoles.AllowedPart(tx, text, role) : version.Policy;

    /// <inheritdoc cref="TableTransaction.FindExecutionRoles"/>
    public static VersionRole?[] OfUser(TableTransaction tx, string user, int? version)
    {
        var prefix = AppNames.User("");
        if (!user.StartsWith(prefix, StringComparison.Ordinal)
            || AppRows.Find(tx, user[prefix.Length..]) is not { } app)
            return [];
        return version is { } number && tx.Get<AppVersionRow>(AppRows.VersionKey(app.Serial, number)) is { } known
            ? [known.Role] : [.. VersionRetention.Runnable(tx, app).Select(one => one.Role).Distinct()];
    }

    static bool Exists(TableTransaction tx, PassedRole role) => Roles.Table.Find(tx, role.Serial) is not null;

    static string IndexOf(string role) => $"app-role/{role.ToLowerInvariant()}/";

    static void Continue(TableTransaction tx, string prefix, long serial)
    {
        if (tx.Rows.Under(prefix, TableTransaction.Sorted(serial)).FirstOrDefault() is { } next)
            tx.SetAlarm(tx.Now, Alarm, next.Key);
    }
}
