using System.Collections.Concurrent;

namespace QuilActors.Sandbox;

/// <summary>The loaded programs. The node loads an evicted program again at its next call. Thread-safe.</summary>
sealed class ProgramCache(TimeProvider time)
{
    public const int CountMax = 512;
    public const long BytesMax = 1L << 30;

    readonly ConcurrentDictionary<Bytes32, Entry> _entries = new();

    public static TimeSpan IdleTimeMax => TimeSpan.FromMinutes(30);

    public IGuestProgram? Find(Bytes32 id)
    {
        if (!_entries.TryGetValue(id, out var entry))
            return null;
        entry.UsedAt = time.GetTimestamp();
        return entry.Program;
    }

    public void Add(Bytes32 id, IGuestProgram program) => _entries[id] = new(program) { UsedAt = time.GetTimestamp() };

    /// <summary>Evicts idle programs, and the least recently used beyond the limits. Returns whether there were any.
    /// </summary>
    public bool Trim()
    {
        var (count, bytes, hasEvicted) = (0, 0L, false);
        foreach (var (id, entry) in _entries.ToArray().OrderByDescending(pair => pair.Value.UsedAt))
        {
            // The program that crosses the limit stays, so that even the largest one can run.
            if (count >= CountMax || bytes >= BytesMax || time.GetElapsedTime(entry.UsedAt) >= IdleTimeMax)
                hasEvicted |= _entries.TryRemove(id, out _);
            count++;
            bytes += entry.Program.Bytes;
        }
        return hasEvicted;
    }

    sealed record Entry(IGuestProgram Program)
    {
        public long UsedAt { get; set; }
    }
}
