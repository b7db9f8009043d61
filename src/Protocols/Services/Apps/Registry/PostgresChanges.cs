using QuilActors.Protocols.Consensus;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Keeps the image of a PostgreSQL service in step with its data: through an upgrade, its undo, and rollbacks.
/// Manifests are those with the secrets of their stacks.</summary>
static class PostgresChanges
{
    public const string Subject = "the maintenance of PostgreSQL";

    /// <summary>The server on which a <see cref="Maintenance"/> may begin now.</summary>
    /// <param name="service">Null for the app's only one.</param>
    public static PostgresServer Require(TableTransaction tx, AppRow app, string? service)
    {
        tx.RequireLevel(ChainLevel.Defaults, Subject);
        var server = PostgresServer.Require(AppRows.WholeManifest(tx, app), service);
        return ProcessRows.Plan(tx, app.Serial)?.Live is not null && DatabaseRows.Find(tx, app.Name) is not null
            ? server : throw new Refusal(AppCalls.Conflict, $"no version of '{app.Name}' has started; deploy it again");
    }

    /// <param name="image">A service with the new image.</param>
    public static StackService Upgraded(PostgresServer server, StackService image)
    {
        var next = server.WithImageOf(image);
        var major = PostgresServer.Of(next)?.Major ?? throw Input.Wrong(
            $"the image {AppPaths.Quote(image.Reference)}", "built on the official image of PostgreSQL");
        return major > server.Major ? next : throw new Refusal(Refusal.Invalid, $"{server.Name} runs PostgreSQL "
            + $"{server.Major}, so {image.Reference} is no major upgrade; a deploy changes the image within a version");
    }

    /// <summary>What the project's files must say from now on.</summary>
    public static string AdviceOn(AppProcess process, StackService next) => !process.IsCompose
        ? $"if app.conf or your flags name an image for {next.Name}, change that to {next.Reference}"
        : $"in the Compose file, give {next.Name} the image {next.Reference}"
            + (next.Environment.TryGetValue(PostgresServer.DataVariable, out var path)
                ? $" and the variable {PostgresServer.DataVariable}={path}" : "");

    /// <summary>Call this before the rollout's changes are appended.</summary>
    public static void BeforeSwitch(TableTransaction tx, AppRow app, Maintenance? maintenance)
    {
        if (maintenance is not { Kind: MaintenanceKind.Upgrade, Service: var service })
            return;
        var (data, old) = (DatabaseRows.Require(tx, app.Name), AppRows.Version(tx, app.Serial, app.Version));
        DatabaseRows.Save(tx, data with { Upgrade = new(service, data.Head.Sequence, tx.Now, old.ManifestId) });
    }

    /// <summary>The last upgrade, and the live service with the image from before it.</summary>
    /// <exception cref="Refusal">There is none that can be undone.</exception>
    public static (UpgradeMark Mark, StackService Service) RequireUndo(TableTransaction tx, AppRow app)
    {
        var none = new Refusal(AppCalls.Conflict, $"'{app.Name}' has no upgrade that can be undone");
        var mark = DatabaseRows.Find(tx, app.Name)?.Upgrade ?? throw none;
        var before = tx.Get<AppManifest>(AppRows.WholeManifestKey(tx, mark.ManifestId))
            ?? throw new Refusal(AppRows.NoSuchVersion, "the version from before the upgrade is no longer kept");
        var (live, old) = (Require(tx, app, mark.Service), PostgresServer.Require(before, mark.Service));
        return live.Major > old.Major ? (mark, live.WithImageOf(old.Service)) : throw none;
    }

    /// <summary>A rollback keeps the data, and therefore the servers that can open it.</summary>
    /// <returns>The services of the earlier version that must change.</returns>
    public static List<StackService> ForRollback(AppManifest live, AppManifest earlier) =>
    [
        .. from now in PostgresServer.In(live.Process)
           join then in PostgresServer.In(earlier.Process) on now.Name equals then.Name
           where now.Major != then.Major && now.DataFolder == then.DataFolder
           select then.WithImageOf(now.Service),
    ];

    public static AppManifest With(AppManifest manifest, StackService service)
    {
        var (process, stack) = (manifest.Process!, manifest.Process!.Stack!);
        stack = stack with { Services = [.. stack.Services.Select(one => one.Name == service.Name ? service : one)] };
        return manifest with { Process = process with { Stack = stack } };
    }
}
