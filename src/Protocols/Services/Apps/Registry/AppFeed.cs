using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The change feed that nodes follow. It is an index of the apps by revision, so it does not grow with their
/// history. A removal leaves no tombstone: a node that has missed one receives the names of all apps.</summary>
static class AppFeed
{
    const string IndexPrefix = "app-change/", RevisionKey = "app-revision", RemovalKey = "app-removal";
    const string Topic = "app changes";
    const int PageMax = 200;

    static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    /// <summary>Stores the app under a new revision.</summary>
    public static AppRow Save(TableTransaction tx, AppRow app)
        => Store(tx, app with { Changed = tx.Now, SettingsRevision = null });

    /// <summary>Like <see cref="Save"/>, after a change of only its plan.</summary>
    public static void Republish(TableTransaction tx, AppRow app)
        => Store(tx, app with { SettingsRevision = app.SettingsRevision ?? app.Revision });

    public static AppRow Remove(TableTransaction tx, AppRow app)
    {
        app = Advance(tx, app with { Changed = tx.Now });
        tx.Remove(AppRows.Prefix + app.Name);
        tx.Put(RemovalKey, app.Revision);
        return app;
    }

    public static long Latest(TableTransaction tx) => tx.Get<long>(RevisionKey);

    public static JsonObject Watch(TableTransaction tx, long known, bool waits)
    {
        var latest = Latest(tx);
        if (waits && known == latest)
            tx.Waits = (Topic, WaitMax);
        // A node is ahead only if the table was restored from a backup. It then starts over.
        var after = known > latest ? 0 : known;
        var (changed, reached) = Page(tx, after, latest);
        return new()
        {
            ["Revision"] = reached,
            ["Changed"] = changed,
            ["HasMore"] = reached < latest,
            ["Names"] = after == 0 || (tx.Get<long>(RemovalKey) is var removal && after < removal && removal <= reached)
                ? tx.Rows.Under(AppRows.Prefix).ToJson(row => row.Key[AppRows.Prefix.Length..])
                : null,
        };
    }

    public static AppChanges ReadChanges(JsonObject output) => new(
        (long)output["Revision"]!, [.. output["Changed"]!.AsArray().Select(app => ReadApp(app!.AsObject()))],
        output["Names"]?.AsArray().Select(name => (string)name!).ToHashSet(), (bool)output["HasMore"]!);

    /// <param name="secrets">Null for the app's current ones.</param>
    public static JsonObject Write(
        TableTransaction tx, AppRow app, int number, Dictionary<string, string>? secrets = null)
    {
        var version = AppRows.Version(tx, app.Serial, number);
        // A stored table may lack the user. One such app must not stop the whole feed.
        var name = AppNames.User(app.Name);
        var user = Users.Find(tx, name) ?? new UserRow(name, name, 0, [], []);
        var manifest = JsonNode.Parse(tx.Rows[AppRows.WholeManifestKey(tx, version.ManifestId)])!;
        secrets ??= AppSecrets.Of(tx, app);
        if (manifest[nameof(AppManifest.Process)]?[nameof(AppProcess.Stack)]?[nameof(AppStack.References)] is not null)
        {
            manifest = RegistryJson.ToNode(
                VariableList.Of(tx, app.Name).FillReferences(RegistryJson.From<AppManifest>(manifest), secrets));
        }
        var principal = Principals.OfApp(user, version.Policy);
        if (version.Role is { } role)
            principal = ExecutionRoles.Limit(tx, principal, role);
        return new()
        {
            ["App"] = RegistryJson.ToNode(app with { Version = number }),
            ["Manifest"] = manifest,
            ["EarlierSites"] = manifest[nameof(AppManifest.Site)] is null ? null
                : EarlierSiteFeed.WriteAll(tx, app, RegistryJson.From<AppManifest>(manifest), user),
            ["Secrets"] = secrets.ToJson(),
            ["Passwords"] = ServicePasswords.For(tx, app) is { Count: > 0 } passwords ? passwords.ToJson() : null,
            ["Pages"] = AppPages.Of(tx, app)?.ToJson(),
            ["Commit"] = version.Commit,
            ["Branch"] = version.Origin?.Branch,
            ["Plan"] = tx.Rows[ProcessRows.PlanKey(app.Serial)] is { } plan ? JsonNode.Parse(plan) : null,
            ["User"] = AccessKeyOwner.Write(principal, ""),
        };
    }

    public static DeployedApp ReadApp(JsonObject output)
    {
        var app = RegistryJson.From<AppRow>(output["App"]);
        return new()
        {
            Serial = app.Serial,
            Version = app.Version,
            Revision = app.Revision,
            IsDisabled = app.IsDisabled,
            IsRestored = app.IsRestored == true,
            Pool = app.Pool,
            Domains = app.Domains ?? [],
            Links = app.Links ?? [],
            ServicePasswords = output["Passwords"] is { } passwords
                ? RegistryJson.From<Dictionary<string, string>>(passwords) : [],
            Redirects = app.Redirects,
            IsInMaintenance = app.IsInMaintenance == true,
            Pages = output["Pages"] is { } pages ? RegistryJson.From<Dictionary<string, string>>(pages) : null,
            PasswordHash = app.PasswordHash,
            Manifest = RegistryJson.From<AppManifest>(output["Manifest"]),
            Plan = output["Plan"]?.Deserialize(ProcessJson.Default.ProcessPlan),
            EarlierSites = [.. output["EarlierSites"]?.AsArray().Select(EarlierSiteFeed.Read) ?? []],
            Secrets = RegistryJson.From<Dictionary<string, string>>(output["Secrets"]),
            AwsVariables = output[nameof(DeployedApp.AwsVariables)] is { } given
                ? RegistryJson.From<Dictionary<string, string>>(given) : null,
            SourceVariables = GeneratedVariables.OfSource((string?)output["Commit"], (string?)output["Branch"]),
            User = AccessKeyOwner.Read(output["User"]!.AsObject())
                .From("", RequestContext.Internal with { AppVersion = app.Version }, null),
        };
    }

    static (JsonArray Changed, long Reached) Page(TableTransaction tx, long after, long latest)
    {
        var (changed, bytes) = (new JsonArray(), 0);
        foreach (var row in tx.Rows.Under(IndexPrefix, TableTransaction.Sorted(after + 1)))
        {
            var app = AppRows.Require(tx, tx.Read<string>(row));
            JsonNode entry = Write(tx, app, app.Version);
            changed.Add(entry);
            bytes += Answer.Utf8(entry).Length;
            if (changed.Count == PageMax || bytes > TableLimits.PartBytes)
                return (changed, app.Revision);
        }
        return (changed, latest);
    }

    static AppRow Store(TableTransaction tx, AppRow app)
    {
        app = Advance(tx, app);
        tx.Put(AppRows.Prefix + app.Name, app);
        tx.Put(IndexKey(app), app.Name);
        return app;
    }

    static AppRow Advance(TableTransaction tx, AppRow app)
    {
        tx.Remove(IndexKey(app));
        app = app with { Revision = tx.NextNumber() };
        tx.Put(RevisionKey, app.Revision);
        tx.Wake(Topic);
        return app;
    }

    static string IndexKey(AppRow app) => IndexPrefix + TableTransaction.Sorted(app.Revision);
}
