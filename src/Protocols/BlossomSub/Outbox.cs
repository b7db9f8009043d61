using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>The send queues of one channel to a peer, by priority: control, own messages, forwarded messages. Packs
/// them into RPCs within the peers' entry limits, with at most one window of unconfirmed bytes. A subscription never
/// overtakes control: peers process an RPC's subscriptions first, so a leave and rejoin in one RPC would be read as a
/// join before the PRUNE, and answered by a GRAFT that violates the backoff.</summary>
sealed class Outbox(WireVersion version, RouterSettings settings)
{
    readonly Lane _subscriptions = new(int.MaxValue);
    readonly Lane _control = new(settings.ControlLaneBytesMax);
    readonly Lane _own = new(settings.OwnLaneBytesMax);
    readonly Lane _forward = new(settings.ForwardLaneBytesMax);
    readonly Queue<Place> _subscriptionPlaces = new(), _controlPlaces = new();
    int _inFlight, _group;
    bool _groupHasControl, _wasWritten;
    Instant? _unreadSince;

    public WireVersion Version { get; } = version;

    public int QueuedBytes => _subscriptions.Bytes + _control.Bytes + _own.Bytes + _forward.Bytes;

    public int ControlBytes => _control.Bytes;

    public bool IsEmpty => QueuedBytes == 0;

    /// <summary>Never refused, since the number of joined keys bounds it.</summary>
    public void AddSubscription(byte[] part, bool subscribe)
    {
        if (_groupHasControl && subscribe)
        {
            _group++;
            _groupHasControl = false;
        }
        _subscriptions.Add(part);
        _subscriptionPlaces.Enqueue(new Place(_group, 1));
    }

    /// <param name="part">One entry of the control message.</param>
    /// <param name="ids">How many ids it has.</param>
    public bool TryAddControl(byte[] part, int ids = 0)
    {
        if (!_control.TryAdd(part))
            return false;
        _groupHasControl = true;
        _controlPlaces.Enqueue(new Place(_group, Math.Max(1, ids)));
        return true;
    }

    public bool TryAddOwn(ReadOnlyMemory<byte> message) => _own.TryAdd(message);

    public bool TryAddForward(ReadOnlyMemory<byte> message) => _forward.TryAdd(message);

    public void Written(int bytes)
    {
        _inFlight = Math.Max(0, _inFlight - bytes);
        _wasWritten = true;
    }

    /// <summary>The next RPC, at most <c>RpcBytesMax</c> long, of one lane only; false when nothing waits or the window
    /// is used up.</summary>
    public bool TryTake(out byte[] rpc, out RpcLane lane)
    {
        rpc = [];
        lane = RpcLane.Control;
        if (_inFlight >= settings.WindowBytes || IsEmpty)
            return false;
        var free = settings.RpcBytesMax - RpcWriter.OverheadMax;
        if (_subscriptions.Count + _control.Count > 0)
        {
            var group = Math.Min(FirstGroup(_subscriptionPlaces), FirstGroup(_controlPlaces));
            var subscriptions = Take(_subscriptions, _subscriptionPlaces, group, ref free);
            rpc = RpcWriter.Join(subscriptions, [], Take(_control, _controlPlaces, group, ref free));
        }
        else
        {
            lane = _own.Count > 0 ? RpcLane.Own : RpcLane.Forward;
            rpc = RpcWriter.Join([], TakeMessages(lane == RpcLane.Own ? _own : _forward, free), []);
        }
        Invariant.Require(rpc.Length > 0 && rpc.Length <= settings.RpcBytesMax, "an RPC is within its limit");
        _inFlight += rpc.Length;
        return true;
    }

    /// <summary>The worst of the lanes; and how long the peer has read nothing of what is in flight to it. Called every
    /// heartbeat.</summary>
    /// <remarks>A full lane of own messages does not count as stuck: heavy publishing keeps it full even for a peer
    /// that reads as fast as it can.</remarks>
    public (TimeSpan HalfFull, TimeSpan Stuck) Observe(Instant now)
    {
        _unreadSince = _inFlight == 0 ? null : _wasWritten ? now : _unreadSince ?? now;
        _wasWritten = false;
        var (control, own, forward) = (_control.Observe(now), _own.Observe(now), _forward.Observe(now));
        return (Longest(control.HalfFull, own.HalfFull, forward.HalfFull),
            Longest(control.Full, forward.Full, now - (_unreadSince ?? now)));
    }

    static TimeSpan Longest(params ReadOnlySpan<TimeSpan> times)
    {
        var longest = TimeSpan.Zero;
        foreach (var time in times)
            longest = time > longest ? time : longest;
        return longest;
    }

    /// <summary>One message may be longer than the target; more than one may not.</summary>
    List<ReadOnlyMemory<byte>> TakeMessages(Lane lane, int free)
    {
        List<ReadOnlyMemory<byte>> messages = [];
        var bytes = 0;
        while (messages.Count < RpcReader.EntriesMax
            && lane.TryTake(free, RpcWriter.MessageSize, out var message))
        {
            messages.Add(message);
            bytes += RpcWriter.MessageSize(message.Length);
            free = settings.RpcBytesTarget - bytes;
        }
        return messages;
    }

    static List<ReadOnlyMemory<byte>> Take(Lane lane, Queue<Place> places, int group, ref int free)
    {
        List<ReadOnlyMemory<byte>> parts = [];
        var entries = 0;
        while (places.TryPeek(out var place) && place.Group == group
            && (parts.Count == 0 || entries + place.Entries <= RpcReader.EntriesMax)
            && lane.TryTake(free, static length => length, out var part))
        {
            places.Dequeue();
            parts.Add(part);
            entries += place.Entries;
            free -= part.Length;
        }
        return parts;
    }

    static int FirstGroup(Queue<Place> places) => places.TryPeek(out var place) ? place.Group : int.MaxValue;

    /// <param name="Group">Parts of different groups never share an RPC.</param>
    /// <param name="Entries">How much the part counts towards an RPC's entry limit.</param>
    readonly record struct Place(int Group, int Entries);
}
