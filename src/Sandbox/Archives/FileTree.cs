using System.Buffers.Text;
using System.Diagnostics;
using System.IO.Enumeration;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Measures and deletes folders whose content an app controls. Links are not followed.</summary>
static class FileTree
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public const int BlockBytes = 4_096;

    // For a tree that is too deep to walk. It is above every limit.
    const long UnmeasurableBytes = 1L << 51;

    static readonly EnumerationOptions Everything = new() { AttributesToSkip = 0 };

    public static bool IsFileError(Exception fault) => fault is IOException or UnauthorizedAccessException;

    public static long FreeBytes(string folder) => new DriveInfo(folder).AvailableFreeSpace;

    public static (long Free, long Total) DiskOf(string folder) => (FreeBytes(folder), new DriveInfo(folder).TotalSize);

    public static bool Contains(string folder, string path)
        => $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    /// <summary>Each entry counts as at least a block, so that a limit on the size also limits their number.</summary>
    public static long Size(string folder) => Size(folder, static (_, _) => { });

    /// <param name="onFolder">Is given each folder, with the size of its direct entries.</param>
    public static long Size(string folder, Action<string, long> onFolder)
    {
        var (total, pending, isGarbled) = (0L, new Stack<string>([folder]), false);
        while (pending.TryPop(out var next))
        {
            try
            {
                var bytes = new FileSystemEnumerable<long>(next, Visit, Everything).Aggregate(0L, Add);
                onFolder(next, bytes);
                total = Add(total, bytes);
            }
            catch (Exception fault) when (IsTooDeep(fault))
            {
                return UnmeasurableBytes;
            }
            catch (Exception fault) when (IsFileError(fault))
            {
                // The app has changed this folder meanwhile.
            }
        }
        return isGarbled && OperatingSystem.IsLinux() ? Math.Max(total, SizeByTool(folder)) : total;

        // The lengths of sparse files could overflow.
        static long Add(long sum, long bytes) => sum + Math.Min(bytes, UnmeasurableBytes - sum);

        long Visit(ref FileSystemEntry entry)
        {
            isGarbled |= entry.FileName.Contains('\uFFFD');
            if (entry.IsDirectory && !entry.Attributes.HasFlag(FileAttributes.ReparsePoint))
                pending.Push(entry.ToFullPath());
            return Math.Max(entry.Length, BlockBytes);
        }
    }

    /// <summary>A path that an app has chosen, in a form that is safe to show.</summary>
    public static string Printable(string path)
    {
        const int CharsMax = 200;
        return string.Concat(path.Take(CharsMax).Select(c => char.IsControl(c) ? '?' : c));
    }

    /// <summary>Deletes as much as it can.</summary>
    public static void Delete(string folder)
    {
        try
        {
            if (Directory.Exists(folder))
                Directory.Delete(folder, recursive: true);
        }
        catch (Exception fault) when (IsFileError(fault) || IsTooDeep(fault))
        {
            // .NET fails on read-only directories, very long paths, and names that are not UTF-8.
            Process.Run("/bin/sh", ["-c", """chmod -R u+rwX -- "$0"; rm -rf -- "$0" """, folder], silent: true);
        }
        // The files of a container belong to subordinate ids.
        if (Directory.Exists(folder) && SubordinateIds.OfThisProcess is { Namespace: { } users, Enter: var enter })
            SystemTool.TryRun([.. enter, "/bin/rm", "-rf", "--", folder], "", users);
    }

    /// <summary>.NET can neither measure nor enter an entry whose name is not UTF-8.</summary>
    static long SizeByTool(string folder)
    {
        try
        {
            using var output = Descriptors.MemoryFile([]);
            SystemTool.TryRun([.. AppProcess.Shell("""du -sxB1 -- "$0" >&3 2>/dev/null"""), folder], "", output);
            var line = new byte[32];
            RandomAccess.Read(output, line, 0);
            return Utf8Parser.TryParse(line, out long bytes, out _) ? bytes : 0;
        }
        catch (IOException)
        {
            // The machine has no process to spare, and the next measurement tries again.
            return 0;
        }
    }

    /// <summary>.NET lists a path beyond PATH_MAX as an empty string, which it then rejects.</summary>
    static bool IsTooDeep(Exception fault) => fault is PathTooLongException or ArgumentException;
}
