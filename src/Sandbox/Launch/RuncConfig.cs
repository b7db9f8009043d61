using System.Runtime.Versioning;
using System.Text.Json.Nodes;

namespace QuilActors.Sandbox;

/// <summary>Describes a container in the OCI's runtime format. The broker has made its file tree and its network, so
/// runc adds only the kernel's file systems, and resolves no path that an app could change.</summary>
[SupportedOSPlatform("linux")]
sealed class RuncConfig(SandboxSettings settings, SandboxFolder folder, IdRange ids)
{
    static readonly string[] Namespaces = ["user", "mount", "pid", "ipc", "uts", "cgroup"];

    static readonly string[] Masked =
    [
        "acpi", "asound", "interrupts", "kcore", "keys", "latency_stats", "sched_debug", "scsi", "timer_list",
        "timer_stats",
    ];

    static readonly string[] ReadOnly = ["bus", "fs", "irq", "sys", "sysrq-trigger"];

    readonly ProcessSpec _spec = folder.Spec;
    readonly ContainerSpec _container = folder.Spec.Container!;

    public JsonObject OfContainer()
    {
        string[] init = _container.Init == ContainerInit.None ? [] : [RuncPlan.InitPath, "--"];
        return new()
        {
            ["ociVersion"] = "1.0.2",
            ["root"] = new JsonObject { ["path"] = $"{LaunchPlan.Stage}/{LaunchPlan.Merged}" },
            ["hostname"] = Checked(_container.HostName),
            ["process"] = OfProcess([.. init, .. folder.CommandOf(_spec)], _spec.Console?.Options),
            ["mounts"] = new JsonArray([.. Mounts()]),
            ["linux"] = new JsonObject
            {
                ["namespaces"] = new JsonArray([.. Namespaces.Select(kind => new JsonObject { ["type"] = kind })]),
                ["uidMappings"] = Mappings(),
                ["gidMappings"] = Mappings(),
                ["maskedPaths"] = Texts(Masked.Select(name => $"/proc/{name}")),
                ["readonlyPaths"] = Texts(ReadOnly.Select(name => $"/proc/{name}")),
                ["seccomp"] = SystemCallFilter.ForRunc(_spec.IsStrict),
            },
        };
    }

    public JsonObject OfProcess(IEnumerable<string> command, RunOptions? options)
    {
        var user = options?.User is { } other ? folder.ResolveUser(other) : folder.User!;
        var variables = folder.Variables();
        variables["HOME"] = _spec.Environment.GetValueOrDefault("HOME", user.Home);
        if (options?.Terminal is not null)
            variables.TryAdd("TERM", SandboxFolder.TerminalType);
        var capabilities = _container.Capabilities.Select(name => $"CAP_{name}").ToList();
        // Runc looks each of these up as a name first, so a token's /etc/group could turn it into any other.
        var groups = user.Groups.Where(id => _container.TrustsUserNames || id != user.Group);
        return new()
        {
            ["args"] = Texts(command),
            ["env"] = Texts(variables.Select(one => $"{one.Key}={one.Value}")),
            ["cwd"] = Path.Combine(ProcessSpec.ImageRoot, _spec.WorkingDirectory ?? ""),
            ["terminal"] = options?.Terminal is not null,
            ["consoleSize"] = options?.Terminal is not { } size ? null
                : new JsonObject { ["width"] = size.Columns, ["height"] = size.Rows },
            ["user"] = new JsonObject
            {
                ["uid"] = user.Id,
                ["gid"] = user.Group,
                ["additionalGids"] = new JsonArray([.. groups.Select(id => (JsonNode)id)]),
            },
            ["noNewPrivileges"] = !_container.AllowsNewPrivileges,
            ["capabilities"] = new JsonObject
            {
                ["bounding"] = Texts(capabilities),
                ["permitted"] = Texts(user.Id == 0 ? capabilities : []),
                ["effective"] = Texts(user.Id == 0 ? capabilities : []),
            },
            ["rlimits"] = new JsonArray([.. BubblewrapPlan.KernelLimits(settings, _spec).Select(Limit)]),
        };
    }

    static JsonObject Limit((string Name, long Value) one)
        => new() { ["type"] = $"RLIMIT_{one.Name.ToUpperInvariant()}", ["soft"] = one.Value, ["hard"] = one.Value };

    static string Checked(string text)
        => text.Contains('\0') ? throw new IOException(BubblewrapProcess.NullCharacter) : text;

    static JsonArray Texts(IEnumerable<string> all) => new([.. all.Select(text => (JsonNode)Checked(text))]);

    static JsonObject Mount(string type, string path, string options, string? source = null) => new()
    {
        ["type"] = type,
        ["source"] = source ?? type,
        ["destination"] = path,
        ["options"] = Texts($"nosuid,noexec,{options}".Split(',')),
    };

    JsonArray Mappings()
        => new(new JsonObject { ["containerID"] = 0, ["hostID"] = ids.First, ["size"] = ServiceRules.IdCount });

    IEnumerable<JsonObject> Mounts()
    {
        yield return Mount("proc", "/proc", "nodev");
        yield return Mount("devpts", "/dev/pts", "newinstance,ptmxmode=0666,mode=0620,gid=5,max=256");
        if (!_container.Mounts.Any(one => FileTree.Contains("/dev/mqueue", one.Path)))
            yield return Mount("mqueue", "/dev/mqueue", "nodev");
        if (!_spec.IsStrict || settings.Cgroup is not null)
            yield break;
        // Runtimes such as Java look for limits only where the table of mounts has a cgroup. Our files cover it.
        yield return Mount("cgroup", LimitFiles.Path, "nodev,ro");
        yield return Mount("bind", LimitFiles.Path, "nodev,ro,bind", $"{LaunchPlan.Stage}/{LimitFiles.Folder}");
    }
}
