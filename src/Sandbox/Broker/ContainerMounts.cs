using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Completes a container's file tree, which its runtime takes whole. Mount points are resolved inside
/// that tree, so they may lie behind the image's links, or in each other.</summary>
/// <remarks>Bubblewrap and runc use the root, /proc, /sys, /dev and the entries of /dev by path, while they still see
/// the machine. Neither the image nor a mount may therefore decide what those are.</remarks>
[SupportedOSPlatform("linux")]
sealed class ContainerMounts(LaunchPlan launch, ContainerPlan plan) : IDisposable
{
    const int TmpfsMode = 0b1_111_111_111;

    // The only part of sysfs that a container sees. Some allocators do not start without it.
    const string ProcessorsPath = "/sys/devices/system/cpu";

    readonly FileRights _ofRoot = plan.Ids.Rights(0, 0, ConfinedTree.FolderMode);
    readonly PinnedPath _root = PinnedPath.Of(LaunchPlan.Merged);
    readonly PinnedPath? _volume = launch.VolumeRoot is { } path ? PinnedPath.Of(path) : null;
    readonly List<(PinnedPath Mount, bool IsReadOnly)> _mounted = [];

    ConfinedTree Tree => new(_root, followsLinks: true);

    ConfinedTree Volume => new(_volume ?? throw new IOException("the volume is not mounted"), followsLinks: false);

    /// <summary>A new name in the sandbox's tmpfs, so that no secret reaches the disk.</summary>
    string NextSource => $"{LaunchPlan.SharedMemory}/{_mounted.Count}";

    /// <summary>Call this first: a mount would hide the image's files, and a mount point would fill a folder.</summary>
    public void FillVolume(Action<string> note)
    {
        foreach (var mount in plan.Mounts.Where(one => one.Kind == MountKind.Bind))
            new VolumeFiller(Volume, plan).Update(mount, note);
        foreach (var mount in plan.Mounts.Where(one => one.Kind == MountKind.Volume))
        {
            var isApp = launch.App is not null && mount.Path == ProcessSpec.AppPath;
            using var image = isApp ? null : Tree.Find(mount.Path);
            new VolumeFiller(Volume, plan).Seed(mount, image, launch.Taken.GetValueOrDefault(mount.Path),
                () => launch.RequireIntact(Path.GetRelativePath(_root.Location, image!.Location)));
        }
    }

    public void MountAll()
    {
        _root.Rights = _ofRoot;
        MountSystem();
        foreach (var mount in plan.Mounts)
        {
            if (mount.Kind == MountKind.Project)
                AttachProject(mount.Path);
            else
                Attach(SourceOf(mount), mount.Path, mount.IsReadOnly);
        }
        foreach (var file in plan.SystemFiles)
            Attach(Write(file), file.Path, plan.IsReadOnly);
        foreach (var file in plan.Files)
            Attach(Write(file), file.Path, isReadOnly: true);
        LinkMountTable();
        Tree.Ensure(plan.WorkingDirectory, _ofRoot).Dispose();
        foreach (var (mount, _) in _mounted.Where(one => one.IsReadOnly))
            mount.MakeReadOnly();
        if (plan.IsReadOnly)
            _root.MakeReadOnly();
    }

    public void Dispose()
    {
        _mounted.ForEach(one => one.Mount.Dispose());
        _volume?.Dispose();
        _root.Dispose();
    }

    void MountSystem()
    {
        // The node has created these for an image that lacks them.
        foreach (var name in (string[])["tmp", "data"])
        {
            using var folder = Tree.Find(name);
            if (folder is { IsDirectory: true } && folder.Rights.User == plan.Ids.App)
                folder.Rights = _ofRoot with { Mode = TmpfsMode };
        }
        foreach (var name in (string[])["dev", "sys"])
        {
            using (var folder = PinnedPath.Of($"{LaunchPlan.Merged}/{name}"))
                ThreadNamespaces.Mount("tmpfs", folder.Path, "size=1m,nr_inodes=1k");
            _mounted.Add((Tree.Require(name), IsReadOnly: name == "sys"));
            _mounted[^1].Mount.Rights = _ofRoot;
        }
        if (Directory.Exists(ProcessorsPath))
            Share(ProcessorsPath, ProcessorsPath);
        if (plan.Runc?.Init is { } init)
            Share(init, RuncPlan.InitPath);
        if (!launch.IsStrict)
            return;
        var hasCgroup = launch.Binds.ContainsKey(LaunchPlan.Cgroup);
        if (!hasCgroup)
            LimitFiles.Write(launch);
        Share(hasCgroup ? LaunchPlan.Cgroup : LimitFiles.Folder, LimitFiles.Path);
    }

