using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Finds what a sandbox that has ended has written at a path. No process can change that any more.</summary>
[SupportedOSPlatform("linux")]
static class TakenFiles
{
    /// <param name="path">As that sandbox saw it.</param>
    /// <returns>Null if it has written nothing there, or has put a link on the way.</returns>
    /// <exception cref="Refusal">It has written a file at the path, which a folder would hide.</exception>
    public static string? FolderAt(KeptFiles? files, string path)
    {
        if (files?.Folder is not { } changes || Inodes.RealPath(changes) is not { } root)
            return null;
        List<string> folders = [];
        if (FileTree.Contains(ProcessSpec.DataPath, path))
            folders.Add(Path.Join(Path.GetDirectoryName(root), path));
        if (VolumeFolders.Covers([files.MountPoint.TrimEnd('/')], path))
            folders.Add(Path.GetFullPath(Path.GetRelativePath(files.MountPoint, path), root));
        if (folders.Exists(IsOrLiesInFile))
            throw new Refusal(Refusal.Invalid, $"{path} cannot be a volume: the app has a file there; name its folder");
        return folders.Find(static folder => Inodes.RealPath(folder) == folder && Directory.Exists(folder)
            && Directory.EnumerateFileSystemEntries(folder).Any());
    }

    /// <summary>An overlay marks a deleted file with an empty one.</summary>
    static bool IsOrLiesInFile(string path) => !Directory.Exists(path)
        && (new FileInfo(path) is { Exists: true, Length: > 0 } || IsOrLiesInFile(Path.GetDirectoryName(path)!));
}
