using Akka.Actor;

namespace QuilActors.TestKit.Sim;

/// <summary>Checks FIFO delivery per sender and receiver within an actor system, for an eighth of the actors chosen by
/// the seed.</summary>
sealed class DeliveryOrder(World world, SimNode node)
{
    const ulong Share = 8;

    readonly Dictionary<IActorRef, List<(object Message, IActorRef? Sender)>> _told
        = new(ReferenceEqualityComparer.Instance);

    /// <summary>A pool of empty lists. Idle receivers are not kept, because most have stopped.</summary>
    readonly Stack<List<(object Message, IActorRef? Sender)>> _free = new();

    public bool Follows(long uid) => Trace.Mix(world.Seed, (ulong)uid) % Share == 0;

    public void Told(IActorRef receiver, object message, IActorRef? sender)
    {
        if (!_told.TryGetValue(receiver, out var waiting))
            _told.Add(receiver, waiting = _free.TryPop(out var free) ? free : []);
        waiting.Add((message, sender));
        if (waiting.Count > world.Options.MailboxMax)
            world.Break("mailbox-bound", $"{node.Name}{receiver}: over {world.Options.MailboxMax} messages wait");
    }

    /// <summary>Not for messages that return from a stash: the same instance may be waiting in the mailbox too.
    /// </summary>
    public void Given(IActorRef receiver, object message, IActorRef? sender)
    {
        if (!_told.TryGetValue(receiver, out var waiting))
            return;
        var at = waiting.FindIndex(told => ReferenceEquals(told.Message, message)
            && ReferenceEquals(told.Sender, sender));
        if (at < 0)
            return;
        if (at > 0 && waiting.FindIndex(told => ReferenceEquals(told.Sender, sender)) < at)
            world.Break("fifo-per-sender", $"{node.Name}: {message} overtook another message to {receiver}");
        waiting.RemoveAt(at);
        if (waiting.Count > 0)
            return;
        _told.Remove(receiver);
        _free.Push(waiting);
    }
}
