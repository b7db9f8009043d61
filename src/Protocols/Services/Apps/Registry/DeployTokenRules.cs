namespace QuilActors.Protocols.Services.Apps;

/// <summary>What the holder of a deploy token may make live: any code for its app, but no access beyond what the live
/// version has. Every right of the app has therefore been granted by an administrator. The scope <c>app:</c> may also
/// add what <see cref="StaysInApp"/>.</summary>
static class DeployTokenRules
{
    /// <summary>The gain of an app that was no process app. A token could have removed or replaced a strict one.
    /// </summary>
    public const string LaxProcess = "a process without strict-isolation";

    /// <param name="app">The token's apps, with commas; null for a caller without such a token.</param>
    /// <param name="live">Null if the app is new.</param>
    /// <param name="isManager">Whether the token has the scope <c>app:</c>.</param>
    /// <exception cref="Refusal">The token does not allow it.</exception>
    public static void Check(string? app, AppManifest? live, AppManifest next, bool isManager = false)
    {
        if (app is null)
            return;
        if (!app.Split(',').Contains(next.Name))
            throw new Refusal(Refusal.Denied, $"this token may deploy only the app '{app}', not '{next.Name}'");
        if (Gains(live ?? Nothing(next.Name), next).Where(one => !(isManager && StaysInApp(one))).ToList()
            is [_, ..] gains)
        {
            var scope = gains.TrueForAll(StaysInApp) ? $"app:{next.Name}" : "all";
            throw new Refusal(Refusal.Denied, $"{(isManager ? "this" : "a deploy")} token cannot give an app more "
                + $"access, so deploy this version with the scope '{scope}'; "
                + $"it adds or changes {string.Join(", ", gains)}");
        }
    }

    /// <summary>Whether one of the <see cref="Gains(AppManifest, AppManifest)"/> reaches neither another app nor the
    /// network's own services, names and ports.</summary>
    public static bool StaysInApp(string setting) => setting.Split('.') is ["services" or "limits", _, ..]
        || setting is "http.public" or "http.services" or "process" or "the image's USER" or "database" or "volume"
            or "the web service";

    /// <summary>What a new app is compared with. It has nothing to expose, so it may be public.</summary>
    public static AppManifest Nothing(string app) => new() { Name = app, Http = new(true, [], []) };

    public static IEnumerable<string> Gains(AppManifest live, AppManifest next)
    {
        (bool IsGained, string Setting)[] settings =
        [
            (next.Http.IsPublic && !live.Http.IsPublic, "http.public"),
            (next.Http.Hosts.Except(live.Http.Hosts).Any(), "http.hosts"),
            (next.Http.Targets?.Except(live.Http.Targets ?? []).Any() == true, "http.services"),
            (next.Outbound.Except(live.Outbound).Any() || OutboundChoice.Widens(live, next), "outbound"),
            (next.Site is { Bucket: not null } site && !Covers(live.Site, site), "site.bucket"),
            (next.Triggers.Any(one => one.Kind != TriggerKind.Schedule && !live.Triggers.Any(had => Covers(had, one))),
                "triggers"),
            (RunsProcesses(next) && !RunsProcesses(live), "process"),
            (next.Process is { HasOwnCode: true } && live.Process is { HasOwnCode: false }, "process"),
            (next.Process is { IsStrict: not true } && live.Process is { IsStrict: true }, "strict-isolation"),
            (next.Process is { IsStrict: false } && live.Process is null, LaxProcess),
            (live.Process is { } before && next.Process is { } after && GainsUser(before, after), "the image's USER"),
            (next.Process?.Tcp?.Except(live.Process?.Tcp ?? []).Any() == true, "tcp"),
            (next.Process?.HasDatabase == true && live.Process?.HasDatabase != true, "database"),
            (next.Process?.Volumes?.Any(path => !VolumeFolders.Covers(live.Process?.Volumes, path)) == true, "volume"),
            (VolumeRules.LimitOf(next) > VolumeRules.LimitOf(live), "limits.volume"),
            (live.Process is not null && next.Limits.MemoryBytes > live.Limits.MemoryBytes, "limits.memory"),
            ((next.Limits.DiskBytes ?? long.MaxValue) > live.Limits.DiskBytes, "limits.disk"),
            (next.Limits.HistoryBytes != live.Limits.HistoryBytes, "limits.history"),
            (next.Limits.VersionsBytes != live.Limits.VersionsBytes, "limits.versions"),
            (next.Function?.Role != live.Function?.Role, "the function's role"),
        ];
        return next.Bindings.Where(one => one.Kind != BindingKind.Actor && !live.Bindings.Any(had => Covers(had, one)))
            .Select(static one => $"bindings.{one.Name}")
            .Concat(settings.Where(static one => one.IsGained).Select(static one => one.Setting))
            .Concat(next.Process?.Stack is { } stack ? Gains(live.Process?.Stack ?? new([]), stack) : [])
            .Concat(
                from service in next.Process?.Stack?.Services ?? []
                join had in live.Process?.Stack?.Services ?? [] on service.Name equals had.Name
                from key in Loosened(had, service, live.Process!.IsStrict == true).Concat(Raised(had, service))
                select $"services.{service.Name}.{key}");

        IEnumerable<string> Raised(StackService had, StackService service)
        {
            if ((service.MemoryBytes ?? next.Limits.MemoryBytes) > (had.MemoryBytes ?? live.Limits.MemoryBytes))
                yield return "mem_limit";
            if ((service.Processors ?? double.MaxValue) > had.Processors)
                yield return "cpus";
            if ((service.Threads ?? int.MaxValue) > had.Threads)
                yield return "pids_limit";
        }
    }

