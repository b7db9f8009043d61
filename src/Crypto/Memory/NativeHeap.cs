using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Memory;

/// <summary>The C heap, used by the JIT compiler, SQLite and other native code.</summary>
public static partial class NativeHeap
{
    /// <summary>Returns free pages that glibc would otherwise keep to the operating system.</summary>
    public static void Trim()
    {
        try
        {
            if (OperatingSystem.IsLinux())
                _ = Trim(0);
        }
        catch (EntryPointNotFoundException)
        {
            // Another C library.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint keep);
}
