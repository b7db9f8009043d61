using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>A seen message id with its delivery record.</summary>
sealed class Seen(MessageId id, PeerId first, IReadOnlyList<string> keys) : Delivery(first, keys)
{
    public MessageId Id { get; } = id;

    public Instant Expires { get; set; }

    /// <summary>While the message is being checked.</summary>
    public PendingMessage? Pending { get; set; }

    /// <summary>The message itself while the <see cref="MessageCache"/> keeps it.</summary>
    public KeptBytes? Kept { get; set; }

    /// <summary>SHA-256 of the bytes that validators rejected.</summary>
    public byte[]? InvalidDigest { get; set; }

    // Links of the cache's LRU list.
    internal Seen? Older { get; set; }

    internal Seen? Newer { get; set; }
}

/// <summary>An LRU cache of recently seen message ids. Each duplicate renews the entry's time to live.</summary>
sealed class SeenCache(TimeSpan ttl, int max)
{
    readonly Dictionary<MessageId, Seen> _entries = [];
    Seen? _oldest, _newest;

    public int Count => _entries.Count;

    /// <summary>The number of entries evicted because the cache was full.</summary>
    public long Evicted { get; private set; }

    public bool Contains(MessageId id) => _entries.ContainsKey(id);

    /// <summary>Null for an unknown id. Does not renew the entry.</summary>
    public Seen? Find(MessageId id) => _entries.GetValueOrDefault(id);

    /// <summary>Renews and returns the entry; null for an unknown id.</summary>
    public Seen? Touch(MessageId id, Instant now)
    {
        if (!_entries.TryGetValue(id, out var seen))
            return null;
        seen.Expires = now + ttl;
        Unlink(seen);
        Append(seen);
        return seen;
    }

    public Seen Add(MessageId id, PeerId first, IReadOnlyList<string> keys, Instant now)
    {
        if (_entries.Count >= max && _oldest is { } oldest)
        {
            Forget(oldest.Id);
            Evicted++;
        }
        var seen = new Seen(id, first, keys) { Expires = now + ttl };
        _entries.Add(id, seen);
        Append(seen);
        return seen;
    }

    public void Forget(MessageId id)
    {
        if (_entries.Remove(id, out var seen))
            Unlink(seen);
    }

    public void Expire(Instant now)
    {
        while (_oldest is { } oldest && oldest.Expires <= now)
            Forget(oldest.Id);
    }

    void Append(Seen seen)
    {
        (seen.Older, seen.Newer) = (_newest, null);
        if (_newest is { } newest)
            newest.Newer = seen;
        else
            _oldest = seen;
        _newest = seen;
    }

    void Unlink(Seen seen)
    {
        if (seen.Older is { } older)
            older.Newer = seen.Newer;
        else
            _oldest = seen.Newer;
        if (seen.Newer is { } newer)
            newer.Older = seen.Older;
        else
            _newest = seen.Older;
        (seen.Older, seen.Newer) = (null, null);
    }
}