    static IEnumerable<string> Gains(AppStack live, AppStack next)
    {
        foreach (var service in next.Services)
        {
            if (live.Find(service.Name) is not { } had || had.IsApp != service.IsApp)
                yield return $"services.{service.Name}";
            else if (ServiceRules.MountsOf(service).Any(mount => mount.Source is not null && !Covers(had, mount)))
                yield return $"services.{service.Name}.volumes";
        }
        // The port of the app's own image is a part of its code.
        var isOwnImage = next.Web?.Service == live.Web?.Service && live.Find($"{live.Web?.Service}") is { IsApp: true };
        if (next.Web is not null && next.Web != live.Web && !isOwnImage)
            yield return "the web service";
    }

    static IEnumerable<string> Loosened(StackService had, StackService next, bool hasNetworks)
    {
        if (had.DroppedCapabilities.Except(next.DroppedCapabilities).Any())
            yield return "cap_drop";
        // A draft has no image yet.
        if (next is not { User: null, Image: null } && !ContainerGrants.IsAnyUser(had)
            && (next.User ?? next.Image?.User) != (had.User ?? had.Image?.User))
            yield return "user";
        if (had.IsReadOnly && !next.IsReadOnly)
            yield return "read_only";
        if ((had.NoNewPrivileges, next.NoNewPrivileges) is (true, not true) or (null, false))
            yield return "security_opt";
        if (hasNetworks && (StackNetworks.Of(next).Except(StackNetworks.Of(had)).Any()
            || (had.IsInternal == true && next.IsInternal != true)))
            yield return "networks";
    }

    /// <summary>Outside a container, the app's code has no capabilities, but owns all its files.</summary>
    static bool GainsUser(AppProcess live, AppProcess next) => !live.WantsContainer
        ? next.WantsContainer && ServiceRules.IsRoot(next.Image!.User)
        : !ServiceRules.IsRoot(live.Image!.User)
            && (next.WantsContainer ? next.Image!.User != live.Image.User : next.Archives is [_, ..]);

    static bool RunsProcesses(AppManifest manifest) => manifest.Process is not null || manifest.IsProcessFunction;

    /// <summary>The archive of a bind is written to the volume, even if the service may only read it there.</summary>
    static bool Covers(StackService had, ServiceMount next) => ServiceRules.MountsOf(had).Any(one
        => one.Source == next.Source
            && (!one.IsReadOnly || (next.IsReadOnly && (next.Archive is null || one.Kind == MountKind.Bind))));

    static bool Covers(AppBinding had, AppBinding next) => (had.Kind, had.Target) == (next.Kind, next.Target)
        && Covers(had.Prefix, next.Prefix) && (had.CanWrite || !next.CanWrite);

    static bool Covers(AppTrigger had, AppTrigger next)
        => (had.Kind, had.Source) == (next.Kind, next.Source) && Covers(had.Prefix, next.Prefix);

    static bool Covers(AppSite? had, AppSite next) => had?.Bucket == next.Bucket && Covers(had?.Prefix, next.Prefix);

    static bool Covers(string? prefix, string? next) => (next ?? "").StartsWith(prefix ?? "", StringComparison.Ordinal);
}
