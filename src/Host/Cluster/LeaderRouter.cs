using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Machines;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Cluster;

/// <summary>Routes this machine's S3 requests to the leader, local or remote, and holds them while there is none.
/// Thread-safe.</summary>
sealed class LeaderRouter : IAsyncDisposable
{
    readonly Lock _gate = new();
    readonly ClusterView _view;
    readonly Func<Machine, MachineLink> _connect;
    readonly BackgroundWork _work = new();
    LocalNodeHandler? _here;
    MachineLink? _there;
    TaskCompletionSource<S3Place> _place = New();

    public LeaderRouter(ClusterView view, Func<Machine, MachineLink> connect)
    {
        (_view, _connect) = (view, connect);
        _work.Run(FollowAsync);
    }

    /// <summary>Waits until the node runs somewhere.</summary>
    public Task<S3Place> FindAsync(CancellationToken cancel)
    {
        lock (_gate)
            return _place.Task.WaitAsync(cancel);
    }

    /// <summary>Handles a request locally; false if this machine does not lead.</summary>
    public Task<bool> TryHereAsync(HttpContext http)
    {
        LocalNodeHandler? here;
        lock (_gate)
            here = _here;
        return here?.TryAsync(http) ?? Task.FromResult(false);
    }

    /// <summary>The node runs here until the result is disposed.</summary>
    public IAsyncDisposable ServeLocally(RequestDelegate answer, CancellationToken hurry)
    {
        var stay = new LocalNodeHandler(answer, ended => Change(() => _here = _here == ended ? null : _here), hurry);
        Change(() => _here = stay);
        return stay;
    }

    public async ValueTask DisposeAsync()
    {
        await _work.DisposeAsync();
        _there?.Dispose();
    }

    async Task FollowAsync()
    {
        while (!_work.IsStopped)
        {
            var state = _view.Now;
            var leader = state.IsLeader ? null : state.Leader;
            Change(() => Follow(state, leader));
            try
            {
                await _view.WaitForOther(state.Leader, _work.Stopping);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    /// <summary>Switches to a new leader. The old one may finish its requests if it is still reachable.</summary>
    void Follow(ClusterState state, Machine? leader)
    {
        var old = _there;
        _there = leader is null ? null : _connect(leader);
        if (old is null)
            return;
        var isThere = state.Machines.Any(one => one.IsReachable && one.Machine.Address == old.Machine);
        old.End(isThere ? LocalNodeHandler.AbortTimeout : TimeSpan.Zero);
    }

    void Change(Action change)
    {
        lock (_gate)
        {
            change();
            if (_place.Task.IsCompleted)
                _place = New();
            if (_here is not null)
                _place.SetResult(new S3Place(_here.TryAsync, null, "", default));
            else if (_there is not null)
                _place.SetResult(_there.Place);
        }
    }

    static TaskCompletionSource<S3Place> New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
