using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms.Mix;

namespace QuilActors.Actors.Comms.Mix;

/// <summary>mix/epoch-N: one committee's batches. Each lives until the next starts, to handle late messages.</summary>
sealed class MixEpochActor : ReceiveActor, IInspectable
{
    readonly MixEpoch _epoch;
    IActorRef? _batch;
    long _number;

    public MixEpochActor(MixEpoch epoch, MixPorts ports)
    {
        _epoch = epoch;
        var mix = Context.Parent;
        Receive<BatchPlan>(plan =>
        {
            if (_batch is not null)
                Context.Unwatch(_batch).Tell(PoisonPill.Instance);
            _number = plan.Number;
            _batch = Context.Watch(Context.ActorOf(
                NodeProps.Of(() => new MixBatchActor(plan, ports, mix)).WithDispatcher(NodeSystem.PinnedDispatcher),
                $"batch-{plan.Number}"));
        });
        Receive<BatchInput>(input => _batch?.Tell(input));
        Receive<Terminated>(_ =>
        {
            _batch = null;
            mix.Tell(Stopped(_number));
        });
    }

    /// <summary>The result for a batch whose actor stopped at an unknown point.</summary>
    public static BatchEnded Stopped(long batch) => new(batch, MixAbort.Stopped) { HasSent = true };

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["members"] = _epoch.Keys.Count,
        ["committee"] = string.Join(
            ' ', _epoch.Committee.Select(member => NodeIdentity.AddressOf(_epoch.Keys[member]).ToShortString())),
    };

    protected override SupervisorStrategy SupervisorStrategy() => Akka.Actor.SupervisorStrategy.StoppingStrategy;

    protected override void PostRestart(Exception reason) => Context.Stop(Self);
}
