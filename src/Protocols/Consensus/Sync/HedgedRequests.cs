using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Hedged requests: sends a <see cref="SyncRun"/>'s request to other peers while the primary peer has not
/// answered. Repeated packet loss can stall one connection for seconds, but rarely two at once.</summary>
sealed class HedgedRequests(SyncMessage question, Instant now)
{
    /// <summary>The largest lag at which requests are hedged. Beyond it replies are large, and duplicates would slow
    /// them down.</summary>
    public const ulong BehindMax = 64;

    const int PeersMax = 3;

    /// <summary>Long enough for one retransmission of a lost packet.</summary>
    static readonly TimeSpan HedgeDelay = TimeSpan.FromMilliseconds(300);

    readonly List<AskSecond> _asked = [];

    /// <summary>When <see cref="Next"/> is due; null when enough were asked.</summary>
    public Instant? Due { get; private set; } = now + HedgeDelay;

    /// <summary>A request to the peer with the highest head among those that can answer and were not asked
    /// yet.</summary>
    public AskSecond? Next(IEnumerable<KeyValuePair<PeerId, SyncPeer>> others, Instant at)
    {
        var second = others.Where(other => CanAnswer(other.Value) && !_asked.Exists(ask => ask.Peer == other.Key))
            .OrderByDescending(other => other.Value.HeadToReach)
            .Select(other => new AskSecond(other.Key, question)).FirstOrDefault();
        if (second is not null)
            _asked.Add(second);
        Due = _asked.Count < PeersMax ? at + HedgeDelay : null;
        return second;
    }

    /// <summary>Whether this is a usable reply to one of these requests.</summary>
    public bool IsUsableReply(SecondAnswered answered) => _asked.Exists(ask => ReferenceEquals(ask, answered.Asked))
        && answered.Reply is SelectorsReply or FramesReply { Frames.Count: > 0 } or MastersReply { Masters.Count: > 0 };

    bool CanAnswer(SyncPeer peer) => question switch
    {
        GetSelectors selectors => peer.HeadToReach >= selectors.Numbers[^1],
        GetFrames frames => peer.HeadToReach >= frames.From,
        GetMasters pulses => peer.Status!.MasterNumber >= pulses.From + (ulong)pulses.Count - 1,
        _ => false,
    };
}
