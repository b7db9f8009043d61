using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/_reports: keeps <see cref="OwnReport"/>, <see cref="AppFindings"/> and
/// <see cref="MemberCaches"/> current. They are refreshed independently, so that a slow trial of the sandbox does not
/// hide a filling disk.</summary>
sealed class ReportCollector : ReceiveActor, IWithTimers
{
    public const string Name = "_reports";

    const int TicksPerCheck = 15, TicksPerRefresh = 5;

    static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    readonly HashSet<Step> _running = [];
    long _ticks;

    ReportCollector(OwnReport own, AppFindings findings, MemberCaches caches)
    {
        Receive<Tick>(_ =>
        {
            if (_ticks % TicksPerCheck == 0 || !own.IsComplete)
                Begin(Step.Check, own.CheckAsync);
            if (_ticks % TicksPerRefresh == 0 && caches.AreWatched)
                Begin(Step.Shrink, caches.ShrinkAsync);
            if (_ticks++ % TicksPerRefresh == 0 || !findings.IsComplete)
                Begin(Step.Refresh, findings.RefreshAsync);
        });
        Receive<Ended>(OnEnded);
    }

    enum Step { Check, Refresh, Shrink }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(OwnReport own, AppFindings findings, MemberCaches caches)
        => NodeProps.Of(() => new ReportCollector(own, findings, caches));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), Interval);

    void Begin(Step step, Func<Task> run)
    {
        if (_running.Add(step))
            Background.Pipe(() => run(), Self, success: () => new Ended(step), failure: _ => new Ended(step));
    }

    void OnEnded(Ended ended) => _running.Remove(ended.Step);

    sealed record Tick;

    sealed record Ended(Step Step) : IDeadLetterSuppression;
}
