using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Finds what a sandbox that has ended has written at a path. No process can change that any more.</summary>
[SupportedOSPlatform("linux")]
static class TakenFiles
{
    /// <param name="path">As that sandbox saw it.</param>
    /// <returns>Null if it has written nothing there, or has put a link on the way.</returns>
    public static string? FolderAt(KeptFiles? files, string path)
    {
        if (files?.Folder is not { } changes || Inodes.RealPath(changes) is not { } root)
            return null;
        List<string> folders = [];
        if (FileTree.Contains(ProcessSpec.DataPath, path))
            folders.Add(Path.Join(Path.GetDirectoryName(root), path));
        if (VolumeFolders.Covers([files.MountPoint.TrimEnd('/')], path))
            folders.Add(Path.Join(root, Path.GetRelativePath(files.MountPoint, path)));
        return folders.Find(static folder => Inodes.RealPath(folder) == folder && Directory.Exists(folder)
            && Directory.EnumerateFileSystemEntries(folder).Any());
    }

    /// <summary>The volume's own files would hide those of the instance.</summary>
    public static string Conflict(string path) => $"the volume has {path} from an earlier version, so it cannot take "
        + $"the files that the running one has there; name another folder, or deploy with {BuildFlags.DiscardFiles}";
}
