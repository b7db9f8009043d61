using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Counts the open requests of a web process. Thread-safe.</summary>
sealed class WebEndpoint(IInstanceLink link, int version, ChangeSignal changes)
{
    readonly Lock _lock = new();
    TimeSpan _lastUse = changes.Now;
    volatile int _open;
    volatile bool _isClosed, _isDrained;

    public IInstanceLink Link => link;

    public int OpenRequests => _open;

    public bool IsOpen => !_isClosed && !link.Process.Exited.IsCompleted;

    /// <summary>Whether its last requests have ended, or have had their time.</summary>
    public bool IsDrained => _isDrained;

    public TimeSpan IdleTime
    {
        get
        {
            lock (_lock)
                return _open > 0 ? TimeSpan.Zero : changes.Now - _lastUse;
        }
    }

    public IInstanceUse? TryEnter()
    {
        lock (_lock)
        {
            if (!IsOpen)
                return null;
            _open++;
        }
        return new Use(this, link, version);
    }

    /// <summary>Another instance has taken its process over. The idle time begins again.</summary>
    public void Renew(int liveVersion)
    {
        lock (_lock)
            (version, _lastUse) = (liveVersion, changes.Now);
    }

    /// <summary>Takes no further request, and waits for the open ones.</summary>
    /// <param name="isUrgent">Once it holds, only the short time remains.</param>
    public async Task DrainAsync(Func<bool> isUrgent)
    {
        lock (_lock)
            _isClosed = true;
        await changes.UntilAsync(() => _open == 0 || isUrgent(), ProcessRules.DrainMax - ProcessRules.ShortDrainMax);
        await changes.UntilAsync(() => _open == 0, ProcessRules.ShortDrainMax);
        _isDrained = true;
        changes.Notify();
    }

    void Leave()
    {
        lock (_lock)
            (_open, _lastUse) = (_open - 1, changes.Now);
        if (_isClosed && _open == 0)
            changes.Notify();
    }

    sealed class Use(WebEndpoint endpoint, IInstanceLink link, int version) : IInstanceUse
    {
        WebEndpoint? _endpoint = endpoint;

        public IInstanceLink Link => link;

        public int Version => version;

        public void Dispose() => Interlocked.Exchange(ref _endpoint, null)?.Leave();
    }
}
