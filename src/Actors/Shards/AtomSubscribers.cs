using Akka.Actor;

namespace QuilActors.Actors.Shards;

/// <summary>Who wants to hear of atoms from all shards, and which shards have yet to tell them what they hold.
/// </summary>
sealed class AtomSubscribers(ShardGeneration shards)
{
    readonly List<SubscribeAtoms> _subscribers = [];
    readonly HashSet<(uint Shard, IActorRef Subscriber)> _untold = [];

    /// <summary>Every subscriber knows what every shard holds.</summary>
    public bool AreTold => _untold.Count == 0;

    public IReadOnlyList<SubscribeAtoms> All => _subscribers;

    public void Add(SubscribeAtoms subscriber)
    {
        _subscribers.Remove(subscriber);
        _subscribers.Add(subscriber);
        foreach (var shard in shards.Placement.Numbers)
            Ask(shard, subscriber);
    }

    public void OnTold(AtomsTold told) => _untold.Remove((told.Shard, told.Subscriber));

    /// <summary>It will tell nobody until it is back.</summary>
    public void OnStopped(uint shard) => _untold.RemoveWhere(one => one.Shard == shard);

    /// <summary>A new life of the shard knows of no subscriber.</summary>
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
