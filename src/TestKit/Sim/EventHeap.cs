namespace QuilActors.TestKit.Sim;

/// <summary>Something that happens at a point of virtual time.</summary>
/// <param name="process">The owner, whose death drops the event; null for the world's own events.</param>
abstract class SimEvent(SimProcess? process = null)
{
    public SimProcess? Process { get; } = process;

    /// <summary>A cancelled event is discarded and not counted.</summary>
    public virtual bool IsCancelled => false;

    public abstract void Happen();
}

/// <summary>A 4-ary heap of events by (ticks, seq): a total order.</summary>
sealed class EventHeap
{
    Entry[] _entries = new Entry[256];

    public int Count { get; private set; }

    public long TopTicks => _entries[0].Ticks;

    /// <summary>The number of the event that scheduled the top one.</summary>
    public long TopCause => _entries[0].Cause;

    public SimEvent Top => _entries[0].Event;

    public void Push(long ticks, long cause, long seq, SimEvent happening)
    {
        if (Count == _entries.Length)
            Array.Resize(ref _entries, Count * 2);
        Rise(Count++, new Entry(ticks, cause, seq, happening));
    }

    public SimEvent Pop()
    {
        var top = _entries[0].Event;
        var last = _entries[--Count];
        _entries[Count] = default;
        if (Count > 0)
            Sink(0, last);
        return top;
    }

    /// <summary>Removes cancelled events.</summary>
    public void Sweep()
    {
        var kept = 0;
        for (var i = 0; i < Count; i++)
        {
            if (!_entries[i].Event.IsCancelled)
                _entries[kept++] = _entries[i];
        }
        Array.Clear(_entries, kept, Count - kept);
        Count = kept;
        for (var i = (Count - 2) >> 2; i >= 0 && Count > 1; i--)
        {
            // Copy the entry, because sifting down overwrites its slot.
            var entry = _entries[i];
            Sink(i, entry);
        }
    }

    void Rise(int index, in Entry entry)
    {
        var entries = _entries;
        while (index > 0)
        {
            var parent = (index - 1) >> 2;
            if (!entry.IsBefore(entries[parent]))
                break;
            entries[index] = entries[parent];
            index = parent;
        }
        entries[index] = entry;
    }

    void Sink(int index, in Entry entry)
    {
        var entries = _entries;
        while (true)
        {
            var first = (index << 2) + 1;
            if (first >= Count)
                break;
            var end = Math.Min(first + 4, Count);
            var least = first;
            for (var i = first + 1; i < end; i++)
            {
                if (entries[i].IsBefore(entries[least]))
                    least = i;
            }
            if (!entries[least].IsBefore(entry))
                break;
            entries[index] = entries[least];
            index = least;
        }
        entries[index] = entry;
    }

    readonly struct Entry(long ticks, long cause, long seq, SimEvent happening)
    {
        public readonly long Ticks = ticks;
        public readonly long Cause = cause;
        public readonly long Seq = seq;
        public readonly SimEvent Event = happening;

        public bool IsBefore(in Entry other) => Ticks < other.Ticks || (Ticks == other.Ticks && Seq < other.Seq);
    }
}
