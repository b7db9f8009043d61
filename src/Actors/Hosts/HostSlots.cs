using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>What the requests of one host wait for once its <see cref="HostQuota"/> has admitted them: a slot, first
/// among the host's kinds of requests and then among pools, and the pace of their bytes. Thread-safe.</summary>
sealed class HostSlots(HostServices services, HostRow host, Action onThrottled)
{
    static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10);

    readonly SlotGate _calls = new(services.System, HostLimits.CallsOfHost);
    readonly SlotGate _scans = new(services.System, HostLimits.ScansOfHost);
    readonly SlotGate _transfers = new(services.System, HostLimits.TransfersOfHost);
    readonly SharedRateLimiter _content = new(HostLimits.ContentBytesPerSecond, HostLimits.ContentBytesPerSecond / 4);

    public AwsQuota Aws { get; } = new(services.System, services.Aws, host.Pool, onThrottled);

    public int RunningCalls => _calls.Running + _scans.Running;

    /// <summary>Apart from AWS requests, which may outlast their streams.</summary>
    public bool IsIdle => RunningCalls + _transfers.Running + _calls.Waiting + _scans.Waiting + _transfers.Waiting == 0;

    public static ValueTask PauseAsync(ActorSystem system, TimeSpan pause)
        => pause >= PauseMin ? new(system.Delay(pause)) : default;

    public ValueTask PaceContentAsync(long bytes) => PauseAsync(services.System, _content.Take(bytes, services.Now));

    /// <param name="kind">One kind cannot take all slots.</param>
    /// <param name="bytes">The most that the request and its response take.</param>
    /// <exception cref="Refusal">No slot became free.</exception>
    public ValueTask<IDisposable> EnterCallAsync(string kind, long bytes)
        => EnterAsync(_calls, services.Calls, kind, host.Pool, bytes);

    /// <inheritdoc cref="EnterCallAsync"/>
    public ValueTask<IDisposable> EnterScanAsync(string kind) => EnterAsync(_scans, services.Scans, kind, host.Pool, 0);

    /// <inheritdoc cref="EnterCallAsync"/>
    public ValueTask<IDisposable> EnterTransferAsync(string kind, long bytes)
        => EnterAsync(_transfers, services.Transfers, kind, $"{host.Pool}/{kind}", bytes);

    async ValueTask<IDisposable> EnterAsync(SlotGate own, SlotGate shared, string kind, string share, long bytes)
    {
        var first = await own.EnterAsync(kind, bytes) ?? throw Refuse("requests under way");
        if (await shared.EnterAsync(share, bytes) is { } second)
            return new Both(first, second);
        first.Dispose();
        throw Refuse("requests under way, together with the other hosts");
    }

    Refusal Refuse(string what)
    {
        onThrottled();
        return HostQuota.Busy(host, what);
    }

    public sealed class Both(IDisposable first, IDisposable second) : IDisposable
    {
        public void Dispose()
        {
            second.Dispose();
            first.Dispose();
        }
    }
}
