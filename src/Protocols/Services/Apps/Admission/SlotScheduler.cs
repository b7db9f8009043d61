namespace QuilActors.Protocols.Services.Apps;

/// <summary>A call's request for a slot.</summary>
interface ISlotRequest
{
    string App { get; }

    long MemoryBytes { get; }

    /// <summary>Called exactly once. It must not call the scheduler.</summary>
    void Decide(bool isGranted);
}

/// <summary>Max-min fair admission to one pool of slots. A free slot goes to the waiting app with the fewest running
/// calls, in round-robin order among equals. Calls are not preempted, so an eighth of the pool is reserved for apps
/// that have no running call. A full queue drops the newest request of the app with the most.</summary>
sealed class SlotScheduler(SlotLimits limits)
{
    const int ReservedFraction = 8;

    readonly Dictionary<string, (int Calls, long Bytes)> _running = new(StringComparer.Ordinal);

    /// <summary>The apps with waiting requests, least recently served first.</summary>
    readonly List<AppQueue> _queues = [];
    long _memoryBytes;

    public int Running { get; private set; }

    public int Waiting { get; private set; }

    /// <summary>When to call <see cref="Expire"/>; null if no request waits.</summary>
    public TimeSpan? NextDeadline => _queues.Min(static queue => (TimeSpan?)queue.Requests[0].Deadline);

    public int RunningOf(string app) => _running.GetValueOrDefault(app).Calls;

    /// <summary>Takes a slot, without a call of <see cref="ISlotRequest.Decide"/>, if nothing waits.</summary>
    public bool TryTake(ISlotRequest request)
    {
        if (Waiting > 0 || !Fits(request))
            return false;
        Take(request);
        return true;
    }

    public void Enqueue(ISlotRequest request, TimeSpan now)
    {
        var queue = _queues.Find(one => one.App == request.App);
        if (queue is null)
            _queues.Add(queue = new AppQueue(request.App));
        queue.Requests.Add((request, now + limits.WaitTime));
        Waiting++;
        Grant();
        if (Waiting <= limits.Waiting)
            return;
        var longest = _queues.MaxBy(one => (one.Requests.Count, one == queue))!;
        Remove(longest, longest.Requests.Count - 1).Decide(false);
    }

    public void Release(ISlotRequest request)
    {
        Count(request, -1);
        Grant();
    }

    public void Expire(TimeSpan now)
    {
        foreach (var queue in _queues.ToArray())
        {
            while (queue.Requests.Count > 0 && queue.Requests[0].Deadline <= now)
                Remove(queue, 0).Decide(false);
        }
        Grant();
    }

    void Grant()
    {
        while (Waiting > 0 && Next() is { } next)
        {
            _queues.Remove(next);
            _queues.Add(next);
            var request = Remove(next, 0);
            Take(request);
            request.Decide(true);
        }
    }

    // An app with no running call is overtaken only by its equals, or busy apps could keep a large call out forever.
    AppQueue? Next()
    {
        (AppQueue? best, var fewest, var isIdleAppWaiting) = (null, int.MaxValue, false);
        foreach (var queue in _queues)
        {
            var running = RunningOf(queue.App);
            isIdleAppWaiting |= running == 0;
            if (running < fewest && Fits(queue.Requests[0].Request))
                (best, fewest) = (queue, running);
        }
        return isIdleAppWaiting && fewest > 0 ? null : best;
    }

    // An empty pool takes any call, so that a memory limit above the pool's size does not disable an app.
    bool Fits(ISlotRequest request)
    {
        var (own, bytes) = _running.GetValueOrDefault(request.App);
        return Running == 0 || (own < limits.CallsPerApp && Running < Usable(limits.Calls)
            && (own == 0 || bytes + request.MemoryBytes <= limits.MemoryBytesPerApp)
            && _memoryBytes + request.MemoryBytes <= Usable(limits.MemoryBytes));

        long Usable(long total) => own == 0 ? total : total - total / ReservedFraction;
    }

    void Take(ISlotRequest request) => Count(request, 1);

    void Count(ISlotRequest request, int sign)
    {
        Running += sign;
        _memoryBytes += sign * request.MemoryBytes;
        var (calls, bytes) = _running.GetValueOrDefault(request.App);
        if (calls + sign == 0)
            _running.Remove(request.App);
        else
            _running[request.App] = (calls + sign, bytes + (sign * request.MemoryBytes));
    }

    ISlotRequest Remove(AppQueue queue, int index)
    {
        var request = queue.Requests[index].Request;
        queue.Requests.RemoveAt(index);
        Waiting--;
        if (queue.Requests.Count == 0)
            _queues.Remove(queue);
        return request;
    }

    sealed class AppQueue(string app)
    {
        public string App => app;

        public List<(ISlotRequest Request, TimeSpan Deadline)> Requests { get; } = [];
    }
}
