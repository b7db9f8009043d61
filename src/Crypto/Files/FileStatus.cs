using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Files;

enum FileKind : byte { File, Folder, Link, Other }

/// <summary>What one system call tells about a name in a folder. A link at its end is not followed.</summary>
/// <param name="Permissions">On Windows, none.</param>
/// <param name="Modified">Nanoseconds since 1970.</param>
/// <param name="Changed">The same for the inode's last change, which no program can set back. Like the device and the
/// inode, it is 0 except on Linux.</param>
readonly partial record struct FileStatus(
    FileKind Kind, UnixFileMode Permissions, long Bytes, long Modified, long Changed, ulong Device, ulong Inode)
{
    const int CurrentDirectory = -100, OfLinkItself = 0x100, BasicStatus = 0x7ff, PermissionBits = 0b111_111_111;
    const long NanosecondsPerSecond = 1_000_000_000;

    /// <summary>The magic numbers of ext4, XFS, Btrfs, ZFS, F2FS, bcachefs, tmpfs and overlayfs.</summary>
    static readonly uint[] LocalFileSystems =
        [0xEF53, 0x58465342, 0x9123683E, 0x2FC12FC1, 0xF2F52010, 0xCA451A4E, 0x01021994, 0x794C7630];

    /// <returns>Null if there is no such name, or if its folder may not be searched.</returns>
    public static FileStatus? Of(string path)
    {
        try
        {
            if (OperatingSystem.IsLinux() && Statx(CurrentDirectory, path, OfLinkItself, BasicStatus, out var one) == 0)
                return one.ToStatus();
        }
        catch (EntryPointNotFoundException)
        {
            // The C library is older than this call.
        }
        return Path.Exists(path) ? Of(Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path)) : null;
    }

    /// <summary>Whether the path's file system shows each write in <see cref="Changed"/> at once. FAT does not store
    /// that time, and network file systems cache or invent it.</summary>
    public static bool ShowsChanges(string path)
    {
        Span<uint> status = stackalloc uint[64];
        return OperatingSystem.IsLinux() && Statfs(path, status) == 0 && LocalFileSystems.Contains(status[0]);
    }

    public static long NanosecondsOf(DateTimeOffset time)
        => unchecked((time - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);

    static FileStatus Of(FileSystemInfo info) => new(
        info.LinkTarget is not null ? FileKind.Link : info is DirectoryInfo ? FileKind.Folder : FileKind.File,
        OperatingSystem.IsWindows() ? 0 : info.UnixFileMode & (UnixFileMode)PermissionBits,
        info is FileInfo { LinkTarget: null } file ? file.Length : 0, NanosecondsOf(info.LastWriteTimeUtc), 0, 0, 0);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint mask, out Native status);

    [LibraryImport("libc", EntryPoint = "statfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statfs(string path, Span<uint> status);

    /// <summary>struct statx.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    struct Native
    {
        [FieldOffset(28)] public ushort Mode;
        [FieldOffset(32)] public ulong Inode;
        [FieldOffset(40)] public long Bytes;
        [FieldOffset(96)] public long ChangedSeconds;
        [FieldOffset(104)] public uint ChangedNanoseconds;
        [FieldOffset(112)] public long ModifiedSeconds;
        [FieldOffset(120)] public uint ModifiedNanoseconds;
        [FieldOffset(136)] public ulong Device;

        public readonly FileStatus ToStatus() => new(
            (Mode >> 12) switch { 8 => FileKind.File, 4 => FileKind.Folder, 10 => FileKind.Link, _ => FileKind.Other },
            (UnixFileMode)(Mode & PermissionBits), Bytes,
            unchecked((ModifiedSeconds * NanosecondsPerSecond) + ModifiedNanoseconds),
            unchecked((ChangedSeconds * NanosecondsPerSecond) + ChangedNanoseconds), Device, Inode);
    }
}
