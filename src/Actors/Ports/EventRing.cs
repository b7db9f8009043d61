using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Ports;

/// <summary>One event as it goes over the wire.</summary>
/// <param name="Id">A consecutive sequence number.</param>
/// <param name="Type">One of <see cref="AdminEvents"/>.</param>
/// <param name="Data">UTF-8 JSON without line breaks.</param>
readonly record struct AdminEvent(ulong Id, string Type, ReadOnlyMemory<byte> Data);

/// <summary>A thread-safe ring buffer of recent events; each reader keeps its own cursor. A state event (overview,
/// actor) replaces the previous one of its type.</summary>
sealed class EventRing
{
    /// <summary>Events that are kept.</summary>
    public const int EventsMax = 4096;

    /// <summary>The buffer's capacity in bytes, which bounds how far a reader may fall behind.</summary>
    public const int BytesMax = 1 << 20;

    readonly Lock _lock = new();
    readonly Queue<AdminEvent> _events = new();
    readonly Dictionary<string, AdminEvent> _states = new(StringComparer.Ordinal);
    TaskCompletionSource _changed = NewSignal();
    ulong _last;
    ulong _dropped;
    long _bytes;
    int _readers;

    /// <summary>The number of active readers. The actor tree is collected only while there are any.</summary>
    public int Readers => Volatile.Read(ref _readers);

    /// <summary>Id of the newest event; 0 before the first.</summary>
    public ulong Last
    {
        get
        {
            lock (_lock)
                return _last;
        }
    }

    /// <summary>Id of the oldest buffered non-state event; <see cref="Last"/> + 1 if there is none.</summary>
    public ulong Oldest
    {
        get
        {
            lock (_lock)
                return _events.TryPeek(out var oldest) ? oldest.Id : _last + 1;
        }
    }

    public void Add(string type, byte[] data)
    {
        TaskCompletionSource changed;
        lock (_lock)
        {
            var added = new AdminEvent(++_last, type, data);
            if (IsState(type))
            {
                // Stored separately, so that frequent state events never evict other events.
                _states[type] = added;
            }
            else
            {
                _events.Enqueue(added);
                _bytes += data.Length;
            }
            while (_events.Count > EventsMax || _bytes > BytesMax)
            {
                var dropped = _events.Dequeue();
                _bytes -= dropped.Data.Length;
                _dropped = dropped.Id;
            }
            (changed, _changed) = (_changed, NewSignal());
        }
        changed.SetResult();
    }

    /// <summary>Returns the events after <paramref name="after"/> in order, and a task that completes on the next
    /// event. Lost means that unread events were evicted, so the reader must resynchronise.</summary>
    public (IReadOnlyList<AdminEvent> Events, bool Lost, Task Changed) Read(ulong after)
    {
        lock (_lock)
        {
            var lost = after > _last || _dropped > after;
            var from = lost ? _last : after;
            var events = _events.Where(item => item.Id > from)
                .Concat(_states.Values.Where(item => item.Id > from)).OrderBy(item => item.Id).ToArray();
            return (events, lost, _changed.Task);
        }
    }

    /// <summary>Counts a reader until the result is disposed.</summary>
    public IDisposable Join()
    {
        Interlocked.Increment(ref _readers);
        return new Reader(this);
    }

    static bool IsState(string type) => type is AdminEvents.Overview or AdminEvents.Actor;

    static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    sealed class Reader(EventRing ring) : IDisposable
    {
        int _disposed;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _disposed, 1) == 0)
                Interlocked.Decrement(ref ring._readers);
        }
    }
}
