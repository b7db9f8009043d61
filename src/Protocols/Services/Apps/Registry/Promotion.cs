using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table call that deploys one app's stored code as the next version of another, and its service. It is
/// an ordinary deploy, in the transaction that finds the source's files still in use. Only nodes make it.</summary>
static class Promotion
{
    public const string Service = "app-promotions";

    /// <summary>See <see cref="AppCalls.ReadUpdate"/>.</summary>
    /// <param name="target">As the caller has checked it. A later change of its settings refuses the call.</param>
    public static Call Promote(DeployedApp source, DeployedApp target, bool takesSettings, AccessKeyOwner user)
        => Call.Of(Service, nameof(Promote), new JsonObject
        {
            ["Source"] = source.Serial,
            ["Version"] = source.Version,
            ["Target"] = target.Serial,
            ["Revision"] = target.Revision,
            ["TakesSettings"] = takesSettings,
            ["OnlyApp"] = user.OnlyApp,
            ["IsManager"] = user.IsManager,
        }.Tidy());

    public static JsonObject Run(TableTransaction tx, Input input, string action)
    {
        if (action != nameof(Promote) || tx.User != Call.Root)
            throw Refusal.UnknownAction(action);
        tx.RequireLevel(ChainLevel.Defaults, "a promotion");
        var (source, target) = (AppRows.Require(tx, Number("Source")), AppRows.Require(tx, Number("Target")));
        var tested = RequireTested(tx, source, target, (int)Number("Version"));
        var code = AppRows.WholeManifest(tx, source with { Version = tested.Number });
        var next = PromotionRules.Apply(code, AppRows.WholeManifest(tx, target), input.Flag("TakesSettings"));
        var deploy = AppCalls.Deploy(next with { CreatedAt = tx.Now },
            AccessKeyOwner.Deployer(input.Text("OnlyApp"), isManager: input.Flag("IsManager")),
            new() { ExpectedRevision = Number("Revision"), PromotedFrom = $"{source.Name}:{tested.Number}" });
        var update = RegistryJson.From<AppUpdate>(new AppRegistry(tx, Input.Parse(deploy.Input)).Run(deploy.Action));
        // A rollout that no member can take has failed already, and dropped its version.
        var key = AppRows.VersionKey(target.Serial, update.App.Version);
        if (tx.Get<AppVersionRow>(key) is { } added)
            tx.Put(key, added with { Commit = tested.Commit, Origin = tested.Origin });
        return RegistryJson.ToNode(update with
        { Notes = [.. update.Notes, .. PromotionRules.Notes(code, next), .. NotesOnBuild(tx, source)] });

        long Number(string name) => input.RequiredNumber(name, 1, long.MaxValue);
    }

    static AppVersionRow RequireTested(TableTransaction tx, AppRow source, AppRow target, int number)
    {
        if (source.Serial == target.Serial)
            throw new Refusal(Refusal.Invalid, $"name two apps; `quil app rollback {source.Name}` changes a version");
        var version = AppRows.Version(tx, source.Serial, number);
        var isCandidate = ProcessRows.Plan(tx, source.Serial)?.Rollout?.Generation.Id == version.ManifestId;
        return ProcessRows.HasRun(tx, source) && !isCandidate ? version
            : throw new Refusal(AppCalls.Conflict, $"version {number} of '{source.Name}' has not run yet");
    }

    static IEnumerable<string> NotesOnBuild(TableTransaction tx, AppRow source)
    {
        var names = VariableList.Of(tx, source.Name).OfAdministrators().Where(static one => one.Value.IsForBuilds)
            .Select(static one => one.Key).Union(AppSource.Find(tx, source.Name)?.Variables.Keys ?? []);
        if (string.Join(", ", names.Order(StringComparer.Ordinal)) is [_, ..] list)
            yield return $"the builds of '{source.Name}' get its {list}, so the files may contain those values";
    }
}
