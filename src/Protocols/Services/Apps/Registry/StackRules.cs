using System.Net;
using static QuilActors.Protocols.Services.Apps.ManifestRules;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Validates services, published ports and scheduled commands. Messages use the keys of Compose, and repeat
/// no secret.</summary>
static class StackRules
{
    public const int ItemsMax = 64, FileBytesMax = 64 << 10, IgnoredCharsMax = 16 << 10;

    public static readonly TimeSpan StopGraceMax = TimeSpan.FromMinutes(10);

    const int ModeMax = 0xFFF;
    const string NameRule = "letters, digits, dots, underscores and hyphens, starting with a letter or digit";

    static readonly TimeSpan HealthTimeMax = TimeSpan.FromDays(7);

    public static void Check(AppManifest manifest, AppProcess process)
    {
        if (process.Stack is { } stack)
            CheckStack(stack, process);
        CheckHealth("the image's HEALTHCHECK", process.Image?.Health);
        if (process is { WantsContainer: true, IsStrict: true })
            CheckUser("the image's USER", process.Image!.User);
        var published = process.Tcp ?? [];
        CheckCount("tcp", published.Count);
        foreach (var (port, target) in published)
        {
            CheckPort("a port in tcp", port);
            Require(published.Count(one => one.Port == port) == 1, "a port in tcp", $"{port}", "listed only once");
            CheckPort($"the port of tcp.{port}", target.Port);
            CheckTarget($"the service of tcp.{port}", target.Service, process);
        }
        foreach (var trigger in manifest.Triggers.Where(one => one.Command is not null))
        {
            if (trigger.Service is not null || process is { HasOwnCode: false, HasWeb: false })
                CheckTarget("a schedule's service", trigger.Service ?? "", process);
        }
    }

    public static void CheckHostTargets(AppManifest manifest)
    {
        foreach (var (host, target) in manifest.Http.Targets ?? [])
        {
            var key = $"{host} in http.services";
            Require(manifest.Process?.Stack?.Find(target.Service) is not null,
                $"the service of {key}", target.Service, "a service of the stack");
            Require(manifest.Process!.HasWeb, "the web service", "none", "chosen, because http.services is set");
            CheckPort($"the port of {key}", target.Port);
        }
    }

    /// <summary>Checks what does not depend on the other services.</summary>
    public static void CheckService(StackService service)
    {
        Require(IsHostName(service.Name, 63), "a service's name", service.Name, $"up to 63 {NameRule}");
        var key = $"services.{service.Name}";
        CheckCommand(key, service);
        CheckUser($"the user of {key}", service.User ?? service.Image?.User);
        CheckNetwork(key, service);
        CheckFiles(key, service);
        CheckHealth($"{key}.healthcheck", ServiceRules.HealthOf(service));
        CheckSize($"{key}.mem_limit", service.MemoryBytes);
        CheckSize($"{key}.shm_size", service.SharedMemoryBytes);
        Require(service.Processors is null or (>= 0.01 and <= 4_096),
            $"{key}.cpus", $"{service.Processors}", "0.01 to 4096");
        Require(service.Threads is null or > 0, $"{key}.pids_limit", $"{service.Threads}", "positive");
        Require(service.RestartsMax is null or >= 0, $"{key}.restart", $"{service.RestartsMax}", "0 or more retries");
        Require(service.StopSignal is null || ServiceRules.SignalOf(service.StopSignal) is not null,
            $"{key}.stop_signal", $"{service.StopSignal}", "a signal such as SIGINT");
        Require(service.StopGrace is not { } grace || (grace >= TimeSpan.Zero && grace <= StopGraceMax),
            $"{key}.stop_grace_period", $"{service.StopGrace}", $"at most {StopGraceMax.TotalMinutes} minutes");
    }

    /// <summary>Warnings about what the live stack has and the next version lacks.</summary>
    public static IEnumerable<string> Dropped(AppStack? live, AppProcess next)
    {
        foreach (var service in live?.Services.Where(one => !one.IsApp && next.Stack?.Find(one.Name) is null) ?? [])
            yield return $"this version has no service {service.Name}, which therefore stops";
        // A draft lacks the VOLUME paths of its images.
        if (live is null || !next.IsBuilt())
            yield break;
        List<string> kept = [.. next.Stack?.KeptPaths() ?? [], .. next.Volumes?.Select(path => path[1..]) ?? []];
        foreach (var path in live.KeptPaths().Where(path => !VolumeFolders.Covers(kept, path)))
            yield return $"this version does not mount {path}; its files stay in the volume for a version that does";
    }

