using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static QuilActors.Crypto.Linux.SystemCall;

namespace QuilActors.Crypto.Linux;

/// <summary>A file or folder that is held by a descriptor, so that no other process can put a link in its place.
/// </summary>
sealed partial class PinnedPath(SafeFileHandle handle) : IDisposable
{
    const int NotFound = 2, TryAgain = 11, CloseOnExec = 0x80000, EmptyPath = 0x1000;
    const int KindBits = 0xF000, DirectoryKind = 0x4000, FileKind = 0x8000;

    /// <summary>Leads to it, also in a child process of the same user.</summary>
    public string Path => $"/proc/{Environment.ProcessId}/fd/{Descriptor}";

    /// <summary>Its path without links.</summary>
    public string Location => new FileInfo(Path).LinkTarget!;

    public bool IsDirectory => (Status().Mode & KindBits) == DirectoryKind;

    public bool IsFile => (Status().Mode & KindBits) == FileKind;

    public FileRights Rights
    {
        get
        {
            var status = Status();
            return status with { Mode = status.Mode & ~KindBits };
        }
        set
        {
            Check(fchownat(handle, "", value.User, value.Group, EmptyPath), "change the owner of a file");
            Check(chmod(Path, value.Mode), "change the mode of a file");
        }
    }

    long Descriptor => handle.DangerousGetHandle();

    /// <inheritdoc cref="RawFiles.Pin"/>
    public static PinnedPath Of(string path) => new(RawFiles.Pin(path));

    /// <summary>Resolves a path as if this folder were the root.</summary>
    /// <param name="followsLinks">If false, a link is an error.</param>
    /// <returns>Null if it does not exist.</returns>
    public PinnedPath? Find(string path, bool followsLinks)
    {
        const long openAt2 = 437, pathOnly = 0x200000, noMagicLinks = 2, noLinks = 4, inRoot = 0x10, attemptsMax = 100;
        ReadOnlySpan<long> how = [pathOnly | CloseOnExec, 0, inRoot | (followsLinks ? noMagicLinks : noLinks)];
        for (var attempt = 1; ; attempt++)
        {
            if (syscall(openAt2, Descriptor, $"/{path}", how, how.Length * sizeof(long)) is >= 0 and var found)
                return new(new((nint)found, ownsHandle: true));
            // Any rename on the machine interrupts a lookup of "..".
            var error = Marshal.GetLastPInvokeError();
            if (error != TryAgain || attempt == attemptsMax)
                return error == NotFound ? null : throw Failure(error, $"open {path}");
        }
    }

    /// <summary>Makes a bind mount of it.</summary>
    /// <returns>The root of the new mount.</returns>
    public PinnedPath MountAt(PinnedPath target)
    {
        const long openTree = 428, moveMount = 429, cloneAll = 0x8001, byDescriptors = 0x44;
        var copy = Check(syscall(openTree, Descriptor, "", cloneAll | CloseOnExec | EmptyPath, "", 0), "copy a mount");
        var mount = new PinnedPath(new(copy, ownsHandle: true));
        if (syscall(moveMount, copy, "", target.Descriptor, "", byDescriptors) == 0)
            return mount;
        using (mount)
            throw Failure(Marshal.GetLastPInvokeError(), "attach a mount");
    }

    /// <summary>For the root of a mount.</summary>
    public void MakeReadOnly(bool withInnerMounts = false)
    {
        const long mountSetAttributes = 442, readOnly = 1, recursive = 0x8000;
        var flags = withInnerMounts ? EmptyPath | recursive : EmptyPath;
        ReadOnlySpan<long> change = [readOnly, 0, 0, 0];
        Check(syscall(mountSetAttributes, Descriptor, "", flags, change, change.Length * sizeof(long)),
            "make a mount read-only");
    }

    /// <summary>Renames an entry of this folder, and follows no link.</summary>
    public void Move(string name, PinnedPath folder, string newName)
        => Check(renameat(handle, name, (int)folder.Descriptor, newName), $"create {newName}");

    public void Dispose() => handle.Dispose();

    FileRights Status()
    {
        const int kindModeAndOwner = 0x1B, userWord = 5, groupWord = 6, modeWord = 7;
        Span<int> status = stackalloc int[64];
        Check(statx(handle, "", EmptyPath, kindModeAndOwner, status), "read the owner of a file");
        return new(status[userWord], status[groupWord], status[modeWord] & ushort.MaxValue);
    }

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial long syscall(long number, long directory, string path, ReadOnlySpan<long> how, long size);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial long syscall(long number, long directory, string path, long third, string other, long flags);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial long syscall(
        long number, long directory, string path, long flags, ReadOnlySpan<long> change, long size);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(SafeHandle directory, string path, int flags, int mask, Span<int> status);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int fchownat(SafeHandle directory, string path, int user, int group, int flags);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int chmod(string path, int mode);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int renameat(SafeHandle from, string name, int to, string newName);
}

/// <summary>The owner and permissions of a file.</summary>
readonly record struct FileRights(int User, int Group, int Mode);
