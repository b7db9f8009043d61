using System.Runtime.InteropServices;
using static QuilActors.Crypto.Linux.SystemCall;

namespace QuilActors.Crypto.Linux;

/// <summary>The owners, links and allocated sizes of files.</summary>
static partial class Inodes
{
    /// <summary>Sets the user and the group. It does not follow a link at the end of the path.</summary>
    public static void SetOwner(string path, int id) => SetOwner(path, id, id);

    public static void SetOwner(string path, int user, int group)
        => Check(lchown(path, user, group), $"change the owner of {path}");

    public static void SetMode(SafeHandle file, int mode) => Check(fchmod(file, mode), "change the mode of a file");

    public static void SetOwner(SafeHandle file, int id) => Check(fchown(file, id, id), "change the owner of a file");

    /// <summary>Follows no link at the end of the path, and does nothing on a file system without attributes.</summary>
    public static void SetAttribute(string path, string name, byte[] value)
    {
        const int unsupported = 95;
        if (lsetxattr(path, name, value, value.Length, 0) < 0 && Marshal.GetLastPInvokeError() != unsupported)
            throw Failure(Marshal.GetLastPInvokeError(), $"set {name} of {path}");
    }

    public static void CreateHardLink(string path, string target) => Check(link(target, path), $"create {path}");

    public static void CreatePipe(string path) => Check(mkfifo(path, 0b110_000_000), $"create {path}");

    public static void CreateSymbolicLink(string path, byte[] target)
        => Check(symlink([.. target, 0], path), $"create {path}");

    /// <summary>The new path need not be UTF-8.</summary>
    public static void Rename(string path, byte[] newPath) => Check(rename(path, [.. newPath, 0]), $"rename {path}");

    /// <summary>The path without links; null if it does not exist.</summary>
    public static string? RealPath(string path) => realpath(path, 0);

    /// <summary>The inode and the allocated size of the file at the end of all links; zeros if there is none.</summary>
    public static (long Inode, long Bytes) Allocation(string path)
    {
        const int workingDirectory = -100, inodeAndBlocks = 0x500, inodeWord = 4, blocksWord = 6, blockBytes = 512;
        Span<long> status = stackalloc long[32];
        return statx(workingDirectory, path, 0, inodeAndBlocks, status) < 0
            ? default : (status[inodeWord], status[blocksWord] * blockBytes);
    }

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int lchown(string path, int user, int group);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int lsetxattr(string path, string name, ReadOnlySpan<byte> value, nint size, int flags);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int fchown(SafeHandle file, int user, int group);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int fchmod(SafeHandle file, int mode);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int link(string target, string path);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mkfifo(string path, int mode);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int symlink(ReadOnlySpan<byte> target, string path);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int rename(string path, ReadOnlySpan<byte> newPath);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial string? realpath(string path, nint buffer);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, int mask, Span<long> status);
}
