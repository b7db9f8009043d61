using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table service that holds apps and their versions. <see cref="AppCalls"/> lists its operations.
/// </summary>
sealed class AppRegistry(TableTransaction tx, Input input)
{
    const int AppsMax = 10_000;
    const string UpdateCode = "UpdateFunctionCode", UpdateSettings = "UpdateFunctionConfiguration";

    int? Version => (int?)input.Number(nameof(Version), 1, int.MaxValue);

    DataFate Fate => input.Flag("Purges") ? DataFate.Purged : input.Flag("WithData") ? DataFate.Deleted : DataFate.Kept;

    long? Revision => input.Number(nameof(Revision), 0, long.MaxValue);

    public JsonObject Run(string action) => action switch
    {
        nameof(AppCalls.Check) => Check(),
        nameof(AppCalls.CheckPool) when tx.User == Call.Root => RegistryJson.ToNode(CheckPool()),
        nameof(AppCalls.Deploy) => RegistryJson.ToNode(Deploy()),
        nameof(AppCalls.Rollback) => RegistryJson.ToNode(Rollback(App(UpdateCode))),
        nameof(AppCalls.SetDisabled) => SetDisabled(App(UpdateSettings), input.Flag("IsDisabled")),
        nameof(AppCalls.SetSecret) => SetSecret(App(UpdateSettings)),
        nameof(AppCalls.SetSecrets) => SetSecrets(App(UpdateSettings)),
        nameof(AppCalls.ChangeAccess) when tx.User == Call.Root
            => RegistryJson.ToNode(ChangeAccess(App(UpdateSettings))),
        nameof(AppCalls.UpgradePostgres) when tx.User == Call.Root
            => RegistryJson.ToNode(UpgradePostgres(App(UpdateCode))),
        nameof(AppCalls.FindUpgrade) when tx.User == Call.Root
            => RegistryJson.ToNode(PostgresChanges.RequireUndo(tx, App(UpdateCode)).Mark),
        nameof(AppCalls.ChangePostgresPassword) when tx.User == Call.Root
            => RegistryJson.ToNode(ChangePostgresPassword(App(UpdateSettings))),
        nameof(AppCalls.AddDomain) => AddDomain(input.Required("Domain"), redirect: null),
        nameof(AppCalls.RedirectDomain) => AddDomain(input.Required("Domain"), input.Required("Target")),
        nameof(AppCalls.SetMaintenance) => Edit(app => AppPages.SetMaintenance(tx, app, input.Flag("IsOn"))),
        nameof(AppCalls.SetPage)
            => Edit(app => AppPages.Set(tx, app, input.Required("Page"), input.Text("Html", int.MaxValue))),
        nameof(AppCalls.RemoveDomain) => Edit(app => AppDomains.RemoveDomain(tx, app, input.Required("Domain"))),
        nameof(AppCalls.SetPassword) => Edit(app => app with { PasswordHash = input.Text("Hash") }),
        nameof(AppCalls.Unseal) => Edit(static app => app.IsClosed == true ? app with { IsClosed = null }
            : throw new Refusal(Refusal.Invalid, $"'{app.Name}' is not a sealed branch")),
        nameof(AppCalls.Remove) => RegistryJson.ToNode(Remove()),
        nameof(AppCalls.Describe) => RegistryJson.ToNode(Describe(App("GetFunction"))),
        nameof(AppCalls.List) => RegistryJson.ToNode(List()),
        // These responses contain secrets.
        nameof(AppCalls.Watch) when tx.User == Call.Root => AppFeed.Watch(tx, Revision ?? 0, input.Flag("Waits")),
        nameof(AppCalls.Get) when tx.User == Call.Root => Get(App("GetFunction")),
        _ => throw Refusal.UnknownAction(action),
    };

    /// <summary>A deploy's manifest with what the app keeps, and without what a copy may not have.</summary>
    public static AppManifest Complete(TableTransaction tx, AppManifest sent) => AppCopies.Confine(
        tx, OutboundChoice.Apply(AppRows.Find(tx, sent.Name) is { } app ? AppRows.Manifest(tx, app) : null, sent));

    /// <summary>Call this in the transaction that brings the old data back. The old image is live at once, since the
    /// present one could not run on that data after a failed rollout.</summary>
    public void UndoUpgrade(AppRow app, UpgradeMark upgrade)
    {
        var (mark, old) = PostgresChanges.RequireUndo(tx, app);
        if (mark != upgrade)
            throw new Refusal(AppCalls.Conflict, $"'{app.Name}' was upgraded again meanwhile, so nothing was changed");
        ReplaceService(app, old, new(tx, app.Serial) { SwitchesAtOnce = true });
    }

