using System.Net;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Sets up the namespaces from which a sandbox starts. Their mounts are invisible to the rest of the machine,
/// and end with the sandbox.</summary>
[SupportedOSPlatform("linux")]
static class SandboxMounts
{
    const string SharedMemoryOptions = "size=64m,nr_inodes=16k,mode=1777";

    /// <param name="streams">The sandbox's standard streams, for error messages.</param>
    /// <returns>The size of the files that it has taken over from an earlier sandbox.</returns>
    public static long Prepare(LaunchPlan plan, SafeHandle[] streams, NetworkHub? hub)
    {
        if (plan.Container is { IsExec: true })
            return 0;
        if (!plan.IsIsolated)
        {
            CopyLayers(plan, streams);
            return 0;
        }
        ThreadNamespaces.Enter();
        hub?.Connect(plan.Network!);
        foreach (var (alias, address) in plan.Addresses.Index())
            ThreadNamespaces.AddLoopbackAddress(IPAddress.Parse(address), alias);
        // Relative paths need no escaping in the options of a mount.
        Directory.SetCurrentDirectory(plan.Folder);
        var continues = TryTakeEarlierChanges(plan);
        var keptBytes = FileTree.Size(LaunchPlan.Changes);
        if (!TryMountOverlay(plan))
        {
            if (continues)
                keptBytes = Math.Max(0, keptBytes - plan.Layers.Sum(FileTree.Size));
            else
                CopyLayers(plan, streams);
            ThreadNamespaces.Bind(LaunchPlan.Changes, LaunchPlan.Merged);
        }
        ThreadNamespaces.Mount("tmpfs", LaunchPlan.SharedMemory, SharedMemoryOptions);
        if (plan.SeededData is { } data)
            DataSeeder.Seed(plan, data);
        foreach (var (target, source) in plan.Binds)
            ThreadNamespaces.Bind(source, target);
        MountVolume(plan, line => WriteLine(streams[^1], line), hub?.VolumeTurn ?? new());
        ThreadNamespaces.Bind(".", LaunchPlan.Stage);
        Directory.SetCurrentDirectory("/");
        return keptBytes;
    }

    /// <summary>For a container, this makes all other mounts too.</summary>
    static void MountVolume(LaunchPlan plan, Action<string> note, Lock turn)
    {
        using var app = plan.App is null ? null : new AppFolder(plan);
        using var mounts = plan.Container is null ? null : new ContainerMounts(plan, plan.Container);
        lock (turn)
        {
            mounts?.FillVolume(note);
            app?.Update(note);
        }
        foreach (var (target, mount) in plan.VolumeBinds)
        {
            ThreadNamespaces.BindWithoutLinks(Path.Combine(plan.VolumeRoot!, mount.Folder), target);
            if (mount.Path == ProcessSpec.AppPath)
                app?.MountPackages(target);
        }
        if (plan.Container is not { } container)
            return;
        ThreadNamespaces.AllowPing(container.Ids.First, container.Ids.Outside(ServiceRules.IdCount - 1));
        mounts!.MountAll();
        app?.MountPackages(LaunchPlan.Merged + ProcessSpec.AppPath);
    }

    static bool TryTakeEarlierChanges(LaunchPlan plan)
    {
        if (!Directory.Exists(plan.EarlierChanges))
            return false;
        foreach (var name in (string[])[LaunchPlan.Changes, LaunchPlan.Data])
        {
            Directory.Delete(name);
            Directory.Move(Path.Join(Path.GetDirectoryName(plan.EarlierChanges), name), name);
        }
        return true;
    }

    static void WriteLine(SafeHandle pipe, string line)
    {
        using var borrowed = new SafeFileHandle(pipe.DangerousGetHandle(), ownsHandle: false);
        using var stream = new FileStream(borrowed, FileAccess.Write, bufferSize: 0);
        stream.Write(Encoding.UTF8.GetBytes(line + '\n'));
    }

    /// <summary>Some file systems, such as NFS and overlayfs itself, cannot hold an overlay's changes.</summary>
    static bool TryMountOverlay(LaunchPlan plan)
    {
        try
        {
            // Without "volatile", each unmount would sync the node's whole disk.
            // With an index, the changes would belong to one mount, and the next sandbox could not take them over.
            ThreadNamespaces.Mount("overlay", LaunchPlan.Merged, $"lowerdir={string.Join(':', plan.Layers.Reverse())},"
                + $"upperdir={LaunchPlan.Changes},workdir={LaunchPlan.Work},userxattr,volatile,index=off",
                allowsSetId: plan.Container?.Runc is not null);
        }
        catch (IOException)
        {
            return false;
        }
        // The kernel gives these no permissions, so the user could not delete or copy the folder of a killed node.
        foreach (var path in Directory.GetFileSystemEntries(LaunchPlan.Work, "*", SearchOption.AllDirectories))
            File.SetUnixFileMode(path, FileTree.OwnerOnly);
        return true;
    }

    static void CopyLayers(LaunchPlan plan, SafeHandle[] streams)
    {
        foreach (var layer in plan.Layers)
        {
            string[] copy = ["/bin/cp", "-aT", "--remove-destination",
                Path.Join(plan.Folder, layer), Path.Join(plan.Folder, LaunchPlan.Changes)];
            if (NativeProcesses.Wait(NativeProcesses.Spawn(copy, [], streams)) != 0)
                throw new IOException("cannot copy the app's files");
        }
    }
}
