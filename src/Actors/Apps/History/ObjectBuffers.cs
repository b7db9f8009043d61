using System.Collections.Concurrent;

namespace QuilActors.Actors.Apps;

/// <summary>Reuses the arrays for downloads, since each new large one soon causes a full garbage collection. The next
/// such collection frees the unused ones. Thread-safe.</summary>
static class ObjectBuffers
{
    const int LargeBytes = 512 << 10;

    static readonly ConcurrentStack<WeakReference<byte[]>> Unused = [];

    /// <returns>An array of at least this size.</returns>
    public static byte[] Take(int size)
    {
        while (size >= LargeBytes && Unused.TryPop(out var unused))
        {
            if (unused.TryGetTarget(out var buffer) && buffer.Length >= size)
                return buffer;
        }
        return GC.AllocateUninitializedArray<byte>(size + (size / 8));
    }

    public static void Return(byte[]? buffer)
    {
        if (buffer?.Length >= 2 * LargeBytes)
            Unused.Push(new(buffer));
    }
}
