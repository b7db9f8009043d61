using Akka.Actor;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Machines;

/// <summary>To the own <see cref="LineDoor"/>: have another machine run a shard.</summary>
public sealed record OpenLine(Address Machine, ShardWanted Wanted, LineEvents Events);

/// <summary>To the own <see cref="LineDoor"/>: a shard shall run here no more. The machine that leads is asked to close
/// its line, which it does when the shard has ended its writes. Then the door answers with this same message.</summary>
sealed record GiveBack(uint Shard);

/// <summary>Where a machine begins and takes lines for shards. One that fails ends: its shard starts again.</summary>
public sealed class LineDoor : ReceiveActor
{
    /// <summary>The same on all machines.</summary>
    public const string Name = "shards";

    readonly Dictionary<IActorRef, uint> _taken = [];
    readonly Dictionary<uint, IActorRef> _givers = [];

    /// <param name="take">Gets the wish of another machine and this end of its line.</param>
    public LineDoor(Action<ShardWanted, IActorRef> take)
    {
        Receive<OpenLine>(open =>
        {
            var machine = Context.ActorSelection(new RootActorPath(open.Machine) / "user" / Name);
            Context.ActorOf(NodeProps.Of(() => new MachineLine(machine, open.Wanted, open.Events)));
        });
        Receive<ShardWanted>(wanted =>
        {
            var asker = Sender;
            var line = Context.Watch(Context.ActorOf(NodeProps.Of(() => new MachineLine(asker, new LineEvents()))));
            _taken.Add(line, wanted.Shard);
            take(wanted, line);
        });
        Receive<GiveBack>(back =>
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
            giver.Tell(new GiveBack(shard));
    }
}
