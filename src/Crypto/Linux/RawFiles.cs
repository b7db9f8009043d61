using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static QuilActors.Crypto.Linux.SystemCall;

namespace QuilActors.Crypto.Linux;

/// <summary>File calls without the locks and checks that .NET adds, on 64-bit Linux.</summary>
static unsafe partial class RawFiles
{
    const int ReadWrite = 2, CreateIfMissing = 0x40, Truncate = 0x200, CloseOnExec = 0x80000, OwnerOnly = 0b110_000_000;

    public static SafeFileHandle Open(string path) => Own(open(path, ReadWrite | CloseOnExec, 0), path);

    public static SafeFileHandle OpenRead(string path) => Own(open(path, CloseOnExec, 0), path);

    public static SafeFileHandle Create(string path)
        => Own(open(path, ReadWrite | CreateIfMissing | Truncate | CloseOnExec, OwnerOnly), path);

    /// <summary>Pins a place in the file tree. It fails if any part of the path is a symbolic link.</summary>
    public static SafeFileHandle Pin(string path)
    {
        const long openAt2 = 437, workingDirectory = -100, pathOnly = 0x200000, mode = 0, noLinks = 4;
        ReadOnlySpan<long> how = [pathOnly | CloseOnExec, mode, noLinks];
        return Own(syscall(openAt2, workingDirectory, path, how, how.Length * sizeof(long)), path);
    }

    /// <returns>The first offset from this one that is not in a hole; null if there is none.</returns>
    public static long? NextData(SafeFileHandle file, long offset)
    {
        const int seekData = 3, noData = 6;
        return lseek(file, offset, seekData) is >= 0 and var found ? found
            : Marshal.GetLastPInvokeError() is not noData and var error ? throw Failure(error, "seek in a file") : null;
    }

    /// <summary>Reads as much as the page cache has, without waiting for the disk.</summary>
    public static int ReadCached(SafeFileHandle file, Span<byte> bytes, long offset)
    {
        const int noWait = 8;
        fixed (byte* start = bytes)
            return (int)Math.Max(0, preadv2(file, [(nint)start, bytes.Length], 1, offset, noWait));
    }

    /// <summary>Makes all changes to the file system that holds this file durable.</summary>
    public static void SyncFileSystem(SafeFileHandle file) => Check(syncfs(file), "sync a file system");

    static SafeFileHandle Own(long result, string path)
        => result >= 0 ? new((nint)result, true) : throw Failure(Marshal.GetLastPInvokeError(), $"open {path}");

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags, int mode);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial long syscall(long number, long directory, string path, ReadOnlySpan<long> how, long size);

    [LibraryImport(Library, SetLastError = true)]
    private static partial long lseek(SafeFileHandle file, long offset, int origin);

    [LibraryImport(Library)]
    private static partial nint preadv2(SafeFileHandle file, ReadOnlySpan<nint> parts, int count, long at, int flags);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int syncfs(SafeFileHandle file);
}