    void Share(string ofMachine, string path)
    {
        using var source = PinnedPath.Of(ofMachine);
        using var target = Tree.Ensure(path, _ofRoot, source.IsDirectory);
        var mount = source.MountAt(target);
        _mounted.Add((mount, IsReadOnly: true));
        // At once, since a link of the image could lead a later mount point there.
        mount.MakeReadOnly();
    }

    /// <summary>Docker adds this link, which programs such as <c>df</c> read. It replaces what the image has there,
    /// which may be an empty file or the table of the machine that built it.</summary>
    void LinkMountTable()
    {
        var mounted = plan.Mounts.Select(mount => mount.Path).Concat(plan.Files.Select(file => file.Path));
        if (mounted.Any(one => one is "/etc" or "/etc/mtab")
            || new FileInfo($"{_root.Path}/etc").LinkTarget is not null)
            return;
        using var folder = Tree.Require("etc");
        var path = $"{folder.Path}/mtab";
        if (Directory.Exists(path) || new FileInfo(path).LinkTarget == "/proc/mounts")
            return;
        File.Delete(path);
        File.CreateSymbolicLink(path, "/proc/mounts");
        Inodes.SetOwner(path, _ofRoot.User);
    }

    /// <summary>Other apps may share the unpacked archive, so mount points are created only in a copy of its folders.
    /// </summary>
    void AttachProject(string path)
    {
        var (shared, copy) = ($"{plan.Archives[path]}/{ServiceMount.Content}", $"project-{_mounted.Count}");
        var hasInnerPaths = plan.Files.Concat(plan.SystemFiles).Select(file => file.Path)
            .Concat(plan.Mounts.Select(mount => mount.Path)).Append(plan.WorkingDirectory)
            .Any(other => other != path && FileTree.Contains(path, other));
        if (hasInnerPaths)
            SystemTool.Run(["/bin/cp", "-aT", "--link", shared, copy]);
        Attach(PinnedPath.Of(hasInnerPaths ? copy : shared), path, isReadOnly: true);
        // At once, since a link of the image could lead a later mount point there.
        if (!hasInnerPaths)
            _mounted[^1].Mount.MakeReadOnly();
    }

    PinnedPath SourceOf(ServiceMount mount)
    {
        if (mount.Kind != MountKind.Tmpfs)
            return Volume.Require(mount.Source!);
        var bytes = mount.SizeBytes ?? launch.MemoryBytes;
        Directory.CreateDirectory(NextSource);
        ThreadNamespaces.Mount("tmpfs", NextSource, $"size={bytes},nr_inodes={1_024 + (bytes / FileTree.BlockBytes)}");
        return PinNext(plan.Ids.Rights(plan.User.Id, plan.User.Group, mount.Mode ?? TmpfsMode));
    }

    PinnedPath Write(ServiceFile file)
    {
        File.WriteAllBytes(NextSource, file.Content);
        return PinNext(plan.Ids.Rights(file.User, file.Group, file.Mode));
    }

    PinnedPath PinNext(FileRights rights)
    {
        var source = PinnedPath.Of(NextSource);
        source.Rights = rights;
        return source;
    }

    void Attach(PinnedPath source, string path, bool isReadOnly)
    {
        using var owned = source;
        using var target = Tree.Ensure(path, _ofRoot, source.IsDirectory);
        if (Path.GetRelativePath(_root.Location, target.Location).Split('/')
            is ["." or "dev" or "proc"] or ["sys", ..])
            throw new IOException($"cannot mount at {path}, which leads to the root, /dev, /proc or /sys");
        if (target.IsDirectory != source.IsDirectory)
            throw new IOException($"cannot mount a {KindOf(source)} at {path}, which is a {KindOf(target)}");
        _mounted.Add((source.MountAt(target), isReadOnly));

        static string KindOf(PinnedPath one) => one.IsDirectory ? "folder" : "file";
    }
}
