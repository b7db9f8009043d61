using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>The counters with which a <see cref="HostSessionActor"/> holds its host to the <see cref="HostLimits"/>,
/// over all its connections. A request over a limit is a <see cref="Refusal"/> with the reason
/// <see cref="HostMessages.Busy"/>.</summary>
sealed class HostQuota(HostRow host, HostSlots slots)
{
    readonly TokenBucket _frames = new(HostLimits.FrameBytesPerSecond, HostLimits.FrameBytesPerSecond / 8);
    readonly TokenBucket _reports = new(HostLimits.ReportsPerSecond, HostLimits.ReportsPerSecond * 20);
    readonly TokenBucket _others = new(HostLimits.OtherCallsPerSecond, HostLimits.OtherCallsPerSecond * 10);
    readonly HashSet<StreamTicket> _content = [], _aws = [], _tunnels = [];

    /// <summary>The serial of the app for whose snapshot a stream keeps room.</summary>
    readonly Dictionary<StreamTicket, long> _rooms = [];
    long _calls, _heldBytes;

    public long Requests { get; private set; }

    public long Throttled { get; private set; }

    public int OpenStreams => _content.Count + _aws.Count + _tunnels.Count;

    public static long CostOf(HostFrame frame) => Math.Max(frame.Bytes,
        frame.Kind is HostFrameKind.Log or HostFrameKind.Reply ? HostLimits.FrameCostMin : HostLimits.RequestCostMin);

    public static Refusal Busy(HostRow host, string what)
        => new(Refusal.Unavailable, $"{host.Name} has too many {what}; nothing was changed, so try again")
        {
            Reason = HostMessages.Busy,
        };

    public void CountThrottled() => Throttled++;

    /// <returns>How long to delay the next read, so that flow control slows the host down.</returns>
    public TimeSpan PayForFrames(long bytes, TimeSpan now) => _frames.Take(bytes, now);

    /// <returns>False if the host has too many.</returns>
    public bool TryOpen(StreamTicket stream)
    {
        var (open, max) = StreamsLike(stream);
        if (open.Count >= max)
        {
            Throttled++;
            return false;
        }
        Requests++;
        Invariant.Require(open.Add(stream), "a stream is opened once");
        return true;
    }

    /// <summary>The stream need not have been admitted.</summary>
    public void Close(StreamTicket stream)
    {
        StreamsLike(stream).Open.Remove(stream);
        _rooms.Remove(stream);
        RequireBalance();
    }

    /// <summary>A second reservation allows for one that a broken connection still holds.</summary>
    public void Reserve(StreamTicket stream, long serial)
    {
        if (_rooms.Values.Count(one => one == serial) > 1)
            throw Refuse("snapshots of one app");
        Invariant.Require(_content.Contains(stream) && _rooms.TryAdd(stream, serial), "an open stream reserves once");
    }

    /// <summary>Counts a call's memory until it is released.</summary>
    /// <returns>The bytes that were counted.</returns>
    public long Hold(HostFrame request)
    {
        var bytes = CostOf(request);
        if (_heldBytes + bytes > HostLimits.WaitingBytesMax)
            throw Refuse("open calls");
        (_calls, _heldBytes) = (_calls + 1, _heldBytes + bytes);
        Requests++;
        return bytes;
    }

    public void Release(long heldBytes)
    {
        (_calls, _heldBytes) = (_calls - 1, _heldBytes - heldBytes);
        RequireBalance();
    }

    /// <summary>A changed report costs a commit, and a change of the app on every member.</summary>
    public void RequireRate(bool isReport, TimeSpan now)
    {
        if (!(isReport ? _reports : _others).TryTake(1, now))
            throw Refuse("calls per second");
    }

    (HashSet<StreamTicket> Open, int Max) StreamsLike(StreamTicket stream) => stream.Kind switch
    {
        HostStream.Aws => (_aws, HostLimits.AwsStreamsMax),
        HostStream.Tunnel => (_tunnels, HostLimits.TunnelsMax),
        _ => (_content, HostLimits.ContentStreamsMax),
    };

    Refusal Refuse(string what)
    {
        Throttled++;
        return Busy(host, what);
    }

    /// <summary>Only the member's own tasks give back, and each frees its slot first.</summary>
    void RequireBalance()
    {
        Invariant.Require(_calls >= 0 && _heldBytes >= 0, "a host's quota is never below zero");
        Invariant.Require(_calls > 0 || _heldBytes == 0, "a host without calls holds no memory");
        Invariant.Require(_content.Count > 0 || _rooms.Count == 0, "a host without streams reserves no room");
        Invariant.Require(_calls + _content.Count > 0 || slots.IsIdle, "a host without requests has no slot");
    }
}