    static void CheckStack(AppStack stack, AppProcess process)
    {
        Require(stack.Services.Count is > 0 and <= AppStack.ServicesMax,
            "the number of services", $"{stack.Services.Count}", $"1 to {AppStack.ServicesMax}");
        Require(process.HasOwnCode || !process.HasDatabase,
            "database", "on", "off with a Compose file; keep the file in a volume");
        Require(process.HasOwnCode || process is { Release: null, Volumes: null }, "process.release or volume", "set",
            "absent with a Compose file; use a service or a volume of that file");
        var names = (process.HasOwnCode ? process.Types() : []).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var service in stack.Services)
        {
            CheckService(service);
            Require(names.Add(service.Name), "a service's name", service.Name, "that of no other service or process");
        }
        Require(stack.Ignored is not { Length: > IgnoredCharsMax },
            "the size of .quilignore", $"{stack.Ignored?.Length}", $"at most {IgnoredCharsMax} characters");
        CheckDependencies(stack);
        if (stack.References?.Fits(stack) == false)
            throw Input.Wrong("the references of the stack", $"at most {StackReferences.SpansMax} parts of its texts");
        if (stack.Web is not { } web)
            return;
        Require(!process.HasOwnCode, "the web service", web.Service, "absent, because the app has its own processes");
        CheckTarget("the web service", web.Service, process);
        CheckPort("the web port", web.Port);
    }

    public static void CheckDependencies(AppStack stack)
    {
        foreach (var service in stack.Services)
        {
            var key = $"services.{service.Name}.depends_on";
            CheckCount(key, service.DependsOn.Count);
            foreach (var (name, condition, _, _) in service.DependsOn)
            {
                Require(stack.Find(name) is not null, key, name, "a service of the stack");
                var hasNoCheck = stack.Find(name) is { Image: not null } other && ServiceRules.HealthOf(other) is null;
                Require(condition != DependencyCondition.Healthy || !hasNoCheck,
                    key, name, "a service with a healthcheck, because the condition is service_healthy");
            }
        }
        var waiting = stack.Services.ToDictionary(one => one.Name);
        while (waiting.Values.FirstOrDefault(IsFree) is { } free)
            waiting.Remove(free.Name);
        Require(waiting.Count == 0, "depends_on", string.Join(", ", waiting.Keys), "free of cycles");

        bool IsFree(StackService service) => !service.DependsOn.Any(one => waiting.ContainsKey(one.Service));
    }

    static void CheckCommand(string key, StackService service)
    {
        var command = ServiceRules.CommandOf(service);
        if (command.Any(HasNull) || (command is [] && service.Image is not null))
            throw Input.Wrong($"{key}.command", "set in the file or the image, and without NUL characters");
        if (service.Environment.Concat(service.Exports)
            .Any(one => one.Key == "" || one.Key.Contains('=') || HasNull(one.Key + one.Value)))
            throw Input.Wrong($"{key}.environment", "variables with names, and without NUL characters");
        Require(service.WorkingDirectory is null or ['/', ..] && !HasNull($"{service.WorkingDirectory}"),
            $"{key}.working_dir", $"{service.WorkingDirectory}", "an absolute path");
    }

    static void CheckUser(string key, string? user) => Require(
        !$"{user}".Split(':').Any(part => long.TryParse(part, out var id) && id is < 0 or >= ServiceRules.IdCount),
        key, $"{user}", $"a name, or a number below {ServiceRules.IdCount}; choose another with `user` or USER");

    static void CheckNetwork(string key, StackService service)
    {
        CheckCount($"{key}.networks", StackNetworks.Of(service).Count);
        foreach (var name in StackNetworks.Of(service))
            Require(name.Length is > 0 and <= 253, $"a network of {key}", name, "a name of 1 to 253 characters");
        CheckCount($"the host names of {key}", service.Aliases.Count + service.ExtraHosts.Count);
        Require(IsHostName(service.HostName ?? service.Name, 64),
            $"{key}.hostname", $"{service.HostName}", $"up to 64 {NameRule}");
        foreach (var name in service.Aliases.Concat(service.ExtraHosts.Keys))
            Require(IsHostName(name, 253), $"a host name of {key}", name, $"up to 253 {NameRule}");
        foreach (var address in service.ExtraHosts.Values)
            Require(IPAddress.TryParse(address, out _), $"an address in {key}.extra_hosts", address, "an IP address");
        foreach (var port in service.Ports)
            CheckPort($"a port of {key}", port);
    }

    static void CheckFiles(string key, StackService service)
    {
        CheckCount($"the mounts of {key}", ServiceRules.MountsOf(service).Count + service.Files.Count);
        var paths = new HashSet<string>();
        foreach (var path in service.Mounts.Select(one => one.Path).Concat(service.Files.Select(one => one.Path)))
        {
            Require(path is ['/', .. var rest] && IsRelative(rest) && !ServiceRules.IsKernelPath(path),
                $"a mount point of {key}", path, "an absolute path without .., outside /proc and /sys");
            Require(paths.Add(path), $"a mount point of {key}", path, "used only once");
        }
        foreach (var mount in service.Mounts)
            CheckMount($"{mount.Path} in {key}", mount);
        foreach (var file in service.Files)
        {
            Require(file.Content.Length <= FileBytesMax, $"the size of {file.Path} in {key}",
                $"{file.Content.Length} bytes", $"at most {FileBytesMax >> 10} KiB; list a larger file in volumes");
            Require((uint)file.Mode <= ModeMax && Math.Max((uint)file.User, (uint)file.Group) < ServiceRules.IdCount,
                $"a file of {key}", file.Path, $"given a valid mode, and a uid and gid below {ServiceRules.IdCount}");
        }
    }

    static void CheckMount(string key, ServiceMount mount)
    {
        Require(mount is { Kind: MountKind.Volume, Archive: null } or { Kind: MountKind.Bind, Source: not null }
            or { Kind: MountKind.Project, Source: null } or { Kind: MountKind.Tmpfs, Source: null, Archive: null },
            $"the kind of {key}", $"{mount.Kind}", "one that fits its source and archive");
        Require(mount.Source is not { } source
            || (IsRelative(source) && !VolumeFolders.Covers([ServiceRules.NodeFolder], source)),
            $"the source of {key}", $"{mount.Source}", $"a relative path without .., not in {ServiceRules.NodeFolder}");
        Require(mount.Mode is null or (>= 0 and <= ModeMax), $"the mode of {key}", $"{mount.Mode}", "a file mode");
        CheckSize($"the size of {key}", mount.SizeBytes);
    }

    static void CheckHealth(string key, HealthCheck? health)
    {
        if (health is null)
            return;
        TimeSpan?[] times = [health.Interval, health.Timeout, health.StartPeriod, health.StartInterval];
        if (health.Command?.Any(HasNull) == true || health.Retries < 0
            || times.Any(time => time < TimeSpan.Zero || time > HealthTimeMax))
            throw Input.Wrong(key, $"without NUL characters, negative values or times over {HealthTimeMax.Days} days");
    }

    static void CheckTarget(string key, string service, AppProcess process)
    {
        var names = ServiceTargets.NamesOf(process);
        Require(names.Contains(service), key, service,
            names is [] ? "a service or web process, and the app has neither" : string.Join(" or ", names));
    }

    static void CheckPort(string key, int port)
        => Require(port is > 0 and <= IPEndPoint.MaxPort, key, $"{port}", $"1 to {IPEndPoint.MaxPort}");

    static void CheckCount(string key, int count)
        => Require(count <= ItemsMax, $"the number of entries in {key}", $"{count}", $"at most {ItemsMax}");

    static void CheckSize(string key, long? bytes) => Require(bytes is null or (> 0 and <= AppProcess.MemoryBytesMax),
        key, $"{bytes} bytes", $"positive, and at most {AppProcess.MemoryBytesMax >> 30} GiB");

    static bool IsHostName(string name, int charsMax)
        => Input.IsName(name, charsMax, "._-") && char.IsAsciiLetterOrDigit(name[0]);

    static bool IsRelative(string path) => path != "" && AppPaths.Normalize(path) == path;

    static bool HasNull(string text) => text.Contains('\0', StringComparison.Ordinal);
}
