using Akka.Actor;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Net;

/// <summary>Runs the failure detector: pings quiet peers, redials unresponsive ones and publishes changes.</summary>
/// <param name="limit">A peer that sends nothing for this long is unresponsive.</param>
sealed class PeerLivenessMonitor(TimeSpan limit)
{
    readonly FailureDetector _hearing = new(limit);
    readonly SortedDictionary<PeerId, (IActorRef Session, PeerActivity Ear)> _peers = [];
    readonly Dictionary<PeerId, (long Id, long Heard)?> _stalled = [];

    internal TimeSpan Interval => _hearing.Interval;

    /// <summary>Null for a responsive peer.</summary>
    internal TimeSpan? SilenceOf(PeerId peer) => _hearing.SilenceOf(peer);

    /// <summary>The session of a peer whose connection in use is still unresponsive, else null. The closing of another
    /// connection does not count as activity.</summary>
    internal IActorRef? SilentSession(PeerId peer)
        => _peers.TryGetValue(peer, out var known) && _stalled.TryGetValue(peer, out var stalled)
            && stalled == known.Ear.InUse ? known.Session : null;

    internal void OnSessionUp(SessionUp up) => _peers[up.Peer] = (up.Session, up.Activity);

    internal void OnGone(PeerId peer)
    {
        _peers.Remove(peer);
        _stalled.Remove(peer);
        _hearing.Forget(peer);
    }

    /// <returns>Whether the dial schedule changed.</returns>
    internal bool Poll(ActorSystem system, DialScheduler dials)
    {
        var isNews = false;
        _hearing.Begin(system.Scheduler.MonotonicClock);
        foreach (var (peer, (session, ear)) in _peers)
        {
            switch (_hearing.Look(peer, ear.Count))
            {
                case Heard.Quiet:
                    session.Tell(new ProbePeer());
                    break;
                case Heard.Silent:
                    system.EventStream.Publish(new PeerSilent(peer));
                    _stalled[peer] = ear.InUse;
                    dials.OnPeerSilent(peer, Clock.Steady(system));
                    isNews = true;
                    break;
                case Heard.Again:
                    system.EventStream.Publish(new PeerHeard(peer));
                    dials.OnPeerConnected(peer, Clock.Steady(system));
                    isNews = true;
                    break;
                default:
                    break;
            }
        }
        return isNews;
    }
}
