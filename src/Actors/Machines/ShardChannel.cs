using Akka.Actor;
using Akka.Remote;

namespace QuilActors.Actors.Machines;

/// <summary>The lifecycle callbacks of a shard channel.</summary>
sealed record LineEvents
{
    /// <summary>Receives the local end when it starts.</summary>
    public Action<IActorRef> Begun { get; init; } = static _ => { };

    /// <summary>The other machine has the shard's lease, under this epoch.</summary>
    public Action<long> Taken { get; init; } = static _ => { };

    /// <summary>The other machine wants to give the shard back.</summary>
    public Action Moves { get; init; } = static () => { };

    /// <summary>The channel has closed.</summary>
    public Action Ended { get; init; } = static () => { };
}

/// <summary>One end of a shard channel between two machines. Messages arrive complete and in order, or both ends close.
/// Akka.Remote alone may silently lose messages when a connection breaks.</summary>
sealed class ShardChannel : ReceiveActor, IWithTimers
{
    static readonly TimeSpan BeatEvery = TimeSpan.FromSeconds(1);

    /// <summary>Missed heartbeats after which the channel is closed.</summary>
    const int SilenceMax = 6;

    readonly Address _machine;
    readonly LineEvents _events;
    readonly List<ReadOnlyMemory<byte>> _parts = [];
    readonly Queue<LineWord> _early = new();
    IActorRef? _peer;
    IActorRef? _owner;
    ulong _sent;
    ulong _received;
    int _silence;

    ShardChannel(Address machine, LineEvents events)
    {
        (_machine, _events) = (machine, events);
        Receive<ChannelFragment>(OnFragment);
        Receive<LineWord>(word => SendFragments(word.Bytes));
        Receive<LineOwner>(owner =>
        {
            _owner = owner.Owner;
            while (_early.TryDequeue(out var word))
                _owner.Tell(word);
        });
        Receive<ShardTaken>(taken => OnPeer(taken, () => _events.Taken(taken.Epoch)));
        Receive<ShardMoves>(moves => OnPeer(moves, _events.Moves));
        Receive<LineClosed>(_ =>
        {
            _peer = null;
            Context.Stop(Self);
        });
        Receive<CloseLine>(_ => Context.Stop(Self));
        Receive<HeartbeatTick>(_ => OnBeat());
        Receive<AssociationEvent>(changed =>
        {
            if (changed is DisassociatedEvent or AssociationErrorEvent && _machine.Equals(changed.RemoteAddress))
                Context.Stop(Self);
        });
    }

    /// <summary>Creates the initiating end.</summary>
    public ShardChannel(ActorSelection machine, ShardWanted wanted, LineEvents events)
        : this(machine.Anchor.Path.Address, events)
        => machine.Tell(wanted, Self);

    /// <summary>Creates the accepting end.</summary>
    public ShardChannel(IActorRef asker, LineEvents events)
        : this(asker.Path.Address, events)
        => _peer = asker;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _events.Begun(Self);
        Timers.StartPeriodicTimer(HeartbeatTick.Instance, HeartbeatTick.Instance, BeatEvery);
        Context.System.EventStream.Subscribe(Self, typeof(AssociationEvent));
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _peer?.Tell(new LineClosed());
        _owner?.Tell(new LineEnded(), ActorRefs.NoSender);
        _events.Ended();
    }

    /// <summary>Forwards a local control message to the peer, or runs the callback for a remote one.</summary>
    void OnPeer(IMachineMessage message, Action heard)
    {
        if (Sender.Path.Address.HasLocalScope)
        {
            _peer?.Tell(message);
            return;
        }
        _peer = Sender;
        _silence = 0;
        heard();
    }

    void OnBeat()
    {
        if (++_silence > SilenceMax)
            Context.Stop(Self);
        else if (_peer is not null)
            SendFragments(default);
    }

    void SendFragments(ReadOnlyMemory<byte> word)
    {
        if (_peer is null)
            return;
        do
        {
            var part = word[..Math.Min(word.Length, ChannelFragment.BytesMax)];
            word = word[part.Length..];
            _peer.Tell(new ChannelFragment(++_sent, word.IsEmpty, part));
        }
        while (!word.IsEmpty);
    }

    void OnFragment(ChannelFragment part)
    {
        _silence = 0;
        _peer ??= Sender;
        if (part.Number != ++_received)
        {
            Context.Stop(Self);
            return;
        }
        if (part.Bytes.IsEmpty)
            return;
        _parts.Add(part.Bytes);
        if (!part.IsLast)
            return;
        var word = new LineWord(_parts.Count == 1 ? part.Bytes : Join());
        _parts.Clear();
        if (_owner is null) _early.Enqueue(word);
        else _owner.Tell(word);
    }

    byte[] Join()
    {
        var whole = new byte[_parts.Sum(static part => part.Length)];
        var length = 0;
        foreach (var part in _parts)
        {
            part.CopyTo(whole.AsMemory(length));
            length += part.Length;
        }
        return whole;
    }

    sealed class HeartbeatTick
    {
        public static readonly HeartbeatTick Instance = new();
    }
}
