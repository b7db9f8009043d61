using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace QuilActors.Crypto.Files;

/// <summary>Holes in files, on 64-bit Linux.</summary>
static partial class SparseFiles
{
    const int KeepSize = 1, PunchHole = 2;

    /// <summary>Frees the disk space of a range. False if the system or the file system cannot.</summary>
    public static bool TryPunchHole(SafeFileHandle file, long offset, long length)
        => OperatingSystem.IsLinux() && Environment.Is64BitProcess
            && Allocate(file, KeepSize | PunchHole, offset, length) == 0;

    [LibraryImport("libc", EntryPoint = "fallocate")]
    private static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);
}
