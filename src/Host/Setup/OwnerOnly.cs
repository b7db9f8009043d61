using QuilActors.Crypto.Files;

namespace QuilActors.Host.Setup;

/// <summary>Folders and files for their owner alone. A journal has the names and the metadata of all objects in clear,
/// so other users of the machine must not read it. On Windows a folder has the rights of the one above it.</summary>
public static class OwnerOnly
{
    const UnixFileMode FolderMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    const UnixFileMode Others = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Makes a folder that only its owner can enter, and those above it alike. What is there stays as it is.
    /// </summary>
    public static void MakeFolder(string path)
    {
        if (Directory.Exists(path))
            return;
        if (Path.GetDirectoryName(path) is { Length: > 0 } above)
            MakeFolder(above);
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, FolderMode);
        NativeFiles.SyncName(path);
    }

    /// <summary>Whether others than the owner have any right on a file or folder.</summary>
    public static bool IsOpen(string path)
        => !OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & Others) != 0;

    /// <summary>Takes the rights of others from a file or folder.</summary>
    /// <returns>False: they keep them, since it belongs to somebody else or its disk knows no rights.</returns>
    public static bool TryClose(string path)
    {
        if (OperatingSystem.IsWindows() || !IsOpen(path))
            return true;
        try
        {
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) & ~Others);
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            return false;
        }
        return !IsOpen(path);
    }

    /// <summary>The same for a folder and those in it. The outermost is the last one, so one that is closed needs no
    /// second look, and what broke off is done again.</summary>
    public static bool TryCloseFolders(string path)
    {
        if (!IsOpen(path))
            return true;
        var closed = true;
        foreach (var folder in new DirectoryInfo(path).EnumerateDirectories())
            closed &= folder.LinkTarget is not null || TryCloseFolders(folder.FullName);
        return closed && TryClose(path);
    }
}
