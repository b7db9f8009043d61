using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Looks up the access keys of apps. A key has the rights of its own version, for as long as that may run.
/// </summary>
static class AppKeys
{
    /// <summary>Like <see cref="Principals.FindSigner"/>, which it calls for all other keys.</summary>
    public static JsonObject FindSigner(TableTransaction tx, string id)
    {
        if (AppKeyId.Decode(tx.Account, id) is not { } key)
            return Principals.FindSigner(tx, id);
        if (AppRows.Find(tx, key.Serial) is not { } app
            || PrincipalOf(tx, AppNames.User(app.Name), key.Version) is not { } principal)
            return [];
        var host = key.Host is { } start ? HostRows.FindByStart(tx, start) : null;
        if (key.Host is not null && (host is null || !HostRoles.IsInPool(app, ProcessRows.Plan(tx, app.Serial), host)))
            return [];
        var signer = AccessKeyOwner.Write(principal, key.SecretIn(tx.Account, host?.Key));
        signer[nameof(AccessKeyOwner.IsOfHost)] = host is not null;
        signer[nameof(AccessKeyOwner.AppVersion)] = key.Version;
        return signer;
    }

    /// <inheritdoc cref="TableTransaction.FindAppPolicy"/>
    public static string? PolicyOf(TableTransaction tx, string user, int version)
        => FindRunnable(tx, user, version)?.Policy;

    static Principal? PrincipalOf(TableTransaction tx, string name, int number)
        => Users.Find(tx, name) is { } user && FindRunnable(tx, name, number) is { } version
            ? ExecutionRoles.UnderAnyOf(tx, Principals.OfApp(user, version.Policy), [version.Role]) : null;

    static AppVersionRow? FindRunnable(TableTransaction tx, string user, int number)
        => AppRows.Find(tx, user[AppNames.User("").Length..]) is { } app
            && tx.Get<AppVersionRow>(AppRows.VersionKey(app.Serial, number)) is { } version
            && VersionRetention.MayRun(tx, app, version) ? version : null;
}
