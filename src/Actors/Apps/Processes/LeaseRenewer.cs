using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/_lease: renews this member's lease while it has instances.</summary>
sealed class LeaseRenewer : ReceiveActor, IWithTimers
{
    public const string Name = "_lease";

    /// <summary>A lost renewal is noticed only after the lease has ended, so later ones do not wait for it.</summary>
    const int PendingMax = 8;

    int _pending;

    LeaseRenewer(AppScope scope, LocalApps apps)
    {
        Receive<Renew>(_ =>
        {
            if (_pending == PendingMax || !apps.Instances.Any())
                return;
            _pending++;
            Background.Pipe(() => scope.AskTableAsync(ProcessCalls.Renew(scope.Self)), Self,
                success: _ => new Answered(), failure: _ => new Answered());
        });
        Receive<Answered>(_ => _pending--);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(AppScope scope, LocalApps apps) => NodeProps.Of(() => new LeaseRenewer(scope, apps));

    protected override void PreStart()
        => Timers.StartPeriodicTimer(nameof(Renew), new Renew(), MemberLeases.RenewInterval);

    sealed record Renew;

    sealed record Answered : IDeadLetterSuppression;
}
