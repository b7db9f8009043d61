using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Files;

/// <summary>Tells a file from its copy, even if the copy has the same contents and modification time.</summary>
static partial class FileIdentity
{
    const int CurrentDirectory = -100;
    const uint Inode = 0x100, BirthTime = 0x800;

    /// <summary>Derived from the birth time and, on Linux, the inode number.</summary>
    /// <returns>0 if neither is known.</returns>
    public static ulong Of(string path)
    {
        if (!OperatingSystem.IsLinux())
            return (ulong)File.GetCreationTimeUtc(path).Ticks;
        try
        {
            return Statx(CurrentDirectory, path, 0, Inode | BirthTime, out var status) != 0 ? 0
                : (status.Mask & BirthTime) == 0 ? status.Inode
                : (status.BirthSeconds * 1_000_000_000) + status.BirthNanoseconds + status.Inode;
        }
        catch (EntryPointNotFoundException)
        {
            return 0;
        }
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint mask, out Status status);

    /// <summary>struct statx, which has the same layout on all architectures.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    struct Status
    {
        [FieldOffset(0)] public uint Mask;
        [FieldOffset(32)] public ulong Inode;
        [FieldOffset(80)] public ulong BirthSeconds;
        [FieldOffset(88)] public uint BirthNanoseconds;
    }
}
