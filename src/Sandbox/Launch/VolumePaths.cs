using System.Runtime.Versioning;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox;

/// <summary>Decides where a sandbox can have the folders of a volume. Bubblewrap follows links on the way to a mount
/// point, so there must be none, and no folder in which another process of the app could create one.</summary>
[SupportedOSPlatform("linux")]
static class VolumePaths
{
    static readonly string[] Reserved = ["/proc", "/dev", "/sys", $"/{ServiceRules.NodeFolder}"];
    static readonly string[] Generated = ["/etc", "/var/tmp", SandboxFolder.CommandsPath];

    /// <summary>Creates the mount points among the app's files.</summary>
    /// <exception cref="Refusal">A path cannot be kept.</exception>
    public static VolumeSeed[] Prepare(SandboxFolder folder, MachineRuntimes runtimes)
    {
        if (folder.Spec is not { Volume.Mounts: var mounts } spec)
            return [];
        List<string> taken = spec.IsImage ? [.. Reserved]
            : [.. Reserved, .. Generated, .. SharedPaths.OfSystem(), .. SharedPaths.Of(runtimes), .. spec.Files.Keys];
        foreach (var (path, subfolder) in mounts)
        {
            if (!IsNormal(path) || !IsNormal($"/{subfolder}")
                || (path == ProcessSpec.AppPath && spec.Volume.App is null))
                throw Refuse(path, "name a folder by its absolute path, such as /data or /app/uploads");
            if (taken.Find(other => FileTree.Contains(other, path) || FileTree.Contains(path, other)) is { } used)
                throw Refuse(path, $"the sandbox already has {used}; choose another folder, such as /data");
            taken.Add(path);
        }
        return [.. mounts.Select(mount => new VolumeSeed(mount, Cover(folder, mount.Path))
        { Taken = TakenFiles.FolderAt(spec.TakenFiles, mount.Path) })];
    }

    static bool IsNormal(string path)
        => path.StartsWith('/') && !path.Contains('\0') && !path[1..].Split('/').Any(name => name is "" or "." or "..");

    static Refusal Refuse(string path, string reason) => new(Refusal.Invalid, $"{path} cannot be a volume: {reason}");

    /// <returns>The folders of the layers at the path; none for an <see cref="AppFolder"/>.</returns>
    static string[] Cover(SandboxFolder folder, string path)
    {
        var reached = folder.Spec.MountPoint;
        if (!FileTree.Contains(reached, path) || path == reached)
            return [];
        var relative = Path.GetRelativePath(reached, path);
        var sources = Array.ConvertAll(folder.Layers, layer => Path.GetFullPath(layer, folder.Root));
        foreach (var name in relative.Split('/'))
        {
            reached = Path.Join(reached, name);
            sources = [.. sources.Select(source => Path.Join(source, name)).Where(Path.Exists)];
            if (sources.Select(source => new FileInfo(source).LinkTarget).LastOrDefault(one => one != null) is { } link)
                throw Refuse(path, $"{reached} is a link to {link}; name the folder that it leads to");
            if (!sources.All(Directory.Exists))
                throw Refuse(path, $"{reached} is a file; keep it in a folder, and name that");
        }
        if (sources is [])
            folder.AddMountPoint(relative);
        return path == ProcessSpec.AppPath ? [] : sources;
    }
}
