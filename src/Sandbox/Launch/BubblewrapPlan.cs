using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Decides what an isolated process sees and may do.</summary>
[SupportedOSPlatform("linux")]
sealed class BubblewrapPlan(SandboxSettings settings, SandboxFolder folder, MachineRuntimes runtimes)
{
    // The kernel's limits are a little above ours, so that a measurement sees the excess and can name it.
    public const int SpareThreads = 32, SpareBytes = 1 << 20;

    readonly Dictionary<string, string> _binds = [];
    readonly Dictionary<string, VolumeMount> _volumeBinds = [];
    readonly List<string> _options =
    [
        "--unshare-pid", "--unshare-ipc", "--unshare-uts", "--unshare-cgroup-try",
        "--cap-drop", "ALL",
        "--hostname", SandboxFolder.HostName, "--clearenv",
    ];

    ProcessSpec Spec => folder.Spec;

    /// <summary>Put before a command, it sets the kernel's limits.</summary>
    public static string[] Limits(SandboxSettings settings, ProcessSpec spec)
        => [settings.RequireProgram("prlimit"), .. KernelLimits(settings, spec).Select(x => $"--{x.Name}={x.Value}")];

    public static IEnumerable<(string Name, long Value)> KernelLimits(SandboxSettings settings, ProcessSpec spec)
    {
        yield return ("core", 0);
        yield return ("nproc", spec.Limits.OwnThreads ?? spec.Limits.Threads + SpareThreads);
        // A full volume must give an error and not a signal, and its files may be sparse.
        if (spec.Volume is null)
            yield return ("fsize", settings.DiskBytesFor(spec) + SpareBytes);
    }

    public LaunchPlan Build()
    {
        _options.AddRange(Spec.AllowsNesting ? NestingPlan.Options
            : ["--unshare-user", "--uid", SandboxFolder.UserId, "--gid", SandboxFolder.UserId]);
        _options.AddRange(Spec.IsReadOnly ? "--ro-bind" : "--bind", Staged(LaunchPlan.Merged), Spec.MountPoint);
        _options.AddRange("--proc", "/proc", "--dev", "/dev", "--bind", Staged(LaunchPlan.SharedMemory), "/dev/shm");
        // Bubblewrap keeps /dev and its own root in memory, without a limit.
        _options.AddRange("--remount-ro", "/dev");
        AddData();
        if (!Spec.IsImage)
            AddMachine();
        AddVolume();
        if (!Spec.IsImage)
            _options.AddRange("--remount-ro", "/");
        _options.AddRange("--chdir", Spec.WorkingDirectory ?? Spec.MountPoint);
        foreach (var (name, value) in folder.Variables())
            _options.AddRange("--setenv", name, value);
        return new()
        {
            Folder = folder.Root,
            IsIsolated = true,
            Layers = folder.Layers,
            Binds = _binds,
            VolumeBinds = _volumeBinds,
            Command = [.. DropRoot(), .. SetLimits(),
                settings.RequireProgram("bwrap", "bubblewrap"), "--args", "3", "--",
                .. Spec.AllowsNesting ? NestingPlan.Enter : [], .. folder.SessionOf(Spec), .. folder.CommandOf(Spec)],
            Terminal = Spec.Terminal,
            Nesting = !Spec.AllowsNesting ? null : new(SubordinateIds.OfThisProcess.RangeFor(settings.Owner),
                [.. DropRoot(), settings.RequireProgram("unshare")]),
            HiddenArguments = [.. _options],
            Writable = [Staged(LaunchPlan.Changes), Staged(SandboxFolder.Temporary), Staged(SandboxFolder.Data)],
            WritablePaths = [Spec.MountPoint, "/tmp", ProcessSpec.DataPath],
            MemoryBytes = Spec.Limits.MemoryBytes,
            DiskBytes = settings.DiskBytesFor(Spec),
            Threads = Spec.Limits.Threads,
        };
    }

    static string Staged(string subfolder) => $"{LaunchPlan.Stage}/{subfolder}";

    string[] DropRoot() => settings.Owner is { } id
        ? [settings.RequireProgram("setpriv"), $"--reuid={id}", $"--regid={id}", "--clear-groups"] : [];

    /// <summary>The kernel counts processes per user namespace, so the limit is set inside a new one.</summary>
    string[] SetLimits()
        => [.. EnterUsers(), .. Limits(settings, Spec)];

    string[] EnterUsers() => Spec.AllowsNesting
        ? [settings.RequireProgram("nsenter"), $"--user=/proc/self/fd/{BubblewrapProcess.FirstNamespace}"]
        : [settings.RequireProgram("unshare"), "--user", "--map-root-user"];

    void AddData()
    {
        if (Spec.DataFolder is not null || !Spec.IsImage)
            _options.AddRange("--bind", Staged(SandboxFolder.Data), ProcessSpec.DataPath);
        if (Spec.DataFolder is not { } data)
            return;
        _binds[SandboxFolder.Data] = Path.GetFullPath(data);
        if (settings.Owner is not { } owner)
            return;
        // Not recursive, because a running process could replace a subfolder with a link meanwhile.
        foreach (var path in Directory.EnumerateFileSystemEntries(data).Append(data))
        {
            try
            {
                Inodes.SetOwner(path, owner);
            }
            catch (IOException) when (!Path.Exists(path))
            {
                // Another process of the app has deleted it.
            }
        }
    }

    void AddVolume()
    {
        foreach (var mount in Spec.Volume?.Mounts ?? [])
        {
            var name = $"volume/{_volumeBinds.Count}";
            folder.Tree.AddDirectory(name);
            _volumeBinds[name] = mount;
            _options.AddRange("--bind", Staged(name), mount.Path);
        }
    }

    void AddMachine()
    {
        _options.AddRange("--bind", Staged(SandboxFolder.Temporary), "/tmp", "--symlink", "/tmp", "/var/tmp");
        if (Directory.Exists(SharedPaths.PhpSessions))
            _options.AddRange("--bind", Staged(SandboxFolder.Temporary), SharedPaths.PhpSessions);
        foreach (var path in SharedPaths.OfSystem())
            Share(path, path);
        foreach (var path in SharedPaths.Of(runtimes).Union(Spec.ProgramFiles))
            Share(Stage(path), path);
        var generated = Path.Join(folder.Root, SandboxFolder.Generated);
        foreach (var file in new DirectoryInfo(generated).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            var path = file.FullName[generated.Length..];
            _options.AddRange(file.LinkTarget is { } target
                ? ["--symlink", target, path] : ["--ro-bind", Staged(SandboxFolder.Generated + path), path]);
        }
    }

    /// <summary>Makes a path reachable for bubblewrap, even if it is in root's home.</summary>
    string Stage(string path)
    {
        var name = $"shared/{_binds.Count}";
        if (Directory.Exists(path))
            folder.Tree.AddDirectory(name);
        else
            folder.Tree.AddFile(name, "");
        _binds[name] = path;
        return Staged(name);
    }

    void Share(string source, string path)
    {
        _options.AddRange("--ro-bind", source, path);
        var real = Inodes.RealPath(path) ?? path;
        var inside = settings.PrivateFolders.Append(settings.Folder).Select(Inodes.RealPath).OfType<string>()
            .Where(hidden => hidden != real && FileTree.Contains(real, hidden)).Distinct().ToList();
        foreach (var outermost in inside.Where(one => inside.Count(other => FileTree.Contains(other, one)) == 1))
        {
            var covered = path + outermost[real.Length..];
            _options.AddRange("--tmpfs", covered, "--remount-ro", covered);
        }
    }
}
