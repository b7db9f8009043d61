using System.Net;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Listeners;

/// <summary>A port without which the node still starts, because its other ports may have been chosen without this one
/// in mind. While it cannot be bound, it is tried again and shown in the health. Thread-safe.</summary>
/// <param name="setting">The key that names the address.</param>
/// <param name="open">Throws a <see cref="ListenerException"/> if the port cannot be bound.</param>
sealed class RetriedPort(IPEndPoint address, string setting, Func<Task<IAsyncDisposable>> open) : IAsyncDisposable
{
    public static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    readonly BackgroundWork _work = new();
    volatile IAsyncDisposable? _listener;
    volatile string? _problem;

    /// <summary>Null while the port is closed.</summary>
    public IAsyncDisposable? Listener => _listener;

    string Remedy => $"free that port, which is tried again, or set {setting} to another one";

    /// <summary>Returns after the first attempt.</summary>
    public async Task StartAsync(TimeProvider time, Action<string> warn)
    {
        if (await TryOpenAsync())
            return;
        warn($"{_problem}; {Remedy}");
        _work.Run(async () =>
        {
            do
                await Task.Delay(RetryPause, time, _work.Stopping);
            while (!await TryOpenAsync());
        });
    }

    /// <summary>Ports on loopback are opened by default, so one that nothing needs causes only a warning.</summary>
    /// <returns>Null if the port is open.</returns>
    public HealthIssue? IssueOf(bool isNeeded) => _problem is not { } problem ? null
        : new(HealthModel.Ports, isNeeded || !IPAddress.IsLoopback(address.Address), problem, Remedy);

    public async ValueTask DisposeAsync()
    {
        await _work.DisposeAsync();
        if (_listener is { } listener)
            await listener.DisposeAsync();
    }

    async Task<bool> TryOpenAsync()
    {
        try
        {
            (_listener, _problem) = (await open(), null);
            return true;
        }
        catch (ListenerException failure)
        {
            _problem = failure.Message;
            return false;
        }
    }
}
