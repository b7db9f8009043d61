using Akka.Actor;
using QuilActors.Protocols.BlossomSub;

namespace QuilActors.Actors.Topics;

/// <summary>The joined topics and masks, each with its topic actor. Batches the candidates of one burst.</summary>
sealed class JoinedKeys
{
    readonly Dictionary<Key, IActorRef> _actors = [];

    /// <summary>Masks in the order of joining; exact ones take no other mask's messages.</summary>
    readonly List<(Key Key, bool Exact)> _masks = [];
    readonly Dictionary<IActorRef, List<CandidateArrived>> _candidates = [];

    public void Add(JoinKey join)
    {
        _actors[join.Key] = join.TopicActor;
        _masks.RemoveAll(mask => mask.Key.Equals(join.Key));
        if (join.Key.Family == KeyFamily.Mask)
            _masks.Add((join.Key, join.Exact));
    }

    public void Remove(Key key)
    {
        if (_actors.Remove(key, out var topic))
            _candidates.Remove(topic);
        _masks.RemoveAll(mask => mask.Key.Equals(key));
    }

    /// <summary>False when nobody here validates it.</summary>
    public bool TryAddCandidate(RouterEffect.Validate validate)
    {
        if (!_actors.TryGetValue(JoinedFor(validate.Key), out var topic))
            return false;
        if (!_candidates.TryGetValue(topic, out var candidates))
            _candidates.Add(topic, candidates = []);
        candidates.Add(new CandidateArrived(
            validate.Ticket, validate.Key.Name, validate.Author, validate.From, validate.Data));
        return true;
    }

    public void TellCandidates()
    {
        foreach (var (topic, candidates) in _candidates)
        {
            if (candidates.Count == 0)
                continue;
            topic.Tell(new CandidatesArrived([.. candidates]));
            candidates.Clear();
        }
    }

    /// <summary>Notifies the other masks that cover the message. The validating one already has it.</summary>
    public void TellOthers(RouterEffect.Deliver deliver)
    {
        if (deliver.Key.Family == KeyFamily.Topic)
            return;
        foreach (var mask in MasksFor(deliver.Key).Skip(1))
            _actors[mask].Tell(new MessageAccepted(deliver.Key.Name, deliver.Author, deliver.From, deliver.Data));
    }

    /// <summary>The joined key whose validator a message goes to: a mask's first subscription that covers it.</summary>
    Key JoinedFor(Key key)
        => key.Family == KeyFamily.Topic ? key : MasksFor(key).FirstOrDefault(key);

    IEnumerable<Key> MasksFor(Key key)
        => _masks.Where(mask => mask.Exact ? mask.Key.Equals(key) : mask.Key.Covers(key)).Select(mask => mask.Key);
}
