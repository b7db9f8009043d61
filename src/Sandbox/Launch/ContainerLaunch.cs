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

    /// <summary>Without localhost, which some clients would then try only at ::1.</summary>
    static readonly string[] Ipv6Names =
    [
        "::1 ip6-localhost ip6-loopback", "fe00:: ip6-localnet", "ff00:: ip6-mcastprefix", "ff02::1 ip6-allnodes",
        "ff02::2 ip6-allrouters",
    ];

    readonly ProcessSpec _spec = folder.Spec;
    readonly ContainerSpec _container = folder.Spec.Container!;
    readonly ImageUser _user = folder.User!;
    readonly IdRange _ids = SubordinateIds.OfThisProcess.RangeFor(settings.Owner);

    string WorkingDirectory => _spec.WorkingDirectory ?? ProcessSpec.ImageRoot;

    RuncConfig Config => new(settings, folder, _ids);

    IEnumerable<ServiceMount> Mounts => _container.Mounts.UnionBy(
        [new(MountKind.Tmpfs, "/dev/shm") { SizeBytes = _container.SharedMemoryBytes }], mount => mount.Path);

    IEnumerable<string> MountPoints => Mounts.Select(one => one.Path).Concat(_container.Files.Select(one => one.Path));

    /// <summary>The plan of a further command in a running container, which measures the files that it writes.
    /// </summary>
    public LaunchPlan Exec(LaunchPlan running, ProcessSpec further)
    {
        var (command, options) = (folder.CommandOf(further), further.Console?.Options);
        var runc = running.Container!.Runc is null ? null
            : new RuncPlan(Config.OfProcess(command, options).ToJsonString(), null, options?.Terminal is not null);
        var (session, terminal) = runc is null ? (folder.SessionOf(further), further.Terminal) : ([], null);
        string[] type = terminal is null ? [] : ["--setenv", "TERM", SandboxFolder.TerminalType];
        return running with
        {
            Command = runc is not null ? running.Command
                : [.. running.Command.TakeWhile(word => word != EndOfOptions), EndOfOptions, .. session, .. command],
            HiddenArguments = [.. running.HiddenArguments, .. type],
            Terminal = terminal,
            Container = running.Container with { IsExec = true, Runc = runc, CreatesSession = session is [_, ..] },
            Network = null,
            Writable = [Path.Join(running.Folder, SandboxFolder.Temporary)],
            StopSignal = further.StopSignal,
        };
    }

    /// <param name="runc">Null for bubblewrap.</param>
    public LaunchPlan Build(RuncSupport? runc) => new()
    {
        Folder = folder.Root,
        IsIsolated = true,
        Layers = folder.Layers,
        Command = runc is not null ? [runc.Program!] :
        [
            .. BecomeUser(), .. BubblewrapPlan.Limits(settings, _spec),
            settings.RequireProgram("bwrap", "bubblewrap"), "--args", "3", EndOfOptions, .. folder.SessionOf(_spec),
            .. folder.CommandOf(_spec),
        ],
        Terminal = runc is null ? _spec.Terminal : null,
        HiddenArguments = runc is null ? [.. Options()] : [],
        Writable = [$"{LaunchPlan.Stage}/{LaunchPlan.Changes}"],
        WritablePaths = ["/"],
        MemoryBytes = _spec.Limits.MemoryBytes,
        DiskBytes = settings.DiskBytesFor(_spec),
        Threads = _spec.Limits.Threads,
        Container = new(_ids, _user, [.. BecomeUser(), settings.RequireProgram("unshare")], _container.Init)
        {
            Mounts = [.. Mounts.OrderBy(mount => mount.Path, StringComparer.Ordinal)],
            Binds = _container.Binds,
            Archives = _spec.MountsWithArchives()
                .ToDictionary(mount => mount.Path, mount => Inodes.RealPath(pathOf(ArchiveCache.KeyOf(mount)))!),
            Files = [.. _container.Files],
            SystemFiles = [.. SystemFiles().ExceptBy(MountPoints, file => file.Path)],
            WorkingDirectory = WorkingDirectory,
            IsReadOnly = _spec.IsReadOnly,
            CreatesSession = folder.SessionOf(_spec) is [_, ..],
            Runc = runc is null ? null : new(Config.OfContainer().ToJsonString(),
                _container.Init == ContainerInit.None ? null : Inodes.RealPath(runc.Init!),
                HasTerminal: _spec.Terminal is not null),
        },
    };

    /// <summary>Bubblewrap's monitor is in the container's user namespace, but has the machine's files. It keeps a
    /// group that the container cannot take, and therefore cannot be traced from there.</summary>
    string[] BecomeUser() =>
    [
        settings.RequireProgram("setpriv"), $"--reuid={_ids.Outside(_user.Id)}",
        $"--regid={_ids.Outside(_user.SpareGroup())}",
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
            Text("hosts", ["127.0.0.1 localhost", .. Ipv6Names, .. extra, $"{address} {_container.HostName}"]),
            new("/.dockerenv", [], Mode: 0b111_101_101),
            Text("hostname", [_container.HostName]),
            Text("resolv.conf", [$"nameserver {OutboundNames.ResolverOf(_spec.Host)}", "options ndots:0"]),
        ];

        static ServiceFile Text(string name, string[] lines)
            => new($"/etc/{name}", Encoding.UTF8.GetBytes(string.Join('\n', lines) + '\n'), Mode: 0b110_100_100);
    }
}
