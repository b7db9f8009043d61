using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Moves or removes an app's live pointer, together with all that depends on it: rights, host names, queues,
/// ports, triggers and actors.</summary>
/// <param name="app">Its version is 0 if it is new.</param>
sealed class VersionSwitch(TableTransaction tx, AppRow app)
{
    public const string HostPrefix = "app-host/", PortPrefix = "app-port/";

    readonly AppManifest? _old = app.Version == 0 ? null : AppRows.Manifest(tx, app);

    public AppUpdate Activate(AppVersionRow version, AppManifest manifest)
    {
        version = WithRights(version, manifest);
        ReleaseAddresses();
        ClaimAddresses(manifest);
        List<string> notes = [.. CreateQueues(manifest), .. NotesOnState(manifest)];
        if (_old is not null)
            AppRows.Retire(tx, app.Serial, app.Version);
        tx.Put(AppRows.VersionKey(app.Serial, version.Number), version);
        var saved = AppFeed.Save(tx, app with { Version = version.Number });
        AppAlerts.Deployed(tx, app.Name, version.Number);
        VersionRetention.Apply(tx, saved);
        TriggerSetup.Apply(tx, app.Serial, _old, manifest);
        ActorSetup.Apply(tx, app.Serial, _old, manifest);
        EventSourceMappings.OnSwitch(tx, app.Serial, manifest);
        return new(saved, manifest, notes) { AffectsBuckets = HasBucketTrigger(_old) || HasBucketTrigger(manifest) };
    }

    /// <summary>Gives a version the rights and queues that it needs to start, without making it live.</summary>
    public AppUpdate Stage(AppVersionRow version, AppManifest manifest)
    {
        tx.Put(AppRows.VersionKey(app.Serial, version.Number), WithRights(version, manifest));
        return new(AppFeed.Save(tx, app) with { Version = version.Number }, manifest,
            [.. CreateQueues(manifest), .. NotesOnState(manifest)]);
    }

    public AppUpdate Remove()
    {
        AppLinks.OnAppRemoved(tx, app);
        if (ProcessRows.Plan(tx, app.Serial) is not null)
            ProcessRows.Save(tx, app.Serial, new());
        HostedApps.Reserve(tx, app.Serial, 0);
        JobService.OnAppRemoved(tx, app.Serial);
        FunctionRoles.OnAppRemoved(tx, app);
        ActorSetup.Apply(tx, app.Serial, _old, null);
        TriggerSetup.Apply(tx, app.Serial, _old, null);
        ReleaseAddresses();
        foreach (var domain in app.Domains ?? [])
            AppDomains.RemoveDomain(tx, app, domain);
        Users.DeleteManaged(tx, AppNames.User(app.Name));
        foreach (var version in AppRows.Versions(tx, app.Serial))
            AppRows.RemoveManifest(tx, version.ManifestId);
        AppRows.ScheduleRetention(tx, app.Serial, null);
        tx.Remove(AppRows.NameKey(app.Serial));
        tx.Discard(AppRows.RegistryPrefix(app.Serial));
        tx.Discard(AppRows.DataPrefix(app.Serial));
        return new(AppFeed.Remove(tx, app), _old!, []) { AffectsBuckets = HasBucketTrigger(_old) };
    }

    static bool HasBucketTrigger(AppManifest? manifest)
        => manifest is not null && manifest.Triggers.Any(trigger => trigger.Kind == TriggerKind.Bucket);

    IEnumerable<string> NotesOnState(AppManifest manifest) => DatabaseRetention.OnActivated(tx, manifest)
        .Concat(app.IsDisabled ? [$"the app is disabled; `quil app enable {app.Name}` starts it"] : [])
        .Concat(app.IsInMaintenance == true
            ? [$"visitors get the maintenance page until `quil app maintenance off {app.Name}`"] : [])
        .Concat(AppDomains.NotesOn(manifest.Http.Hosts.Except(_old?.Http.Hosts ?? [])));

    AppVersionRow WithRights(AppVersionRow version, AppManifest manifest)
    {
        version = version with { Policy = AppRights.Delegate(tx, manifest), Role = RoleFor(version, manifest) };
        AppSecrets.RequireUsable(tx, app, manifest);
        if (manifest.Http.IsPublic && _old?.Http.IsPublic != true)
            AppRights.RequireMayPublish(tx, (_old ?? manifest).FunctionName);
        return version;
    }

    VersionRole? RoleFor(AppVersionRow version, AppManifest manifest)
    {
        var live = _old is null ? null : AppRows.Version(tx, app.Serial, app.Version).Role;
        var arn = manifest.Function?.Role;
        var isUnchanged = _old?.Function?.Role == arn;
        var role = FunctionRoles.Bind(tx, app, manifest, version.Role ?? (isUnchanged ? live : null));
        if (role is null && live is not null)
            Roles.AuthorizeRemoval(tx, live.Role, ExecutionRoles.Service);
        // A typing mistake must not leave the function without a limit.
        return role is null && !isUnchanged && arn is not (null or "none")
            ? throw Input.Wrong($"the role '{arn}'", "the ARN of an existing role, or 'none' for no limit") : role;
    }

    /// <summary>The hosts and ports, which only one app may have.</summary>
    static IEnumerable<(string Key, string Name, string Setting)> AddressesOf(AppManifest? manifest) =>
    [
        .. manifest?.Http.Hosts.Distinct().Select(host => (HostPrefix + host, $"host {host}", "http.hosts")) ?? [],
        .. manifest?.Process?.Tcp?.Select(one => ($"{PortPrefix}{one.Port}", $"TCP port {one.Port}", "tcp")) ?? [],
    ];

    void ReleaseAddresses()
    {
        foreach (var (key, _, _) in AddressesOf(_old))
            tx.Remove(key);
    }

    void ClaimAddresses(AppManifest manifest)
    {
        foreach (var host in manifest.Http.Hosts)
            AppDomains.RequireFree(tx, app, host);
        HostRedirects.RequireNoLoop(manifest.Http, app.Redirects);
        foreach (var (key, name, setting) in AddressesOf(manifest))
        {
            if (tx.Get<string>(key) is { } owner)
            {
                throw new Refusal(AppCalls.Conflict,
                    $"the {name} belongs to the app '{owner}'; remove it from that app's {setting} first");
            }
            tx.Put(key, app.Name);
        }
    }

    List<string> CreateQueues(AppManifest manifest)
    {
        var notes = new List<string>();
        foreach (var name in manifest.QueueNames().Where(name => tx.Rows[QueueRow.Prefix + name] is null))
        {
            tx.Authorize("sqs:CreateQueue", tx.Account.Arn("sqs", name));
            QueueRow.Create(tx, name);
            notes.Add($"created the queue {name}");
        }
        return notes;
    }
}
