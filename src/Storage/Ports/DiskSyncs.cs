using Microsoft.Win32.SafeHandles;

namespace QuilActors.Storage.Ports;

/// <summary>Syncs the files of the stores, and counts the syncs of this process.</summary>
static class DiskSyncs
{
    static long _total;

    public static long Total => Interlocked.Read(ref _total);

    public static void Sync(SafeFileHandle file)
    {
        RandomAccess.FlushToDisk(file);
        Count();
    }

    /// <summary>Counts a sync that a library makes, such as SQLite for a commit.</summary>
    public static void Count() => Interlocked.Increment(ref _total);
}
