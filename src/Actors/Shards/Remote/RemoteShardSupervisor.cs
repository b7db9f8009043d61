using Akka.Actor;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Shards;

/// <summary>To <see cref="RemoteShardSupervisor"/>: run a shard for the leader at the other end of this
/// channel.</summary>
sealed record TakeSeat(uint Shard, IActorRef Line);

/// <summary>To <see cref="RemoteShardSupervisor"/>: the leader has changed, so stop the previous leader's
/// shards.</summary>
sealed record StopRemoteShards;

/// <summary>To <see cref="RemoteShardSupervisor"/>: hand off all shards before shutdown. Answer:
/// <see cref="ShardsHandedOff"/>.</summary>
sealed record HandOffShards;

sealed record ShardsHandedOff;

/// <summary>The remote shard supervisor: has one <see cref="RemoteShardRunner"/> for each shard that this machine runs
/// for the leading machine.</summary>
sealed class RemoteShardSupervisor : ReceiveActor
{
    readonly SortedDictionary<uint, (IActorRef Seat, IActorRef Line)> _runners = [];
    readonly SortedDictionary<uint, TakeSeat> _next = [];
    readonly ShardSettings _settings;
    IActorRef? _leaver;

    RemoteShardSupervisor(ShardSettings settings)
    {
        _settings = settings;
        Receive<TakeSeat>(Take);
        Receive<RunnerStopped>(left =>
        {
            _runners.Remove(left.Shard);
            if (_next.Remove(left.Shard, out var next))
                Take(next);
            TellLeft();
        });
        Receive<StopRemoteShards>(_ =>
        {
            foreach (var (seat, _) in _runners.Values)
                Context.Stop(seat);
        });
        Receive<HandOffShards>(_ =>
        {
            _leaver = Sender;
            foreach (var (_, line) in _runners.Values)
                line.Tell(new ShardMoves());
            TellLeft();
        });
    }

    /// <summary>The shard RPC protocol version, which both ends of a channel must share.</summary>
    public static ulong Words => ShardRpcCodec.ProtocolVersion;

    /// <param name="settings">The shards' settings. Network and chain requests go through their channels.</param>
    public static Props Props(ShardSettings settings) => NodeProps.Of(() => new RemoteShardSupervisor(settings));

    void Take(TakeSeat wanted)
    {
        if (_leaver is not null)
        {
            wanted.Line.Tell(new CloseLine());
            return;
        }
        if (_runners.TryGetValue(wanted.Shard, out var older))
        {
            // A shard has one actor: the next one begins when this one has ended.
            if (_next.Remove(wanted.Shard, out var waiting))
                waiting.Line.Tell(new CloseLine());
            _next.Add(wanted.Shard, wanted);
            Context.Stop(older.Seat);
            return;
        }
        var seat = Context.ActorOf(RemoteShardRunner.Props(_settings, wanted.Shard, wanted.Line), $"{wanted.Shard}");
        _runners.Add(wanted.Shard, (Context.WatchWith(seat, new RunnerStopped(wanted.Shard)), wanted.Line));
    }

    void TellLeft()
    {
        if (_runners.Count == 0)
            _leaver?.Tell(new ShardsHandedOff());
    }

    protected override SupervisorStrategy SupervisorStrategy()
        => new OneForOneStrategy(static _ => Directive.Stop);

    sealed record RunnerStopped(uint Shard);
}
