using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Topics;

/// <summary>The router's backpressure. While many messages await checks, a peer's frames are held along with their
/// flow-control credit, which slows a fast sender without loss. A peer with few of those messages may pass the others,
/// so that one peer's burst does not delay the chain's frames and votes. Frames are held only briefly, so that a slow
/// validator has its messages throttled instead of stalling the router. The streams' windows bound what is held.
/// </summary>
/// <param name="pending">The number of messages that await checks.</param>
/// <param name="pendingFrom">How many of them a peer has sent first.</param>
sealed class HeldFrames(TopicsSettings settings, Func<int> pending, Func<PeerId, int> pendingFrom)
{
    readonly Dictionary<PeerId, Queue<Held>> _byPeer = [];
    long _arrivals;

    /// <summary>When the oldest frame must be taken; null if none is held.</summary>
    public Instant? Deadline => _byPeer.Count == 0 ? null : _byPeer.Values.Min(static queue => queue.Peek().Until);

    /// <returns>False if the frame may be processed at once.</returns>
    public bool TryHold(FrameReceived frame, Instant now)
    {
        if (!_byPeer.TryGetValue(frame.From, out var queue))
        {
            if (HasRoom(frame.From))
                return false;
            _byPeer[frame.From] = queue = new Queue<Held>();
        }
        queue.Enqueue(new Held(frame, now + settings.FrameHeldMax, _arrivals++));
        return true;
    }

    /// <summary>The oldest frame that may be processed now, or null. Those of one peer keep their order.</summary>
    public FrameReceived? Take(Instant now)
    {
        if (_byPeer.Count == 0)
            return null;
        var queue = _byPeer.Where(held => held.Value.Peek().Until <= now || HasRoom(held.Key))
            .Select(static held => held.Value).MinBy(static waiting => waiting.Peek().Arrival);
        if (queue?.Dequeue().Frame is not { } frame)
            return null;
        if (queue.Count == 0)
            _byPeer.Remove(frame.From);
        return frame;
    }

    /// <summary>Even with those that pass, the total stays below the number at which a topic is throttled.</summary>
    bool HasRoom(PeerId peer) => pending() < settings.ChecksPendingHigh
        || (pending() < settings.ChecksPendingHigh * 3 / 2 && pendingFrom(peer) < settings.ChecksPendingHigh / 8);

    sealed record Held(FrameReceived Frame, Instant Until, long Arrival);
}
