using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Stripes that need one kind of work, by ascending priority value. A stripe whose work failed is deferred, so
/// that it neither blocks the others nor is retried in every round.</summary>
sealed class WorkQueue
{
    readonly Dictionary<Bytes32, (long Priority, long Turn)> _items = [];
    readonly SortedSet<(long Priority, Bytes32 Id)> _ready = [];
    readonly SortedSet<(long Turn, Bytes32 Id)> _deferred = [];
    Shortfall? _reason;
    long _turns, _failed;

    public int Count => _items.Count;

    /// <summary>What the most recently deferred stripe waits for; null once no stripe's last attempt has failed.
    /// </summary>
    public Shortfall? WaitsFor => _failed > 0 ? _reason : null;

    /// <summary>The first ready stripes whose priority value is at most <paramref name="limit"/>.</summary>
    public Bytes32[] Peek(int count, long limit = long.MaxValue)
        => [.. _ready.TakeWhile(item => item.Priority <= limit).Take(count).Select(static item => item.Id)];

    /// <summary>Makes a stripe ready, or removes it if the priority is null.</summary>
    public void Set(Bytes32 id, long? priority)
    {
        if (_items.Remove(id, out var old))
        {
            _ready.Remove((old.Priority, id));
            _deferred.Remove((old.Turn, id));
            _failed -= old.Turn > 0 ? 1 : 0;
        }
        if (priority is not { } value)
            return;
        _items[id] = (value, 0);
        _ready.Add((value, id));
    }

    public void Defer(Bytes32 id, Shortfall waitsFor)
    {
        if (!_items.TryGetValue(id, out var item) || !_ready.Remove((item.Priority, id)))
            return;
        _failed += item.Turn > 0 ? 0 : 1;
        (_items[id], _reason) = ((item.Priority, ++_turns), waitsFor);
        _deferred.Add((_turns, id));
    }

    /// <summary>Makes the stripes that have waited longest ready again.</summary>
    public void Retry(int count)
    {
        foreach (var item in _deferred.Take(count).ToArray())
        {
            _deferred.Remove(item);
            _ready.Add((_items[item.Id].Priority, item.Id));
        }
    }
}
