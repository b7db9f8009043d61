using Akka.Event;
using QuilActors.Protocols.BlossomSub;

namespace QuilActors.Actors.Topics;

/// <summary>Logs router events, and publishes mesh changes on the event stream.</summary>
static class RouterEventLog
{
    public static void Tell(EventStream events, ILoggingAdapter log, RouterEffect.Noted noted)
    {
        switch (noted.Note)
        {
            case RouterNote.Grafted or RouterNote.Pruned:
                events.Publish(
                    new MeshChanged(noted.Key, noted.Peer, noted.Note == RouterNote.Grafted, noted.Reason));
                log.Debug("{0} {1} '{2}' {3}", noted.Note, noted.Peer, noted.Key, noted.Reason);
                break;
            case RouterNote.LocalFault:
                log.Warning("a message on {0} was dropped because of a local fault", noted.Key);
                break;
            case RouterNote.SlowPeer:
                log.Warning("{0} reads too slowly", noted.Peer);
                break;
            case RouterNote.BadRpc or RouterNote.Rejected:
                log.Info("{0} from {1} on '{2}': {3}", noted.Note, noted.Peer, noted.Key, noted.Reason);
                break;
            default:
                log.Debug("{0} {1} '{2}' {3}", noted.Note, noted.Peer, noted.Key, noted.Reason);
                break;
        }
    }
}
