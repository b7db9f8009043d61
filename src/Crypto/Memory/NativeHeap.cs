using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Memory;

/// <summary>The C heap, used by the JIT compiler, SQLite and other native code.</summary>
static partial class NativeHeap
{
    /// <summary>M_ARENA_MAX.</summary>
    const int ArenaMax = -8;

    /// <summary>Returns free pages that glibc would otherwise keep to the operating system.</summary>
    public static void Trim() => WithGlibc(static () => Trim(0));

    /// <summary>Gives later threads one arena for each core instead of eight, since every arena keeps free memory of
    /// its own. glibc heeds this only before its ninth arena. The environment's limit takes precedence.</summary>
    internal static void LimitArenas()
    {
        if (Environment.GetEnvironmentVariable("MALLOC_ARENA_MAX") is null)
            WithGlibc(static () => SetOption(ArenaMax, Environment.ProcessorCount));
    }

    static void WithGlibc(Func<int> call)
    {
        try
        {
            if (OperatingSystem.IsLinux())
                _ = call();
        }
        catch (EntryPointNotFoundException)
        {
            // Another C library.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint keep);

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);
}
