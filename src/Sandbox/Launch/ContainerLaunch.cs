using System.Runtime.Versioning;
using System.Text;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Decides what a container sees and may do.</summary>
/// <param name="pathOf">The folder of an unpacked archive.</param>
[SupportedOSPlatform("linux")]
sealed class ContainerLaunch(SandboxSettings settings, SandboxFolder folder, Func<string, string> pathOf)
{
    const string Root = $"{LaunchPlan.Stage}/{LaunchPlan.Merged}", EndOfOptions = "--";

    readonly ProcessSpec _spec = folder.Spec;
    readonly ContainerSpec _container = folder.Spec.Container!;
    readonly ImageUser _user = folder.User!;
    readonly IdRange _ids = SubordinateIds.OfThisProcess.RangeFor(settings.Owner);

    string WorkingDirectory => _spec.WorkingDirectory ?? ProcessSpec.ImageRoot;

    IEnumerable<ServiceMount> Mounts => _container.Mounts.UnionBy(
        [new(MountKind.Tmpfs, "/dev/shm") { SizeBytes = _container.SharedMemoryBytes }], mount => mount.Path);

    IEnumerable<string> MountPoints => Mounts.Select(one => one.Path).Concat(_container.Files.Select(one => one.Path));

    /// <summary>The plan of a further command in a running container, which measures the files that it writes.
    /// </summary>
    public static LaunchPlan Exec(LaunchPlan running, IEnumerable<string> command) => running with
    {
        Command = [.. running.Command.TakeWhile(word => word != EndOfOptions), EndOfOptions, .. command],
        Container = running.Container! with { IsExec = true },
        Network = null,
        Writable = [Path.Join(running.Folder, SandboxFolder.Temporary)],
    };

    public LaunchPlan Build() => new()
    {
        Folder = folder.Root,
        IsIsolated = true,
        Layers = folder.Layers,
        Command =
        [
            .. BecomeUser(), .. BubblewrapPlan.Limits(settings, _spec),
            settings.RequireProgram("bwrap", "bubblewrap"), "--args", "3", EndOfOptions, .. folder.CommandOf(_spec),
        ],
        HiddenArguments = [.. Options()],
        Writable = [$"{LaunchPlan.Stage}/{LaunchPlan.Changes}"],
        WritablePaths = ["/"],
        MemoryBytes = _spec.Limits.MemoryBytes,
        DiskBytes = settings.DiskBytesFor(_spec),
        Threads = _spec.Limits.Threads,
        Container = new(_ids, _user, [.. BecomeUser(), settings.RequireProgram("unshare")], _container.Init)
        {
            Mounts = [.. Mounts.OrderBy(mount => mount.Path, StringComparer.Ordinal)],
            Archives = _spec.MountedArchives().ToDictionary(hash => hash, hash => Inodes.RealPath(pathOf(hash))!),
            Files = [.. _container.Files],
            SystemFiles = [.. SystemFiles().ExceptBy(MountPoints, file => file.Path)],
            WorkingDirectory = WorkingDirectory,
            IsReadOnly = _spec.IsReadOnly,
        },
    };

    /// <summary>Bubblewrap's monitor is in the container's user namespace, but has the machine's files. It keeps a
    /// group that the container cannot take, and therefore cannot be traced from there.</summary>
    string[] BecomeUser() =>
    [
        settings.RequireProgram("setpriv"), $"--reuid={_ids.Outside(_user.Id)}", $"--regid={_ids.Unmapped}",
        $"--groups={string.Join(',', _user.Groups.Select(_ids.Outside))}",
    ];

    List<string> Options()
    {
        List<string> options =
        [
            "--uid", $"{_user.Id}", "--gid", $"{_user.Group}", "--cap-drop", "ALL", "--unshare-cgroup-try",
            "--unshare-uts", "--hostname", _container.HostName, "--clearenv", "--chdir", WorkingDirectory,
            "--bind", Root, "/", "--proc", "/proc", "--dev", "/dev",
        ];
        // Bubblewrap's /dev covers the broker's mounts there. It is kept in memory, without a limit.
        var covered = MountPoints.Select(path => path.Split('/')).Where(names => names is [_, "dev", _, ..]);
        foreach (var path in covered.Select(names => $"/dev/{names[2]}").Distinct())
            options.AddRange("--bind", Root + path, path);
        options.AddRange("--remount-ro", "/dev");
        foreach (var capability in _user.Id == 0 ? _container.Capabilities : [])
            options.AddRange("--cap-add", $"CAP_{capability}");
        foreach (var (name, value) in folder.Variables())
            options.AddRange("--setenv", name, value);
        return options;
    }

    ServiceFile[] SystemFiles()
    {
        var address = _spec.Host is { } host ? $"{StackHost.AddressOf(host.Number)}" : "127.0.0.1";
        var extra = _container.ExtraHosts.Select(one => $"{one.Value} {one.Key}");
        return
        [
            Text("hosts", ["127.0.0.1 localhost", .. extra, $"{address} {_container.HostName}"]),
            Text("hostname", [_container.HostName]),
            Text("resolv.conf", [$"nameserver {OutboundNames.ResolverOf(_spec.Host)}", "options ndots:0"]),
        ];

        static ServiceFile Text(string name, string[] lines)
            => new($"/etc/{name}", Encoding.UTF8.GetBytes(string.Join('\n', lines) + '\n'), Mode: 0b110_100_100);
    }
}
