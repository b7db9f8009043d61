using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>The router's state for a connected peer, discarded with its last connection.</summary>
sealed class Peer(PeerId id, bool outbound, bool direct, Reach reach)
{
    static readonly TimeSpan RestartTimeMin = TimeSpan.FromSeconds(1);

    readonly Outbox?[] _outboxes = new Outbox?[2];

    public PeerId Id { get; } = id;

    /// <summary>We dialled it.</summary>
    public bool Outbound { get; } = outbound;

    /// <summary>Always forwarded to, never in a mesh, exempt from the graylist.</summary>
    public bool Direct { get; } = direct;

    /// <summary>The scope of its address.</summary>
    public Reach Reach { get; } = reach;

    /// <summary>Topics and one-bit masks it subscribes.</summary>
    public HashSet<Key> Subscribed { get; } = [];

    /// <summary>When it was first reminded of its backoff for each key. Before that, its GRAFT may have crossed the
    /// PRUNE, or followed a restart.</summary>
    public Dictionary<Key, Instant> GraftedEarly { get; } = [];

    public int SubscribedBytes { get; set; }

    public UnwantedIds Unwanted { get; } = new();

    /// <summary>GRAFTs and PRUNEs that met a full queue, retried unless stale. Only a key's newest is kept.</summary>
    public List<DeferredControl> Deferred { get; } = [];

    public ReadOnlyMemory<byte> SignedRecord { get; set; }

    // Counted within a heartbeat.
    public int IHaveRpcs { get; set; }

    public int IdsAsked { get; set; }

    public int IDontWantMessages { get; set; }

    /// <summary>Own messages that wait for room in its queues.</summary>
    public int PublishesWaiting { get; set; }

    /// <summary>SlowPeer has been raised; it is raised once each time the lane fills.</summary>
    public bool IsSlow { get; set; }

    /// <summary>A peer can restart before its old connection has timed out, and then announces its keys again.
    /// </summary>
    public void OnAnnounced(Key key, Instant now)
    {
        if (GraftedEarly.TryGetValue(key, out var reminded) && now - reminded >= RestartTimeMin)
            GraftedEarly.Remove(key);
    }

    public Outbox? OutboxOf(KeyFamily family) => _outboxes[(int)family];

    public void SetOutbox(KeyFamily family, Outbox? outbox) => _outboxes[(int)family] = outbox;

    /// <summary>One of each key family; null where there is no channel.</summary>
    public ReadOnlySpan<Outbox?> Outboxes => _outboxes;

    public long QueuedBytes => _outboxes.Sum(outbox => (long)(outbox?.QueuedBytes ?? 0));

    public void StartHeartbeat() => IHaveRpcs = IdsAsked = IDontWantMessages = 0;

    public void Defer(DeferredControl control)
    {
        Deferred.RemoveAll(d => d.Key.Equals(control.Key));
        Deferred.Add(control);
    }

    public override string ToString() => Id.ToShortString();
}

/// <param name="Key">A topic or one-bit mask.</param>
/// <param name="Backoff">Of a PRUNE; null for a GRAFT.</param>
sealed record DeferredControl(Key Key, TimeSpan? Backoff);
