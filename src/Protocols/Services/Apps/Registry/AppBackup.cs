using System.Collections.Immutable;
using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>What the restore of one app takes from the rows of a backup. An app that exists gets only its data.
/// </summary>
/// <param name="Data">Null if it had no database or volume.</param>
/// <param name="Deploy">Null unless the app is created.</param>
sealed record AppBackup(RestorePlan? Data, (AppManifest Manifest, DeployOptions Options)? Deploy, string? Note)
{
    /// <summary>The rows of apps, except the state of their actors and jobs.</summary>
    public static bool Needs(Row row) => row.Key.StartsWith("app", StringComparison.Ordinal)
        && !row.Key.StartsWith(AppRows.AllData, StringComparison.Ordinal);

    /// <param name="backup">On the backup's rows.</param>
    /// <param name="copy">The name of a private copy to make; null to restore the app itself.</param>
    /// <param name="hasApp">Whether this network has the app.</param>
    /// <exception cref="Refusal">There is nothing to restore.</exception>
    public static AppBackup Of(TableTransaction backup, string name, string? copy, bool hasApp)
    {
        if (copy is not null && !AppNames.IsValid(copy))
            throw Input.Wrong("the name of an app", $"up to {AppNames.CharsMax} letters, digits and inner hyphens");
        var data = DatabaseRows.Find(backup, name) is null ? null : DatabaseLog.Locate(backup, new(name, new()));
        var app = AppRows.Find(backup, name);
        if (app is null && data is null)
            throw new Refusal(DatabaseRows.NoSuchDatabase, $"that backup has no app '{name}'; see `quil backup ls`");
        var deploy = hasApp || app is null ? null : DeployOf(backup, app, copy);
        if (deploy is null && data is null)
        {
            throw new Refusal(Refusal.Invalid, $"'{name}' had no database or volume, so there is nothing to restore "
                + "by itself; deploy its code again, and restore the whole backup for buckets and actors");
        }
        return new(data, deploy, hasApp || deploy is not null ? null
            : $"to use the data, run `quil app deploy --name {copy ?? name} --adopt-data` with the app's flags");
    }

    /// <summary>Gives a new app what belongs to no version.</summary>
    public static AppRow Apply(TableTransaction tx, AppRow app, RestoredSettings settings)
    {
        AppSecrets.Save(tx, app, settings.Secrets);
        AppCopies.AdoptSeed(tx, app.Name, settings.Seed);
        var old = settings.App;
        app = AppPages.SetMaintenance(tx, app, old.IsInMaintenance == true);
        foreach (var (page, html) in settings.Pages ?? [])
            app = AppPages.Set(tx, app, page, html);
        return (old.Domains ?? []).Aggregate(
            app with { PasswordHash = old.PasswordHash, IsClosed = old.IsClosed, IsDisabled = old.IsDisabled },
            (next, domain) => AppDomains.AddDomain(tx, next, domain, old.Redirects?.GetValueOrDefault(domain)));
    }

    /// <returns>Null unless it consists only of archives, as a process app without a site does.</returns>
    static (AppManifest, DeployOptions)? DeployOf(TableTransaction backup, AppRow app, string? copy)
    {
        var secrets = AppSecrets.Of(backup, app);
        var manifest = VariableList.Of(backup, app.Name).FillReferences(AppRows.WholeManifest(backup, app), secrets);
        if (manifest.Process is null || manifest.Site?.Folder is not null)
            return null;
        var options = new DeployOptions { MustBeNew = true, Pool = app.Pool ?? PoolNames.Members };
        var scale = (ProcessRows.Plan(backup, app.Serial) ?? new()).Scale;
        var seed = AppSource.Find(backup, app.Name)?.Seed;
        return copy is not null ? (AppCopies.BranchOf(manifest, copy, backup.Now), options with { IsBranch = true })
            : (manifest, options with { Restored = new(app, secrets, scale, seed, AppPages.Of(backup, app)) });
    }
}

/// <summary>What an app had in a backup beside its live version.</summary>
/// <param name="Seed">See <see cref="AppSource.Seed"/>.</param>
sealed record RestoredSettings(
    AppRow App, Dictionary<string, string> Secrets, ImmutableSortedDictionary<string, int> Scale, string? Seed,
    Dictionary<string, string>? Pages = null);
