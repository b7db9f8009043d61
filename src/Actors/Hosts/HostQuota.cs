using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>Holds one host to the <see cref="HostLimits"/>, over all its connections to this member. A request over a
/// limit is a <see cref="Refusal"/> with the reason <see cref="HostMessages.Busy"/>. Thread-safe.</summary>
sealed class HostQuota(HostServices services, HostRow host)
{
    static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10);

    readonly SlotGate _calls = new(services.System, HostLimits.CallsOfHost);
    readonly SlotGate _scans = new(services.System, HostLimits.ScansOfHost);
    readonly SlotGate _transfers = new(services.System, HostLimits.TransfersOfHost);
    readonly SharedBucket _frames = new(HostLimits.FrameBytesPerSecond, HostLimits.FrameBytesPerSecond / 8);
    readonly SharedBucket _content = new(HostLimits.ContentBytesPerSecond, HostLimits.ContentBytesPerSecond / 4);
    readonly SharedBucket _reports = new(HostLimits.ReportsPerSecond, HostLimits.ReportsPerSecond * 20);
    readonly SharedBucket _others = new(HostLimits.OtherCallsPerSecond, HostLimits.OtherCallsPerSecond * 10);
    readonly Amount _waiting = new(HostLimits.WaitingBytesMax), _aws = new(HostLimits.AwsStreamsMax);
    readonly Amount _streams = new(HostLimits.ContentStreamsMax);
    long _requests, _throttled;

    public long Requests => Volatile.Read(ref _requests);

    public long Throttled => Volatile.Read(ref _throttled);

    public int RunningCalls => _calls.Running + _scans.Running;

    public long OpenStreams => _streams.Used + _aws.Used;

    public void CountThrottled() => Interlocked.Increment(ref _throttled);

    public Refusal Busy(string what)
    {
        CountThrottled();
        return new(Refusal.Unavailable, $"{host.Name} has too many {what}; nothing was changed, so try again")
        {
            Reason = HostMessages.Busy,
        };
    }

    /// <summary>Delays the next read, so that flow control slows the host down.</summary>
    public ValueTask PaceAsync(HostFrame frame) => PauseAsync(_frames, Math.Max(frame.Bytes,
        frame.Kind is HostFrameKind.Log or HostFrameKind.Reply ? HostLimits.FrameCostMin : HostLimits.RequestCostMin));

    public ValueTask PaceContentAsync(long bytes) => PauseAsync(_content, bytes);

    /// <returns>Null if the host has too many.</returns>
    public IDisposable? TryOpen(HostStream kind) => Counted((kind == HostStream.Aws ? _aws : _streams).TryTake(1));

    /// <summary>Counts a request's memory until it is answered.</summary>
    public IDisposable Hold(HostFrame request)
        => _waiting.TryTake(Math.Max(request.Bytes, HostLimits.RequestCostMin)) is { } held ? Counted(held)!
            : throw Busy("open calls");

    /// <summary>A changed report costs a commit, and a change of the app on every member.</summary>
    public void RequireRate(bool isReport)
    {
        if (!(isReport ? _reports : _others).TryTake(1, services.Now))
            throw Busy("calls per second");
    }

    /// <param name="kind">One kind cannot take all slots.</param>
    /// <param name="bytes">The most that the request and its response take.</param>
    public ValueTask<IDisposable> EnterCallAsync(string kind, long bytes)
        => EnterAsync(_calls, services.Calls, kind, host.Pool, bytes);

    /// <inheritdoc cref="EnterCallAsync"/>
    public ValueTask<IDisposable> EnterScanAsync(string kind) => EnterAsync(_scans, services.Scans, kind, host.Pool, 0);

    /// <inheritdoc cref="EnterCallAsync"/>
    public ValueTask<IDisposable> EnterTransferAsync(string kind, long bytes)
        => EnterAsync(_transfers, services.Transfers, kind, $"{host.Pool}/{kind}", bytes);

    public static ValueTask PauseAsync(ActorSystem system, SharedBucket bucket, long cost)
        => bucket.Take(cost, system.Scheduler.MonotonicClock) is var pause && pause >= PauseMin
            ? new(system.Delay(pause)) : default;

    IDisposable? Counted(IDisposable? taken)
    {
        Interlocked.Increment(ref taken is null ? ref _throttled : ref _requests);
        return taken;
    }

    ValueTask PauseAsync(SharedBucket bucket, long cost) => PauseAsync(services.System, bucket, cost);

    async ValueTask<IDisposable> EnterAsync(SlotGate own, SlotGate shared, string kind, string share, long bytes)
    {
        var first = await own.EnterAsync(kind, bytes) ?? throw Busy("requests under way");
        if (await shared.EnterAsync(share, bytes) is { } second)
            return new Both(first, second);
        first.Dispose();
        throw Busy("requests under way, together with the other hosts");
    }

    public sealed class Both(IDisposable first, IDisposable second) : IDisposable
    {
        public void Dispose()
        {
            second.Dispose();
            first.Dispose();
        }
    }

    sealed class Amount(long max)
    {
        long _used;

        public long Used => Volatile.Read(ref _used);

        public Part? TryTake(long count)
        {
            if (Interlocked.Add(ref _used, count) <= max)
                return new(this, count);
            Interlocked.Add(ref _used, -count);
            return null;
        }

        public sealed class Part(Amount whole, long count) : IDisposable
        {
            public void Dispose() => Interlocked.Add(ref whole._used, -count);
        }
    }
}
