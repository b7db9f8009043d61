using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace QuilActors.Crypto.Files;

enum LockKind : short
{
    Shared,
    Exclusive,
    None,
}

/// <param name="Modified">Nanoseconds since 1970.</param>
readonly record struct FileStamp(ulong Inode, long Bytes, long Modified, bool IsRegular);

/// <summary>A regular file in a folder that another process controls, on Linux. No link is followed. Its byte-range
/// locks belong to the open file description, so unlike POSIX locks they survive the close of another descriptor.
/// </summary>
sealed partial class SharedFile : IDisposable
{
    const int ReadWrite = 2, NonBlocking = 0x800, CloseOnExec = 0x80000;
    const int CurrentDirectory = -100, OfLinkItself = 0x100, OfDescriptor = 0x1000, BasicStatus = 0x7ff;
    const int SetFlags = 4, GetLock = 36, SetLock = 37, TypeMask = 0xf000, RegularType = 0x8000;
    const int NoSuchFile = 2, TryAgain = 11, AccessDenied = 13;

    readonly string _path;
    readonly ulong _inode;

    /// <exception cref="IOException">It is missing, or is not a regular file.</exception>
    public SharedFile(string path)
    {
        var descriptor = Open(_path = path, ReadWrite | NonBlocking | CloseOnExec | NoFollow);
        Handle = descriptor >= 0 ? new(descriptor, ownsHandle: true) : throw LastError(path);
        if (Statx(descriptor, "", OfDescriptor, BasicStatus, out var status) != 0 || !status.Stamp.IsRegular)
        {
            Handle.Dispose();
            throw new IOException($"{Path.GetFileName(path)} is not a regular file");
        }
        _inode = status.Inode;
        // The flag only kept a pipe from blocking the open. While it is set, .NET ignores the offsets of reads.
        if (Control(descriptor, SetFlags, 0) != 0)
        {
            var error = LastError(path);
            Handle.Dispose();
            throw error;
        }
    }

    public SafeFileHandle Handle { get; }

    static int NoFollow
        => RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Ppc64le ? 0x8000 : 0x20000;

    /// <returns>Null if there is no such name.</returns>
    public static FileStamp? StampOf(string path)
        => Statx(CurrentDirectory, path, OfLinkItself, BasicStatus, out var status) == 0 ? status.Stamp
            : Marshal.GetLastPInvokeError() == NoSuchFile ? null : throw LastError(path);

    /// <returns>Null if its name no longer leads to this file.</returns>
    public FileStamp? Stamp() => StampOf(_path) is { } stamp && stamp.Inode == _inode ? stamp : null;

    /// <summary>Replaces this file's lock on a range atomically. After a conflict, the earlier lock remains.</summary>
    public bool TryLock(LockKind kind, long start, long length = 1)
    {
        var range = new RangeLock { Kind = kind, Start = start, Length = length };
        return Control(Handle, SetLock, ref range) == 0
            || (Marshal.GetLastPInvokeError() is TryAgain or AccessDenied ? false : throw LastError(_path));
    }

    /// <summary>Tests a byte without locking it.</summary>
    public bool IsLockedByAnother(long offset)
    {
        var range = new RangeLock { Kind = LockKind.Exclusive, Start = offset, Length = 1 };
        return Control(Handle, GetLock, ref range) == 0 ? range.Kind != LockKind.None : throw LastError(_path);
    }

    /// <summary>Unlocks first, because a child process shares the locks between its fork and its exec.</summary>
    public void Dispose()
    {
        var wholeFile = new RangeLock { Kind = LockKind.None };
        if (!Handle.IsClosed)
            _ = Control(Handle, SetLock, ref wholeFile);
        Handle.Dispose();
    }

    static IOException LastError(string path)
    {
        var error = Marshal.GetLastPInvokeError();
        var message = $"{Path.GetFileName(path)}: {Marshal.GetPInvokeErrorMessage(error)}";
        return error == NoSuchFile ? new FileNotFoundException(message) : new IOException(message, error);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint mask, out Status status);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, ref RangeLock range);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int descriptor, int command, nint argument);

    /// <summary>struct flock on 64-bit systems.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    struct RangeLock
    {
        [FieldOffset(0)] public LockKind Kind;
        [FieldOffset(8)] public long Start;
        [FieldOffset(16)] public long Length;
    }

    /// <summary>struct statx.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    struct Status
    {
        [FieldOffset(28)] public ushort Mode;
        [FieldOffset(32)] public ulong Inode;
        [FieldOffset(40)] public long Bytes;
        [FieldOffset(112)] public long ModifiedSeconds;
        [FieldOffset(120)] public uint ModifiedNanoseconds;

        public readonly FileStamp Stamp => new(Inode, Bytes,
            unchecked((ModifiedSeconds * 1_000_000_000) + ModifiedNanoseconds), (Mode & TypeMask) == RegularType);
    }
}
