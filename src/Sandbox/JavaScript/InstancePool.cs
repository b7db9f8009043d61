namespace QuilActors.Sandbox;

/// <summary>Instances with equal keys are interchangeable.</summary>
readonly record struct InstanceKey(object Program, bool IsFresh, long MemoryLimit);

/// <summary>The idle instances of all programs. It disposes the least recently used ones first. Thread-safe.</summary>
sealed class InstancePool(TimeProvider time)
{
    public const int CountMax = 256;
    public const long BytesMax = 512L << 20;

    readonly Lock _gate = new();

    // Oldest first. Busy programs are near the end, so a search is short.
    readonly List<Entry> _idle = [];
    long _bytes;

    public static TimeSpan IdleTimeMax => TimeSpan.FromMinutes(1);

    public IDisposable? Take(InstanceKey key)
    {
        lock (_gate)
        {
            for (var index = _idle.Count - 1; index >= 0; index--)
            {
                if (_idle[index].Key == key)
                    return RemoveAt(index);
            }
            return null;
        }
    }

    public void Add(InstanceKey key, IDisposable instance, long bytes)
    {
        // One instance must not displace all others.
        if (bytes > BytesMax / 2)
        {
            instance.Dispose();
            return;
        }
        lock (_gate)
        {
            _idle.Add(new(key, instance, bytes, time.GetTimestamp()));
            _bytes += bytes;
            if (!IsOverLimit)
                return;
        }
        Trim();
    }

    /// <summary>Returns whether it disposed any instance.</summary>
    public bool Trim()
    {
        var hasDisposed = false;
        for (; TakeExcess() is { } instance; hasDisposed = true)
            instance.Dispose();
        return hasDisposed;
    }

    bool IsOverLimit => _idle.Count > CountMax || _bytes > BytesMax;

    IDisposable? TakeExcess()
    {
        lock (_gate)
        {
            var hasExpired = _idle is [var oldest, ..] && time.GetElapsedTime(oldest.Since) >= IdleTimeMax;
            return hasExpired || IsOverLimit ? RemoveAt(0) : null;
        }
    }

    IDisposable RemoveAt(int index)
    {
        var entry = _idle[index];
        _idle.RemoveAt(index);
        _bytes -= entry.Bytes;
        return entry.Instance;
    }

    readonly record struct Entry(InstanceKey Key, IDisposable Instance, long Bytes, long Since);
}
