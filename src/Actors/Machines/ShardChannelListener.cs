using Akka.Actor;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Machines;

/// <summary>To the local <see cref="ShardChannelListener"/>: open a channel and ask another machine to run a
/// shard.</summary>
sealed record OpenLine(Address Machine, ShardWanted Wanted, LineEvents Events);

/// <summary>To the local <see cref="ShardChannelListener"/>: hand a shard back. The leading machine closes the channel
/// once the shard's writes have finished. The listener then replies with this same message.</summary>
sealed record ReturnShard(uint Shard);

/// <summary>The shard channel listener: opens and accepts a machine's channels. A failed channel is stopped, which
/// restarts its shard.</summary>
sealed class ShardChannelListener : ReceiveActor
{
    /// <summary>The actor name on every machine.</summary>
    public const string Name = "shards";

    readonly Dictionary<IActorRef, uint> _taken = [];
    readonly Dictionary<uint, IActorRef> _givers = [];

    /// <param name="take">Receives another machine's request and the local end of its channel.</param>
    public ShardChannelListener(Action<ShardWanted, IActorRef> take)
    {
        Receive<OpenLine>(open =>
        {
            var machine = Context.ActorSelection(new RootActorPath(open.Machine) / "user" / Name);
            Context.ActorOf(NodeProps.Of(() => new ShardChannel(machine, open.Wanted, open.Events)));
        });
        Receive<ShardWanted>(wanted =>
        {
            var asker = Sender;
            var line = Context.Watch(Context.ActorOf(NodeProps.Of(() => new ShardChannel(asker, new LineEvents()))));
            _taken.Add(line, wanted.Shard);
            take(wanted, line);
        });
        Receive<ReturnShard>(back =>
        {
            _givers[back.Shard] = Sender;
            foreach (var (line, _) in _taken.Where(one => one.Value == back.Shard))
                line.Tell(new ShardMoves());
            AnswerIfGone(back.Shard);
        });
        Receive<Terminated>(ended =>
        {
            if (_taken.Remove(ended.ActorRef, out var shard))
                AnswerIfGone(shard);
        });
    }

    protected override SupervisorStrategy SupervisorStrategy()
        => new OneForOneStrategy(static _ => Directive.Stop);

    void AnswerIfGone(uint shard)
    {
        if (_givers.ContainsKey(shard) && !_taken.ContainsValue(shard) && _givers.Remove(shard, out var giver))
            giver.Tell(new ReturnShard(shard));
    }
}
