using QuilActors.Crypto.Memory;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Returns memory to the system. One bulk write fills about 50 MiB of buffers, which each helper of each app
/// would otherwise keep.</summary>
sealed class HelperMemory
{
    const long GrowthBytesMin = 16 << 20;

    long _keptBytes = PrivateBytes();

    /// <summary>The pause grows with the number of files, so a large helper must have grown by more.</summary>
    public void TrimIfGrown()
    {
        // This needs no pause, and returns what the JIT compiler has freed.
        NativeHeap.Trim();
        var bytes = PrivateBytes();
        _keptBytes = Math.Min(_keptBytes, bytes);
        if (bytes - _keptBytes < Math.Max(GrowthBytesMin, _keptBytes / 5))
            return;
        SpareBuffers.ReleaseAll();
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        NativeHeap.Trim();
        _keptBytes = PrivateBytes();
    }

    /// <summary>The resident pages, without those of the program's files.</summary>
    static long PrivateBytes()
    {
        var pages = Array.ConvertAll(File.ReadAllText("/proc/self/statm").Split(' '), long.Parse);
        return (pages[1] - pages[2]) * Environment.SystemPageSize;
    }
}
