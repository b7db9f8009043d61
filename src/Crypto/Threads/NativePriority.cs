using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Threads;

/// <summary>Sets scheduling priorities, since <see cref="Thread.Priority"/> has no effect on Linux.</summary>
static partial class NativePriority
{
    const int Niceness = 10;

    /// <summary>Lowers the calling thread's priority for good. On Linux, threads that it starts inherit this.</summary>
    public static void LowerCurrentThread()
    {
        if (OperatingSystem.IsLinux())
            _ = SetPriority(0, 0, Niceness);
        else
            Thread.CurrentThread.Priority = ThreadPriority.Lowest;
    }

    [LibraryImport("libc", EntryPoint = "setpriority")]
    private static partial int SetPriority(int which, uint who, int niceness);
}
