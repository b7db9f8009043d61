using System.Net;
using System.Runtime.Versioning;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox;

/// <summary>The folder, archives and cgroup of one sandbox, and the plan to start it. Creating and disposing it block.
/// </summary>
sealed class PreparedSandbox : IDisposable
{
    readonly string _id = $"{Guid.NewGuid():N}"[..12];
    readonly List<IDisposable> _archives = [];
    readonly ArchiveCache _cache;
    readonly SandboxSettings _settings;
    readonly SandboxFolder _folder;

    [SupportedOSPlatform("linux")]
    public PreparedSandbox(
        SandboxSettings settings, ProcessSpec spec, ArchiveCache cache, MachineRuntimes runtimes, OutboundRules rules,
        RuncSupport? runc)
    {
        RequireValid(spec);
        (_cache, _settings, Spec, Ports) = (cache, settings, spec, new(settings.IsIsolated));
        Names = new(rules, spec.Outbound, spec.Host);
        if (spec.Inside is SandboxedProcess { Sandbox: var running })
        {
            RequireOptions(spec, isContainer: true, hasRunc: running.Plan.Container!.Runc is not null);
            _folder = running._folder;
            Plan = new ContainerLaunch(settings, _folder, cache.PathOf).Exec(running.Plan, spec);
            return;
        }
        RequireOptions(spec, isContainer: spec.Container is not null, hasRunc: runc is not null);
        try
        {
            var use = spec.Container is null ? ArchiveUse.Plain : ArchiveUse.Image;
            var layers = spec.Archives.Select(hash => ArchiveCache.KeyOf(hash, use)).ToList();
            _archives.AddRange(layers.Concat(spec.MountsWithArchives().Select(ArchiveCache.KeyOf)).Select(cache.Use));
            var bound = spec.MountsWithArchives().Where(static mount => mount.Kind == MountKind.Project);
            RunsFrom = [.. layers.Union(bound.Select(ArchiveCache.KeyOf))];
            _folder = new(Path.Join(ParentFolder(settings), _id), spec,
                [.. layers.Distinct().Select(cache.PathOf)], runtimes, Owner);
            Seeds = VolumePaths.Prepare(_folder, runtimes);
            var plan = !settings.IsIsolated ? new UnsandboxedPlan(settings, _folder, port => Ports[port].Port).Build()
                : spec.Container is null ? new BubblewrapPlan(settings, _folder, runtimes).Build()
                : new ContainerLaunch(settings, _folder, cache.PathOf).Build(runc);
            IPAddress[] clients = spec.Host is null && ClientAddress is { } gateway ? [gateway] : [];
            plan = plan with
            {
                Addresses = [.. Names.InterfaceAddresses.Union(clients).Select(address => address.ToString())],
                Network = spec.Host is { } host
                    ? new(host, settings.RequireIp(), spec.Networks, spec.IsInternal) : null,
                IsStrict = spec.IsStrict,
                FiltersCalls = spec.IsStrict || spec.FiltersCalls,
                OwnThreads = spec.Limits.OwnThreads,
                Processors = spec.Limits.Processors,
                StopSignal = spec.StopSignal,
                App = spec.Volume?.App,
                AppInLayers = Path.GetRelativePath(spec.MountPoint, ProcessSpec.AppPath),
                EarlierChanges = spec.KeptFiles?.Folder,
                Taken = (
                    from mount in spec.Container?.Mounts ?? []
                    let taken = TakenFiles.FolderAt(spec.TakenFiles, mount.Path)
                    where mount.Kind == MountKind.Volume && taken is not null
                    select (mount.Path, taken)).ToDictionary(),
                SeededData = spec is { SeedsData: true, IsImage: true, DataFolder: { } data }
                    ? Path.GetFullPath(data) : null,
            };
            Plan = CgroupOf(settings, _id)?.Apply(plan, spec.IsBackground) ?? plan;
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public ProcessSpec Spec { get; }

    public LaunchPlan Plan { get; set; }

    public VolumeSeed[] Seeds { get; } = [];

    /// <summary>The keys of the archives that it reads while it runs.</summary>
    public string[] RunsFrom { get; } = [];

    /// <summary>Where the node's connections come from; null for loopback.</summary>
    public IPAddress? ClientAddress
        => Spec.HasRemoteClients ? StackHost.AddressOf(Spec.Host?.Number ?? StackHost.HubNumber) : null;

    public OutboundNames Names { get; }

    public PortMap Ports { get; }

    public int? Owner => _settings.Owner;

    public bool RanOutOfMemory => CgroupOf(_settings, _id) is { RanOutOfMemory: true };

    /// <summary>Whether the kernel has killed it although it was within its own limit.</summary>
    public bool WasCrowdedOut => CgroupOf(_settings, _id) is { RanOutOfMemory: true, ReachedOwnLimit: false };

    public static string ParentFolder(SandboxSettings settings)
        => Path.GetFullPath(Path.Join(settings.Folder, "running"));

    /// <summary>Deletes what the sandboxes of a killed node have left.</summary>
    public static void DeleteAll(SandboxSettings settings)
    {
        foreach (var folder in Directory.CreateDirectory(ParentFolder(settings)).GetDirectories())
            Delete(settings, folder.Name);
    }

    [SupportedOSPlatform("linux")]
    public void SuspectArchives() => Array.ForEach(RunsFrom, _cache.Suspect);

    public void Dispose()
    {
        _archives.ForEach(archive => archive.Dispose());
        Delete(_settings, _id);
    }

    /// <summary>A null character would end a value early.</summary>
    static void RequireValid(ProcessSpec spec)
    {
        if (spec.Command.Count == 0 || spec.Command.Append(spec.WorkingDirectory ?? "").Any(HasNull))
            throw new Refusal(Refusal.Invalid, "the command is empty, or contains a null character");
        foreach (var (name, value) in spec.Environment)
        {
            if (name == "" || name.Contains('=') || HasNull(name + value))
                throw new Refusal(Refusal.Invalid, $"the variable '{name}' has an invalid name, or a null character");
        }

        static bool HasNull(string text) => text.Contains('\0');
    }

    static void RequireOptions(ProcessSpec spec, bool isContainer, bool hasRunc)
    {
        if (spec.Console?.Options?.User is null || hasRunc)
            return;
        throw new Refusal(Refusal.Invalid, "--user needs " + (isContainer
            ? $"a container that runc has started; on the app's node, {RuncSupport.Remedy}, and restart the app"
            : "a container, and this command runs as a plain process; leave it out"));
    }

    static Cgroup? CgroupOf(SandboxSettings settings, string id)
        => settings.Cgroup is { } parent ? new(parent, id) : null;

    static void Delete(SandboxSettings settings, string id)
    {
        CgroupOf(settings, id)?.Delete();
        FileTree.Delete(Path.Join(ParentFolder(settings), id));
    }
}
