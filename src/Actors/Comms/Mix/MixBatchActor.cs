using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Comms.Mix;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Mix;

/// <summary>mix/epoch-N/batch-N: one <see cref="MixBatch"/>, on a thread of its own. Its shares are nowhere else, so it
/// is never restarted. Its effects go to /user/mix.</summary>
sealed class MixBatchActor : ReceiveActor, IWithTimers, IInspectable, IDisposable
{
    readonly MixBatch _batch;
    readonly IActorRef _mix;
    Instant? _timer;
    string _state = "";

    public MixBatchActor(BatchPlan plan, MixPorts ports, IActorRef mix)
    {
        _mix = mix;
        var signer = new LetterSigner(ports.Identity.PublicKey, ports.Identity.Seed, ports.Signatures);
        _batch = new MixBatch(plan, signer, ports.Entropy, Now);
        Receive<BatchInput>(input =>
        {
            _batch.On(input, Now);
            CarryOut();
        });
        Receive<Due>(_ =>
        {
            _timer = null;
            _batch.OnDeadline(Now);
            CarryOut();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Steady(Context.System);

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?> { ["phase"] = _state };

    /// <summary>Akka.NET calls it when the actor ends.</summary>
    public void Dispose() => _batch.Dispose();

    protected override void PreStart() => CarryOut();

    protected override void PostRestart(Exception reason) => Context.Stop(Self);

    void CarryOut()
    {
        while (_batch.TryTake(out var effect))
        {
            _state = effect switch
            {
                PhaseEntered entered => $"{entered.Phase}",
                BatchEnded ended => ended.Abort is { } abort ? $"aborted: {abort}" : "mixed",
                _ => _state,
            };
            _mix.Tell(effect);
        }
        Timers.SetDeadline(new Due(), ref _timer, _batch.Deadline, Now);
    }

    sealed record Due;
}
