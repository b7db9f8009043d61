using QuilActors.Crypto.Files;

namespace QuilActors.Host.Setup;

/// <summary>Restricts files and folders to their owner. They hold keys, and may hold unencrypted data, so
/// other local users must not read them. On Windows, folders inherit their parent's permissions.</summary>
static class OwnerOnly
{
    const UnixFileMode FolderMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    const UnixFileMode Others = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Creates a folder and any missing parents with mode 0700. Existing folders are unchanged.</summary>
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

    /// <summary>Opens or creates a file, unbuffered, with a lock that ends with the stream or the process.</summary>
    /// <exception cref="IOException">Another stream has it.</exception>
    internal static FileStream Lock(string path)
    {
        var options = new FileStreamOptions
        { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new FileStream(path, options);
    }

    /// <summary>Whether the group or others have any permission on a path.</summary>
    public static bool IsOpen(string path)
        => !OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & Others) != 0;

    /// <summary>Removes all group and other permissions from a path.</summary>
    /// <returns>False if that fails because another user owns it or the file system has no permissions.</returns>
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

    /// <summary>Restricts a folder tree, children first. A restricted folder can therefore be skipped, and an
    /// interrupted run resumes correctly.</summary>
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
