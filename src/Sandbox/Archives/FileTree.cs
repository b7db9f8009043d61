using System.Diagnostics;
using System.IO.Enumeration;

namespace QuilActors.Sandbox;

/// <summary>Measures and deletes folders whose content an app controls. Links are not followed.</summary>
static class FileTree
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The free space that apps must leave for the node's journal.</summary>
    public const long ReservedBytes = 256 << 20;

    const int BlockBytes = 4_096;

    static readonly EnumerationOptions Everything = new() { RecurseSubdirectories = true, AttributesToSkip = 0 };

    public static bool IsFileError(Exception fault) => fault is IOException or UnauthorizedAccessException;

    public static long FreeBytes(string folder) => new DriveInfo(folder).AvailableFreeSpace;

    public static bool Contains(string folder, string path)
        => $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    /// <summary>Each entry counts as at least a block, so that a limit on the size also limits their number.</summary>
    public static long Size(string folder)
    {
        var total = 0L;
        try
        {
            var lengths = new FileSystemEnumerable<long>(folder, (ref entry) => entry.Length, Everything)
            {
                ShouldRecursePredicate = (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
            };
            foreach (var length in lengths)
                total += Math.Max(length, BlockBytes);
        }
        catch (Exception fault) when (IsFileError(fault))
        {
            // The app has changed the folder meanwhile.
        }
        return total;
    }

    /// <summary>Deletes as much as it can.</summary>
    public static void Delete(string folder)
    {
        try
        {
            if (Directory.Exists(folder))
                Directory.Delete(folder, recursive: true);
        }
        catch (Exception fault) when (IsFileError(fault))
        {
            // .NET fails on read-only directories, very long paths, and names that are not UTF-8.
            using var shell = Process.Start(
                "/bin/sh", ["-c", """exec 2>/dev/null; chmod -R u+rwX -- "$0"; rm -rf -- "$0" """, folder]);
            shell.WaitForExit();
        }
    }
}
