namespace QuilActors.Protocols.Services.Apps;

/// <summary>What an administrator is shown for each of <see cref="DeployTokenRules.Gains(AppManifest, AppManifest)"/>.
/// </summary>
static class GainedRightsText
{
    const string None = "no limit";

    /// <summary>Empty where the name says enough.</summary>
    public static string Of(AppManifest next, string setting) => string.Join(", ", setting.Split('.', 2) switch
    {
        ["http", "hosts"] => next.Http.Hosts,
        ["http", "services"] => next.Http.Targets!.Select(static one => $"{one.Host} to {one.Target}"),
        ["outbound"] => next.Outbound,
        ["site", _] => [$"{next.Site!.Bucket}/{next.Site.Prefix}"],
        ["triggers"] => next.Triggers.Select(static one => $"{one.Kind} {one.Source} {one.Prefix}".TrimEnd()),
        ["tcp"] => next.Process!.Tcp!.Select(static one => $"{one.Port} to {one.Target}"),
        ["volume"] => next.Process!.Volumes!,
        ["the web service"] => [$"{next.Process!.Stack!.Web}"],
        ["limits", "volume"] => [Size(next.Limits.VolumeBytes)],
        ["limits", "disk"] => [Size(next.Limits.DiskBytes)],
        ["limits", "history"] => [Size(next.Limits.HistoryBytes)],
        ["limits", "versions"] => [Size(next.Limits.VersionsBytes)],
        ["bindings", var name] => next.Bindings.Where(one => one.Name == name)
            .Select(static one => $"{one.Kind} {one.Target}/{one.Prefix}{(one.CanWrite ? " (writable)" : "")}"),
        ["limits", "memory"] => [Size(next.Limits.MemoryBytes)],
        ["the image's USER"] => [next.Process!.Image?.User ?? "root"],
        ["services", var path] => next.Process!.Stack!.Services.SelectMany(one => ValuesOf(next, one, path)),
        _ => [],
    });

    /// <summary>The name of a service may contain dots.</summary>
    static IEnumerable<string> ValuesOf(AppManifest next, StackService service, string path)
    {
        var mounts = ServiceRules.MountsOf(service).Where(static one => one.Source is not null)
            .Select(static one => one.IsReadOnly ? $"{one.Source} (read-only)" : one.Source!);
        (string Key, string Value)[] all =
        [
            ("volumes", string.Join(' ', mounts)),
            ("user", service.User ?? service.Image?.User ?? "the image's"),
            ("networks", string.Join(' ', StackNetworks.Of(service))),
            ("cap_drop", string.Join(' ', service.DroppedCapabilities.DefaultIfEmpty("none"))),
            ("mem_limit", Size(service.MemoryBytes ?? next.Limits.MemoryBytes)),
            ("cpus", service.Processors is { } count ? FormattableString.Invariant($"{count}") : None),
            ("pids_limit", service.Threads is { } threads ? $"{threads}" : None),
        ];
        return path == service.Name
            ? all.Where(static one => one.Value is not ("" or None)).Select(static one => $"{one.Key} {one.Value}")
                .Prepend(service.Reference)
            : all.Where(one => path == $"{service.Name}.{one.Key}").Select(static one => one.Value);
    }

    static string Size(long? bytes) => bytes is null ? "the default" : $"{bytes >> 20} MiB";
}