    static void RequireRevision(AppRow app, long? expected)
    {
        if (expected < (app.SettingsRevision ?? app.Revision) || expected > app.Revision)
            throw new Refusal(AppCalls.RevisionChanged, $"the app '{app.Name}' was changed meanwhile; try again");
    }

    AppRow App(string action)
    {
        var name = input.Required("Name");
        Authorize(action, AppRows.Find(tx, name), name);
        return AppRows.Require(tx, name);
    }

    void Authorize(string action, AppRow? app, string nameIfAbsent, string? authType = null, string? mapping = null)
    {
        if (tx.User == Call.Root)
            return;
        var live = app is null ? null : AppRows.Manifest(tx, app);
        var arn = AppNames.Arn(tx.Account, live?.FunctionName ?? nameIfAbsent);
        var keys = FunctionPermissions.KeysOfUrl(authType ?? (live is null ? null : FunctionUrls.AuthTypeOf(live)));
        action = "lambda:" + action;
        tx.Authorize(new(tx.RequesterOf(tx.User), action, arn, keys.For(action)) { Mapping = mapping });
    }

    JsonObject Get(AppRow app) => AppFeed.Write(tx, app, Version
        ?? (input.Text("Qualifier") is { } name ? FunctionService.Resolve(tx, app.Serial, name) : app.Version));

    JsonObject Check()
    {
        // A rollout would find a conflict of hosts or triggers only at its end.
        if (Deploy() is { Rollout: not null } update
            && new ProcessRollouts(tx, update.App.Serial) is { Plan.Rollout: not null } rollouts)
            rollouts.Switch();
        throw new Refusal(AppCalls.CheckPassed, "the deploy would succeed");
    }

    PoolFit CheckPool() => AppPools.FitOf(tx,
        input.Text("Pool") is { } chosen ? PoolNames.Parse(chosen) : AppPools.Of(tx, input.Required("Name")),
        RegistryJson.From<AppProcess>(input.Object("Process")));

    AppUpdate Deploy()
    {
        var manifest = Complete(tx, RegistryJson.From<AppManifest>(input.Object("Manifest")));
        var options = RegistryJson.From<DeployOptions>(input.Object("Options"));
        var (old, lease) = (AppRows.Find(tx, manifest.Name), input.Number("Lease", 1, long.MaxValue));
        if (lease is { } id && !UploadLeases.TryEnd(tx, id))
            return Repeated(old, id);
        var action = options.Action ?? (old is null || options.MustBeNew ? "CreateFunction" : UpdateCode);
        Authorize(action, options.MustBeNew ? null : old, manifest.FunctionName, FunctionUrls.AuthTypeOf(manifest),
            options.Mapping);
        ManifestRules.Check(manifest);
        var build = options.Build is { } claim ? BuildRights.Admit(tx, claim, manifest) : null;
        var live = old is null ? null : AppRows.Manifest(tx, old);
        if (build is null)
            DeployTokenRules.Check(input.Text("OnlyApp"), live, manifest, input.Flag("IsManager"));
        else
            manifest = BuildChoices.Vouch(tx, build, manifest);
        if (input.Text("OnlyApp") is null)
            BuildChoices.OnLocalDeploy(tx, manifest);
        manifest = WithGrants(old, manifest, input.Text("OnlyApp") is not null && build?.IsByAdmin != true);
        if (ProcessRules.NewSettingOf(manifest) is { } setting)
            tx.RequireLevel(ChainLevel.Defaults, setting);
        // A leader of the previous level would return to the values of the build.
        if (tx.Level < ChainLevel.Defaults && manifest.Process is { Stack: { References: not null } stack } process)
            manifest = manifest with { Process = process with { Stack = stack with { References = null } } };
        if (options.MustBeNew && old is not null)
            throw new Refusal(AppCalls.AppExists, $"the app '{old.Name}' exists");
        if (options.ExpectedRevision is { } expected)
            RequireRevision(AppRows.Require(tx, manifest.Name), expected);

        var app = old ?? (options.Restored is { } restored ? AppBackup.Apply(tx, Create(manifest.Name), restored)
            : Create(manifest.Name));
        return AddVersion(AppCopies.Equip(tx, app), manifest, options, lease, build);
    }

