using System.Runtime.ExceptionServices;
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

    /// <summary>Runs the work on a new thread of low priority, and waits for it. The work should send no messages,
    /// since a pool thread that this starts would inherit the priority.</summary>
    public static void RunLowered(Action work)
    {
        ExceptionDispatchInfo? fault = null;
        var thread = new Thread(() =>
        {
            try
            {
                LowerCurrentThread();
                work();
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                fault = ExceptionDispatchInfo.Capture(e);
            }
        })
        { IsBackground = true };
        thread.Start();
        thread.Join();
        fault?.Throw();
    }

    [LibraryImport("libc", EntryPoint = "setpriority")]
    private static partial int SetPriority(int which, uint who, int niceness);
}
