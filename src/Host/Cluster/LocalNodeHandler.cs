using Microsoft.AspNetCore.Http;

namespace QuilActors.Host.Cluster;

/// <summary>Handles requests while this machine leads, and drains them when it is disposed.</summary>
/// <param name="answer">Answers a request.</param>
/// <param name="leave">Called when it stops accepting requests.</param>
/// <param name="hurry">Cancelled when another machine may already lead.</param>
sealed class LocalNodeHandler(RequestDelegate answer, Action<LocalNodeHandler> leave, CancellationToken hurry)
    : IAsyncDisposable
{
    /// <summary>How long a departing leader keeps serving while it waits for the requests that were in
    /// flight.</summary>
    public static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(12);

    /// <summary>How long responses may continue after it has stopped accepting requests.</summary>
    public static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(5);

    readonly Lock _gate = new();
    readonly CancellationTokenSource _cut = new();
    InFlightRequests? _crowd = new();

    /// <summary>Returns false, without reading the request, if this machine no longer leads.</summary>
    public async Task<bool> TryAsync(HttpContext http)
    {
        InFlightRequests crowd;
        lock (_gate)
        {
            if (_crowd is null)
                return false;
            crowd = _crowd;
            crowd.Count(1);
        }
        try
        {
            await using var _ = _cut.Token.Register(http.Abort);
            await answer(http);
            return true;
        }
        finally
        {
            lock (_gate)
                crowd.Count(-1);
        }
    }

    public async ValueTask DisposeAsync()
    {
        var first = Replace(new InFlightRequests());
        await first.Gone.WaitAsync(DrainTimeout, hurry).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        leave(this);
        var all = Task.WhenAll(first.Gone, Replace(null).Gone);
        await all.WaitAsync(AbortTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _cut.CancelAsync();
        await all.WaitAsync(AbortTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Closes the current group. New requests join the next one, or are refused if it is null.</summary>
    InFlightRequests Replace(InFlightRequests? next)
    {
        lock (_gate)
        {
            var old = _crowd!;
            old.Count(-1);
            _crowd = next;
            return old;
        }
    }

    /// <summary>Counts a group's requests in flight, plus one until the group is closed.</summary>
    sealed class InFlightRequests
    {
        readonly TaskCompletionSource _gone = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int _open = 1;

        public Task Gone => _gone.Task;

        public void Count(int change)
        {
            _open += change;
            if (_open == 0)
                _gone.SetResult();
        }
    }
}
