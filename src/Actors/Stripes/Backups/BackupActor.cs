using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Backups;

namespace QuilActors.Actors.Stripes;

/// <summary>/user/storage/backups: starts a <see cref="BackupRun"/> when one is due, renews its lease, and answers
/// operators. Its state is in the service table and in the target.</summary>
sealed class BackupActor : ReceiveActor, IWithTimers
{
    static readonly TimeSpan RenewEvery = TimeSpan.FromMilliseconds(BackupPlan.LeaseMs / 6);

    readonly StorageScope _scope;
    readonly BackupMember _member;
    BackupRun? _run;

    BackupActor(StorageScope scope)
    {
        (_scope, _member) = (scope, new($"{scope.Ports.Identity.PublicKey}", scope.Ports.Identity.Name));
        var commands = new BackupCommands(Context.System, scope, _member);
        Receive<BackupRequest>(
            request => Background.Pipe(() => commands.RunAsync(request), Sender, failure: BackupCommands.RefusalOf));
        Receive<BackupPlanSeen>(seen => StartIfDue(seen.Plan));
        Receive<Renew>(_ => Background.Run(_run!.RenewAsync));
        Receive<Finished>(_ =>
        {
            _run = null;
            Timers.Cancel(nameof(Renew));
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    IActorRef Writer => field ??= Context.ActorOf(
        NodeProps.Of(() => new Worker()).WithDispatcher(NodeSystem.PinnedDispatcher), "writer");

    public static Props Props(StorageScope scope) => NodeProps.Of(() => new BackupActor(scope));

    void StartIfDue(BackupPlan plan)
    {
        var now = Clock.Now(Context.System).UnixMilliseconds;
        if (_run is not null || !plan.IsDue(now, _scope.Ports.Keys.Current.Epoch, _member.Key))
            return;
        _run = new BackupRun(Context.System, _scope, _member);
        Writer.Tell(_run);
        Timers.StartPeriodicTimer(nameof(Renew), new Renew(), RenewEvery);
    }

    sealed record Renew;

    sealed record Finished : IDeadLetterSuppression;

    /// <summary>Has a thread of its own, since a run reads all metadata and encrypts what is new.</summary>
    sealed class Worker : ReceiveActor
    {
        public Worker() => ReceiveAsync(Background.Handler<BackupRun>(static async run =>
        {
            var parent = Context.Parent;
            try
            {
                await run.RunAsync(Context.GetLogger());
            }
            finally
            {
                parent.Tell(new Finished());
            }
        }));
    }
}
