using Akka.Actor;

namespace QuilActors.Host.Scheduling;

/// <param name="Interval">Null if it runs once.</param>
sealed record ScheduledWork(Action Run, ICancelable? Cancelable, TimeSpan? Interval = null)
{
    public bool IsMessage { get; init; }

    public bool IsCancelled => Cancelable is { IsCancellationRequested: true };
}

/// <summary>Timers in the order of their deadlines, then of their creation. Not thread-safe.</summary>
/// <param name="resolution">Deadlines are rounded up to multiples of it, so that timers share a wake-up.</param>
sealed class TimerHeap(TimeSpan resolution)
{
    /// <summary>How long a cancelled timer may keep its message in memory.</summary>
    public static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(5);

    /// <summary>Longer delays could overflow.</summary>
    static readonly TimeSpan DelayMax = TimeSpan.MaxValue / 2;

    PriorityQueue<ScheduledWork, (TimeSpan Due, long Number)> _heap = new();
    TimeSpan _sweepAt;
    long _added;

    public int Count => _heap.Count;

    /// <summary>When to call <see cref="TakeDue"/> again, after it has returned null.</summary>
    public TimeSpan NextDue => _heap.TryPeek(out _, out var first) && first.Due < _sweepAt ? first.Due : _sweepAt;

    /// <returns>The deadline.</returns>
    public TimeSpan Add(ScheduledWork work, TimeSpan from, TimeSpan delay)
    {
        var exact = from.Ticks + Math.Min(delay.Ticks, DelayMax.Ticks);
        var due = new TimeSpan((exact + resolution.Ticks - 1) / resolution.Ticks * resolution.Ticks);
        _heap.Enqueue(work, (due, _added++));
        return due;
    }

    /// <summary>Takes the first timer that is due. A periodic one keeps its rate, but skips the periods that it has
    /// missed.</summary>
    public ScheduledWork? TakeDue(TimeSpan now)
    {
        if (now >= _sweepAt)
        {
            _heap = new(_heap.UnorderedItems.Where(static timer => !timer.Element.IsCancelled));
            _sweepAt = now + SweepInterval;
        }
        while (_heap.TryPeek(out var work, out var first) && (work.IsCancelled || first.Due <= now))
        {
            _heap.Dequeue();
            if (work.IsCancelled)
                continue;
            if (work.Interval is { } interval)
                Add(work, now - first.Due < interval ? first.Due : now, interval);
            return work;
        }
        return null;
    }

    public ScheduledWork[] TakeAll()
    {
        (var all, _heap) = (_heap.UnorderedItems, new());
        return [.. all.Select(static timer => timer.Element).Where(static work => !work.IsCancelled)];
    }
}
