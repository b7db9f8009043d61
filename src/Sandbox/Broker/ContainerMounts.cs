using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Completes a container's file tree, which bubblewrap then takes whole. Mount points are resolved inside
/// that tree, so they may lie behind the image's links, or in each other.</summary>
/// <remarks>Bubblewrap follows links on the machine, and uses the root, /proc, /dev and the entries of /dev by path.
/// Neither the image nor a mount may therefore decide what those are.</remarks>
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
            using var image = Tree.Find(mount.Path);
            new VolumeFiller(Volume, plan).Seed(mount.Source!, image);
        }
    }

    public void MountAll()
    {
        _root.Rights = _ofRoot;
        using (var devices = PinnedPath.Of($"{LaunchPlan.Merged}/dev"))
            ThreadNamespaces.Mount("tmpfs", devices.Path, "size=64k,mode=755");
        if (Directory.Exists(ProcessorsPath))
            Attach(PinnedPath.Of(ProcessorsPath), ProcessorsPath, isReadOnly: true);
        foreach (var mount in plan.Mounts)
            Attach(SourceOf(mount), mount.Path, mount.IsReadOnly || mount.Kind == MountKind.Project);
        foreach (var file in plan.SystemFiles)
            Attach(Write(file), file.Path, plan.IsReadOnly);
        foreach (var file in plan.Files)
            Attach(Write(file), file.Path, isReadOnly: true);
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

    PinnedPath SourceOf(ServiceMount mount)
    {
        if (mount.Kind == MountKind.Project)
            return PinnedPath.Of($"{plan.Archives[mount.Archive!.Sha256]}/{ServiceMount.Content}");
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
        if (Path.GetRelativePath(_root.Location, target.Location) is "." or "dev" or "proc")
            throw new IOException($"cannot mount at {path}, which leads to the root, /dev or /proc");
        if (target.IsDirectory != source.IsDirectory)
            throw new IOException($"cannot mount a {KindOf(source)} at {path}, which is a {KindOf(target)}");
        _mounted.Add((source.MountAt(target), isReadOnly));

        static string KindOf(PinnedPath one) => one.IsDirectory ? "folder" : "file";
    }
}
