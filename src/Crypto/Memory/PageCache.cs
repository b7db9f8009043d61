using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace QuilActors.Crypto.Memory;

/// <summary>Hints to the operating system's page cache.</summary>
static partial class PageCache
{
    const int DontNeed = 4;

    /// <summary>Drops a flushed file from the page cache. Otherwise each written file takes fresh pages until memory is
    /// full, which costs more than the write. Does nothing except on 64-bit Linux.</summary>
    public static void Forget(SafeFileHandle file) => Forget(file, 0, 0);

    /// <summary>The same for a range. A length of 0 means the rest of the file.</summary>
    internal static void Forget(SafeFileHandle file, long offset, long length)
    {
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
            _ = Advise(file, offset, length, DontNeed);
    }

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle file, long offset, long length, int advice);
}