    AppUpdate AddVersion(AppRow app, AppManifest manifest, DeployOptions options, long? lease, BuildRow? build)
    {
        // A build runs foreign code, so only the flags with which it was submitted count.
        var pool = build is null
            ? AppPools.Choose(tx, app.Name, options.Pool, tx.User == Call.Root && input.Text("OnlyApp") is null)
            : AppPools.Choose(tx, app.Name, BuildFlags.PoolIn(build.Flags), build.IsByAdmin);
        var notes = AppCopies.NotesOn(tx, app);
        if (build is null && options.PromotedFrom is null)
            notes = [.. notes, .. VariableList.Of(tx, app.Name).NotesOnLocalDeploy(manifest)];
        if (options.IsBranch)
            (app, manifest) = (app with { IsClosed = true }, manifest with { Outbound = [] });
        if (notes is [] && !options.IsBranch)
        {
            var live = app.Version == 0 ? null : AppRows.Manifest(tx, app);
            notes = [.. OutboundChoice.Notes(live, manifest, FlagAdvice.Of(options.Build))];
        }
        if (!options.IsBranch)
            notes = [.. notes, .. AppPools.NotesOnAdoption(tx, app.Name, pool)];
        VersionRetention.RequireRoom(tx, app);
        var version = new AppVersionRow(app.LastVersion + 1, tx.NextNumber(), tx.Now, tx.User, manifest.HasReceipts)
        {
            Previous = app.Version,
            Lease = lease,
            Commit = build?.Commit,
            PromotedFrom = options.PromotedFrom,
            Project = (build is null ? options.Project : build.Project)
                ?? (app.Version == 0 ? null : AppRows.Version(tx, app.Serial, app.Version).Project),
            Origin = build is null ? null : new(build.Caller, build.Branch, build.Author, build.Subject),
            VariablesRead = build?.Attempt?.Token,
        };
        manifest = AppRows.PutManifest(tx, version.ManifestId, manifest);
        var update = new ProcessRollouts(tx, app.Serial)
            .Activate(app with { LastVersion = version.Number }, version, manifest, options, pool);
        if (build is not null)
            BuildRows.Save(tx, build with { Version = version.Number, Rollout = update.Rollout, Gains = null });
        return update with { Notes = [.. update.Notes, .. notes] };
    }

    AppUpdate ChangeAccess(AppRow app)
    {
        var change = RegistryJson.From<AccessChange>(input.Object("Change"));
        AppCopies.RequireOwnAccess(tx, app, change);
        var manifest = change.ApplyTo(AppRows.WholeManifest(tx, app));
        var update = ActivateCopy(app, AppRows.Version(tx, app.Serial, app.Version), manifest, app.Version);
        return update with { Notes = [.. update.Notes, .. change.NotesOn(manifest)] };
    }

    AppUpdate UpgradePostgres(AppRow app)
    {
        if (!UploadLeases.TryEnd(tx, input.RequiredNumber("Lease", 1, long.MaxValue)))
            throw new Refusal(AppCalls.Conflict, "the upload has expired; try again");
        var server = PostgresChanges.Require(tx, app, input.Text("Service"));
        var next = PostgresChanges.Upgraded(server, RegistryJson.From<StackService>(input.Object("Image")));
        return ReplaceService(
            app, next, new(tx, app.Serial) { Maintenance = new(MaintenanceKind.Upgrade, server.Name) });
    }

    AppUpdate ReplaceService(AppRow app, StackService next, ProcessRollouts rollouts)
    {
        var live = AppRows.Version(tx, app.Serial, app.Version);
        var manifest = PostgresChanges.With(AppRows.WholeManifest(tx, app), next);
        var update = ActivateCopy(app, live, manifest, live.Previous, rollouts);
        return update with { Notes = [.. update.Notes, PostgresChanges.AdviceOn(manifest.Process!, next)] };
    }

    AppUpdate ChangePostgresPassword(AppRow app)
    {
        var first = PostgresServer.In(AppRows.WholeManifest(tx, app).Process).FirstOrDefault();
        var server = PostgresChanges.Require(tx, app, first?.Name);
        return server.Service.Environment.GetValueOrDefault("POSTGRES_PASSWORD") == AppStack.Password
            ? new ProcessRollouts(tx, app.Serial) { Maintenance = new(MaintenanceKind.Password, server.Name) }.Restart()
            : throw new Refusal(Refusal.Invalid, $"the password of {server.Name} comes from the Compose file; "
                + $"change it with \\password in `quil app postgres psql {app.Name}`, then in its variables");
    }

