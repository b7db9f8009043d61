using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>It shares nothing with the <see cref="HostQuota"/>, so that an app's AWS requests delay no commit.
/// </summary>
/// <param name="shared">The slots of all hosts.</param>
sealed class AwsQuota(ActorSystem system, SlotGate shared, string pool, Action onThrottled) : IAwsQuota
{
    /// <summary>What a request costs besides its bytes.</summary>
    const int RequestCost = 32 << 10;

    readonly SlotGate _own = new(system, HostLimits.AwsOfHost);
    readonly SharedRateLimiter _bytes = new(HostLimits.ContentBytesPerSecond, HostLimits.ContentBytesPerSecond / 4);

    public ValueTask PaceAsync(long bytes)
        => HostSlots.PauseAsync(system, _bytes.Take(bytes, system.Scheduler.MonotonicClock));

    public async ValueTask<IDisposable?> EnterAsync()
    {
        await PaceAsync(RequestCost);
        var first = await _own.EnterAsync(pool, 0);
        if (first is not null && await shared.EnterAsync(pool, 0) is { } second)
            return new Slot(system, new HostSlots.Both(first, second));
        first?.Dispose();
        onThrottled();
        return null;
    }

    sealed class Slot(ActorSystem system, IDisposable held) : IDisposable
    {
        readonly ICancelable _timer
            = system.Scheduler.Advanced.ScheduleOnceCancelable(HostLimits.AwsSlotMax, held.Dispose);

        public void Dispose()
        {
            _timer.Cancel(false);
            held.Dispose();
        }
    }
}
