using System.Threading.Tasks.Sources;

namespace QuilActors.Host.Net;

/// <summary>An async auto-reset event for a connection's single writer. Repeated signals coalesce.</summary>
sealed class WriterSignal : IValueTaskSource
{
    readonly Lock _gate = new();
    ManualResetValueTaskSourceCore<bool> _source;
    bool _isSet, _isAwaited;

    /// <summary>Only the writer calls this, and never concurrently.</summary>
    internal ValueTask WaitAsync()
    {
        lock (_gate)
        {
            if (_isSet)
            {
                _isSet = false;
                return default;
            }
            _source.Reset();
            _isAwaited = true;
            return new ValueTask(this, _source.Version);
        }
    }

    /// <param name="here">Runs a waiting writer inline until it waits again, which saves a thread switch for short
    /// messages.</param>
    internal void Set(bool here = false)
    {
        lock (_gate)
        {
            _isSet = !_isAwaited;
            if (_isSet)
                return;
            _isAwaited = false;
        }
        _source.RunContinuationsAsynchronously = !here;
        _source.SetResult(true);
    }

    void IValueTaskSource.GetResult(short token) => _source.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
        => _source.OnCompleted(continuation, state, token, flags);
}