    /// <param name="manifest">That of the origin, with other access or another image of PostgreSQL.</param>
    /// <param name="previous">Where a rollback of the copy leads.</param>
    AppUpdate ActivateCopy(
        AppRow app, AppVersionRow origin, AppManifest manifest, int previous, ProcessRollouts? rollouts = null)
    {
        ManifestRules.Check(manifest);
        VersionRetention.RequireRoom(tx, app);
        var version = origin with
        {
            Number = app.LastVersion + 1,
            ManifestId = tx.NextNumber(),
            Created = tx.Now,
            DeployedBy = tx.User,
            Previous = previous,
            Retired = 0,
            Lease = null,
            VariablesRead = origin.VariablesRead ?? origin.ManifestId,
            Origin = origin.Origin is { } source ? source with { Caller = tx.User } : null,
            CopyOf = origin.CopyOf ?? origin.Number,
        };
        manifest = AppRows.PutManifest(tx, version.ManifestId, manifest);
        rollouts ??= new(tx, app.Serial);
        // Until a version has started, its release command is still due.
        return rollouts.Activate(
            app with { LastVersion = version.Number }, version, manifest, new(), app.Pool, rollouts.Plan.Live is null);
    }

    AppManifest WithGrants(AppRow? old, AppManifest manifest, bool isByToken)
    {
        if (manifest.Process is not { } process)
            return manifest;
        // A preview begins with what the same commit would get in its app.
        old ??= AppSource.Find(tx, manifest.Name)?.Preview is { } mark ? AppRows.Find(tx, mark.Parent) : null;
        var live = old is null ? null : AppRows.WholeManifest(tx, old).Process;
        return manifest with { Process = ContainerGrants.Apply(live, process, isByToken) };
    }

    /// <summary>Answers a deploy whose lease is gone, because an earlier attempt succeeded or because it expired.
    /// </summary>
    AppUpdate Repeated(AppRow? app, long lease)
    {
        if (app is null || AppRows.Versions(tx, app.Serial).Find(one => one.Lease == lease) is not { } version)
            throw new Refusal(AppCalls.Conflict, "the upload has expired; deploy again");
        var manifest = AppRows.Manifest(tx, app.Serial, version.Number);
        return new(app with { Version = version.Number }, manifest, [])
        {
            Rollout = manifest.Process is null ? null : version.ManifestId,
            AffectsBuckets = true,
        };
    }

    AppRow Create(string name)
    {
        tx.RequireFewer(AppRows.Prefix, AppsMax, "apps");
        tx.RequireAdminSpace();
        if (Users.Find(tx, AppNames.User(name)) is { } user)
        {
            throw new Refusal(AppCalls.Conflict,
                $"the app needs the user name {user.Name}, which is taken; rename the app or delete that user");
        }
        var app = new AppRow(name, tx.NextNumber(), 0, 0, 0, tx.Now, tx.Now, IsDisabled: false);
        tx.Put(AppRows.NameKey(app.Serial), name);
        DatabaseRetention.OnAppCreated(tx, app);
        return app;
    }

    AppUpdate Rollback(AppRow app)
    {
        RequireRevision(app, Revision);
        var number = Version ?? VersionRetention.RollbackTarget(app, AppRows.Versions(tx, app.Serial));
        var (version, manifest) = (AppRows.Version(tx, app.Serial, number), AppRows.Manifest(tx, app.Serial, number));
        AppCopies.RequireConfined(tx, manifest);
        var (live, isCopy) = (AppRows.Manifest(tx, app), AppRows.Version(tx, app.Serial, app.Version).CopyOf > 0);
        var kept = AccessChange.ForRollback(live, isCopy, manifest);
        var whole = AppRows.WholeManifest(tx, app with { Version = number });
        var servers = PostgresChanges.ForRollback(AppRows.WholeManifest(tx, app), whole);
        var update = kept is null && servers is []
            ? new ProcessRollouts(tx, app.Serial).Activate(app, version, manifest, deploy: null, app.Pool)
            : ActivateCopy(
                app, version, servers.Aggregate(kept?.ApplyTo(whole) ?? whole, PostgresChanges.With), version.Previous);
        string[] copy = kept is null ? [] :
        [
            $"version {update.App.Version} is version {number} with the restricted access that you have chosen; "
                + $"`quil app access {app.Name}` changes it",
        ];
        return update with
        {
            Notes =
            [
                .. update.Notes, .. copy, .. AccessChange.NotesOnRollback(live, update.Manifest),
                .. servers.Select(static one => $"{one.Name} stays at {one.Reference}, the version of its data"),
            ],
        };
    }

    JsonObject SetSecret(AppRow app)
    {
        var secrets = AppSecrets.With(AppSecrets.Of(tx, app), AppRows.Manifest(tx, app),
            input.Required("Secret"), input.Text("Value", int.MaxValue));
        return RegistryJson.ToNode(new ProcessRollouts(tx, app.Serial).SetSecrets(secrets));
    }

