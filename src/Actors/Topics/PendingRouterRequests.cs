using Akka.Actor;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Topics;

/// <summary>Callers that await the router: for the outcome of a publish, or for a topic to have peers.</summary>
sealed class PendingRouterRequests
{
    readonly Dictionary<long, (IActorRef Publisher, string Topic, bool AllowNoPeers)> _publishers = [];
    readonly List<(AwaitPeers Wait, IActorRef Asker, Instant Until)> _waits = [];
    long _lastPublish;

    public bool HasWaits => _waits.Count > 0;

    /// <summary>When the first wait for peers is over; null without one.</summary>
    public Instant? Deadline => _waits.Count > 0 ? _waits.Min(wait => wait.Until) : null;

    public RouterInput.Publish Add(PublishKey publish, IActorRef publisher)
    {
        _publishers.Add(++_lastPublish, (publisher, publish.Topic, publish.AllowNoPeers));
        return new RouterInput.Publish(_lastPublish, publish.Key, publish.Data, publish.Wait);
    }

    public void Add(AwaitPeers wait, IActorRef asker, Instant now)
        => _waits.Add((wait, asker, now + wait.Question.Deadline));

    public void Answer(RouterEffect.Published published)
    {
        _publishers.Remove(published.Correlation, out var asked);
        asked.Publisher.Tell(published.Outcome switch
        {
            PublishOutcome.Sent { Recipients: 0 } when !asked.AllowNoPeers
                => new PublishFailed(asked.Topic, "NoPeers"),
            PublishOutcome.Sent sent => new Published(sent.Recipients) { Dropped = sent.Dropped },
            PublishOutcome.Duplicate => new Published(0),
            _ => new PublishFailed(asked.Topic, published.Outcome.GetType().Name),
        });
    }

    /// <summary>Answers the waits that are satisfied or have timed out.</summary>
    public void AnswerWaits(Router router, Instant now)
    {
        foreach (var wait in _waits.ToArray())
        {
            var peers = router.WritableSubscribers(wait.Wait.Key);
            if (peers < wait.Wait.Question.Peers && now < wait.Until)
                continue;
            wait.Asker.Tell(new PeersThere(wait.Wait.Question.Topic, peers));
            _waits.Remove(wait);
        }
    }
}
