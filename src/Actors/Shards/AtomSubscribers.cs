using Akka.Actor;

namespace QuilActors.Actors.Shards;

/// <summary>Tracks the subscribers to all shards, and which shards still owe them their initial atoms.</summary>
sealed class AtomSubscribers(ShardGeneration shards)
{
    readonly List<SubscribeAtoms> _subscribers = [];
    readonly HashSet<(uint Shard, IActorRef Subscriber)> _untold = [];

    /// <summary>Every subscriber knows what every shard holds.</summary>
    public bool AreTold => _untold.Count == 0;

    public void Add(SubscribeAtoms subscriber)
    {
        _subscribers.RemoveAll(known => known.Subscriber.Equals(subscriber.Subscriber));
        _subscribers.Add(subscriber);
        foreach (var shard in shards.Placement.Numbers)
            Ask(shard, subscriber);
    }

    public void OnTold(InitialAtomsSent told) => _untold.Remove((told.Shard, told.Subscriber));

    /// <summary>A stopped shard is not waited for until it restarts.</summary>
    public void OnStopped(uint shard) => _untold.RemoveWhere(one => one.Shard == shard);

    /// <summary>Resubscribes, because a restarted shard has lost its subscribers.</summary>
    public void OnRestarted(uint shard)
    {
        foreach (var subscriber in _subscribers)
            Ask(shard, subscriber);
    }

    void Ask(uint shard, SubscribeAtoms subscriber)
    {
        _untold.Add((shard, subscriber.Subscriber));
        shards[shard].Tell(subscriber);
    }
}