    JsonObject SetSecrets(AppRow app)
    {
        var secrets = AppSecrets.With(AppSecrets.Of(tx, app), AppRows.Manifest(tx, app),
            RegistryJson.From<Dictionary<string, string>>(input.Object("Secrets")));
        return RegistryJson.ToNode(new ProcessRollouts(tx, app.Serial).SetSecrets(secrets));
    }

    JsonObject AddDomain(string domain, string? redirect)
        => Edit(app => AppDomains.AddDomain(tx, app, domain, redirect), AppDomains.NotesOn([domain]));

    JsonObject Edit(Func<AppRow, AppRow> change, params string[] notes)
    {
        var app = AppFeed.Save(tx, change(App(UpdateSettings)));
        return RegistryJson.ToNode(new AppUpdate(app, AppRows.Manifest(tx, app), notes));
    }

    JsonObject SetDisabled(AppRow app, bool isDisabled)
    {
        AppFeed.Save(tx, app with { IsDisabled = isDisabled, IsRestored = isDisabled ? app.IsRestored : null });
        var rollouts = new ProcessRollouts(tx, app.Serial);
        if (isDisabled)
            rollouts.Fail("Cancelled: the app was disabled");
        rollouts.Commit();
        return RegistryJson.ToNode(new AppUpdate(rollouts.App, AppRows.Manifest(tx, app), []));
    }

    AppUpdate Remove()
    {
        if (input.Text("OnlyApp") is not null)
            AppPools.RequireTokenMayRemove(tx, input.Required("Name"));
        return RemoveKeptDatabase() ?? Remove(App("DeleteFunction"));
    }

    AppUpdate Remove(AppRow app)
    {
        if (Fate == DataFate.Kept && ActorSetup.HasState(tx, app.Serial))
        {
            throw new Refusal(AppCalls.Conflict,
                $"the actors of '{app.Name}' have state; `quil app rm {app.Name} --with-data` deletes it too");
        }
        if (Fate == DataFate.Deleted && tx.Level >= ChainLevel.Defaults)
            DeletedData.KeepActors(tx, app);
        var removed = new VersionSwitch(tx, app).Remove();
        return removed with { Notes = AppCopies.OnAppRemoved(tx, app.Name, Fate) };
    }

    /// <returns>Null unless the call deletes the database or the builds of an app that does not exist.</returns>
    AppUpdate? RemoveKeptDatabase()
    {
        var name = input.Required("Name");
        return tx.User == Call.Root && AppRows.Find(tx, name) is null
            && (Fate != DataFate.Kept || AppSource.Find(tx, name) is not null)
            && AppCopies.OnAppRemoved(tx, name, Fate) is [_, ..] notes
                ? new(new(name, 0, 0, 0, 0, tx.Now, tx.Now, IsDisabled: false), new() { Name = name }, notes) : null;
    }

    AppDescription Describe(AppRow app) => new(app, AppRows.Manifest(tx, app),
        [.. AppRows.Versions(tx, app.Serial).Select(version => version with { Policy = null })],
        [.. AppSecrets.Of(tx, app).Keys.Order(StringComparer.Ordinal)], TriggerSetup.DeadLetters(tx, app.Name))
    {
        DatabaseWarning = AppRows.Manifest(tx, app) is { Process.HasDatabase: true } manifest
            && !VolumeRules.NeedsVolume(manifest.Process, DatabaseRows.Find(tx, app.Name))
            ? InstanceSpecs.DatabaseWarning(
                manifest, AppSecrets.Of(tx, app), DatabaseRows.Find(tx, app.Name)?.Head.Image.PageCount ?? 0)
            : null,
    };

    AppSummaryPage List()
    {
        tx.Authorize("lambda:ListFunctions", "*");
        var (apps, bytes, count) = (new List<AppSummary>(), 0, input.RequiredNumber("Count", 1, AppsMax));
        foreach (var app in tx.Rows.Under(AppRows.Prefix, input.Text("Token") ?? "").Select(tx.Read<AppRow>))
        {
            if (apps.Count == count || bytes > TableLimits.PartBytes)
                return new(apps, app.Name);
            var key = AppRows.ManifestKey(AppRows.Version(tx, app.Serial, app.Version).ManifestId);
            apps.Add(new(app, tx.Get<AppManifest>(key)!));
            bytes += tx.Rows[key]!.Length;
        }
        return new(apps, null);
    }
}
