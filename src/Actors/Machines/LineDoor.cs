using Akka.Actor;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Machines;

/// <summary>To the own <see cref="LineDoor"/>: have another machine run a shard.</summary>
/// <param name="To">Brings the wish there.</param>
/// <param name="Machine">The line ends with the connection to it.</param>
/// <param name="Wanted">The wish.</param>
/// <param name="Events">Told what becomes of the line.</param>
public sealed record OpenLine(ICanTell To, Address Machine, ShardWanted Wanted, LineEvents Events);

/// <summary>Where a machine begins lines for shards. One that fails ends: its shard starts again. It also takes those
/// of a leader of an earlier version, which asks no <see cref="ShardHome"/>.</summary>
public sealed class LineDoor : ReceiveActor
{
    /// <summary>The same on all machines.</summary>
    public const string Name = "shards";

    /// <param name="take">Gets the wish of another machine and this end of its line.</param>
    public LineDoor(Action<ShardWanted, IActorRef> take)
    {
        Receive<OpenLine>(open => Context.ActorOf(NodeProps.Of(() => new MachineLine(open))));
        Receive<ShardWanted>(wanted =>
        {
            var asker = Sender;
            take(wanted, Context.ActorOf(NodeProps.Of(() => new MachineLine(asker, new LineEvents()))));
        });
    }

    protected override SupervisorStrategy SupervisorStrategy()
        => new OneForOneStrategy(static _ => Directive.Stop);
}
