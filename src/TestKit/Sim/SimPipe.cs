using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim;

/// <summary>One direction of a TCP-like connection: segments arrive in order or not at all. Lost ones are
/// retransmitted, a partition or frozen peer holds them all, and a long stall closes the sender's end.</summary>
sealed class SimPipe(SimNetwork net, SimConnection from, SimConnection to)
{
    /// <summary>TCP's maximum segment size on Ethernet.</summary>
    const int PacketBytes = 1_460;

    static readonly TraceName SegmentName = new(nameof(Segment));
    static readonly long StallMaxTicks = TimeSpan.FromSeconds(30).Ticks;
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(10));

    readonly LinkState _link = net.LinkOf(from.Process.Node.Index, to.Process.Node.Index);
    readonly Queue<Segment> _held = new();
    readonly Queue<Segment> _repeated = new();
    int _bytesThrough;

    /// <summary>The unused space in the last packet that got through.</summary>
    (long At, int Bytes) _room;
    TimeSpan _repeatAfter = Pauses.First;
    long _lastArrival;
    long _stalledSince = -1;
    int _retries;

    bool IsStalled => _stalledSince >= 0;

    bool LosesSome => _link.Loss is > 0 and < 1;

    public void Send(Segment segment)
    {
        segment.Pipe = this;
        if (!LosesSome && _repeated.Count == 0)
        {
            Pass(segment);
            return;
        }
        _repeated.Enqueue(segment);
        if (_repeated.Count == 1)
            Repeat();
    }

    void Pass(Segment segment)
    {
        var settings = _link.Settings;
        var arrival = _link.ArrivalOf(segment.Size, net.World.Ticks);
        for (var retry = Pauses.First; settings.Loss is > 0 and < 1 && _link.Random.Chance(settings.Loss);
            retry = Pauses.After(retry))
            arrival += retry.Ticks;
        _lastArrival = Math.Max(_lastArrival, arrival);
        net.World.Push(_lastArrival, segment);
    }

    /// <summary>Models heavy loss: retransmits each packet with head-of-line blocking until the fault ends. As in TCP,
    /// simultaneous or queued writes share packets.</summary>
    void Repeat()
    {
        var now = net.World.Ticks;
        for (; _repeated.TryPeek(out var segment); _bytesThrough = 0)
        {
            _bytesThrough += _room.At == now ? _room.Bytes : 0;
            for (_room = default; _bytesThrough < segment.Size; _bytesThrough += PacketBytes)
            {
                if (LosesSome && _link.Random.Chance(_link.Loss))
                {
                    net.World.Push(now + _repeatAfter.Ticks, new WorldAction(Repeat));
                    _repeatAfter = Pauses.After(_repeatAfter);
                    return;
                }
                _repeatAfter = Pauses.First;
            }
            _room = (now, _bytesThrough - segment.Size);
            Pass(_repeated.Dequeue());
        }
    }

    public void Arrive(Segment segment)
    {
        if (from.IsDropped || to.IsDropped)
            return;
        if (IsStalled)
            _held.Enqueue(segment);
        else if (CanPass())
            Hand(segment);
        else
        {
            _held.Enqueue(segment);
            _stalledSince = net.World.Ticks;
            _retries = 0;
            Retry();
        }
    }

    /// <summary>Total loss counts as a partition.</summary>
    bool CanPass() => _link.Settings.Loss < 1 && _link.Loss < 1 && !net.IsBlocked(_link.From, _link.To)
        && net.World.Nodes[_link.To].Process is not null;

    void Retry()
    {
        var wait = Pauses.At(_retries++).Ticks;
        net.World.Push(net.World.Ticks + wait, new WorldAction(() =>
        {
            if (CanPass())
                Release();
            else if (net.World.Ticks - _stalledSince < StallMaxTicks)
                Retry();
            else
                GiveUp("timed out");
        }));
    }

    void Release()
    {
        _stalledSince = -1;
        while (!IsStalled && _held.TryDequeue(out var segment))
            Hand(segment);
    }

    void GiveUp(string reason)
    {
        _held.Clear();
        if (!from.Process.IsDead)
            from.Process.WhenAwake(() => from.End(reason));
    }

    void Hand(Segment segment)
    {
        var process = to.Process;
        if (process.IsDead || to.IsOver)
        {
            // The receiving process, restarted or not, does not know this connection and answers with a reset.
            if (segment.Kind != SegmentKind.Close)
                Answer();
            return;
        }
        net.World.Record(_link.To, TraceKind.Net, SegmentName, segment.TraceHash);
        if (process.IsPaused)
            PutOff(process, segment);
        else
            to.Receive(segment);
    }

    void PutOff(SimProcess process, Segment segment) => process.WhenAwake(() => to.Receive(segment));

    void Answer()
    {
        var back = net.LinkOf(_link.To, _link.From);
        net.World.Push(back.ArrivalOf(0, net.World.Ticks), new WorldAction(() =>
        {
            if (!net.IsBlocked(_link.To, _link.From))
                GiveUp("reset by the peer");
        }));
    }
}

/// <summary>A unit of transfer on a <see cref="SimPipe"/>, which is also its own arrival event.</summary>
sealed class Segment(SegmentKind kind, int stream) : SimEvent
{
    const int HeaderBytes = 12;

    public SegmentKind Kind => kind;

    public int Stream => stream;

    public ReadOnlyMemory<byte> Bytes { get; init; }

    public IReadOnlyList<string>? Protocols { get; init; }

    /// <summary>The reason for a close or reset, or the negotiated protocol.</summary>
    public string? Reason { get; init; }

    public int Credit { get; init; }

    public SimPipe? Pipe { get; set; }

    public int Size => HeaderBytes + Bytes.Length;

    public ulong TraceHash => Bytes.Length > 0 ? Trace.HashOf(Bytes.Span) : (ulong)kind << 32 ^ (uint)stream;

    public override void Happen() => Pipe!.Arrive(this);
}
