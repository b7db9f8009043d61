using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Buckets;

/// <summary>The transactional outbox for bucket events. A node sends its own events immediately, and those of other
/// nodes after a staggered delay, in case they are offline. Facts may come in any order and more than once.</summary>
/// <param name="self">This node.</param>
/// <param name="members">All nodes that hold the shards.</param>
sealed class EventOutbox(Bytes32 self, IReadOnlyList<Bytes32> members)
{
    /// <summary>The stagger between successive nodes.</summary>
    public static readonly TimeSpan Turn = TimeSpan.FromSeconds(30);

    /// <summary>How long an event is retried while the queues are full.</summary>
    public static readonly TimeSpan RoomWaitMax = TimeSpan.FromDays(1);

    internal static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    readonly Dictionary<AtomKey, (Instant Due, AtomContent Content)> _events = [];
    readonly SortedSet<(Instant Due, AtomKey Key)> _order = [], _postponed = [];
    Instant _retryAt;

    /// <summary>For a network whose members change.</summary>
    internal Func<IReadOnlyList<Bytes32>> CurrentMembers { get; init; } = () => members;

    TimeSpan Wait => Turn * (1 + CurrentMembers().Count(member => member < self));

    public int Count => _events.Count;

    /// <summary>When the next one is to be sent; null when there is none.</summary>
    public Instant? Due => _postponed.Count > 0 && (_order.Count == 0 || _retryAt <= _order.Min.Due) ? _retryAt
        : _order.Count == 0 ? null : _order.Min.Due;

    /// <summary>Whether an event was delivered or has failed permanently.</summary>
    public static bool IsOver(BucketEvent sent, Answer answer, Instant now) => answer.Code switch
    {
        Refusal.Unavailable or Refusal.Failed => false,
        Refusal.OverLimit => now.UnixMilliseconds - sent.CreatedMs > RoomWaitMax.TotalMilliseconds,
        _ => true,
    };

    internal static bool IsQueueFull(Answer answer) => answer.Code == Refusal.OverLimit;

    public void Apply(AtomFact fact, Instant now)
    {
        var (key, due) = (fact.Content.Key, fact.Author == self ? now : now + Wait);
        if (!fact.Alive)
            Remove(key);
        else if (BucketEvent.TryRead(fact.Content.Body.Span, out _) && _events.TryAdd(key, (due, fact.Content)))
            _order.Add((due, key));
    }

    public void Remove(AtomKey key)
    {
        if (_events.Remove(key, out var known) && !_order.Remove((known.Due, key)))
            _postponed.Remove((known.Due, key));
    }

    /// <summary>The events that are due. They are returned again until removed.</summary>
    public IReadOnlyList<(AtomKey Key, BucketEvent Event)> Take(Instant now, int max)
        => [.. _postponed.TakeWhile(_ => _retryAt <= now).Concat(_order.TakeWhile(one => one.Due <= now))
            .Take(max).Select(one => (one.Key, Read(one.Key)))];

    /// <summary>Sets aside an event whose queue is full, so that it does not delay those for other queues. Such events
    /// are retried in rotation, and a retry that fails pauses them all.</summary>
    internal void Postpone(AtomKey key, Instant now)
    {
        if (!_events.TryGetValue(key, out var known))
            return;
        if (_postponed.Count == 0 || _postponed.Contains((known.Due, key)))
            _retryAt = now + RetryPause;
        Remove(key);
        _events[key] = (now, known.Content);
        _postponed.Add((now, key));
    }

    BucketEvent Read(AtomKey key)
    {
        Invariant.Require(BucketEvent.TryRead(_events[key].Content.Body.Span, out var body), "it was read before");
        return body;
    }
}
