using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Schedules;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Services;

/// <summary>The dependencies of /user/os/services.</summary>
[Secret]
sealed record ServicesSettings(NodePorts Ports, IActorRef Net, IActorRef Consensus, IActorRef Shards)
{
    public Account Account { get; } = new(Ports.Genesis.FirstFilter, Ports.ClusterKey) { Keys = Ports.Keys };
}

/// <summary>To /user/os. Answer: <see cref="CallAnswered"/>.</summary>
[Secret]
sealed class MakeCall(Call call)
{
    const int Waiting = 0, Submitted = 1, Withdrawn = 2;

    // Shared by the client and the table, because a message that withdraws the call would queue behind it.
    int _state;

    public Call Call => call;

    internal bool IsSubmitted => Volatile.Read(ref _state) == Submitted;

    internal bool TrySubmit() => Interlocked.CompareExchange(ref _state, Submitted, Waiting) != Withdrawn;

    internal bool TryWithdraw() => Interlocked.CompareExchange(ref _state, Withdrawn, Waiting) != Submitted;
}

/// <summary>To /user/os: cancel this call, since its client has disconnected.</summary>
[Secret]
sealed record WithdrawCall(MakeCall Made);

[Secret]
sealed record CallAnswered(Answer Answer) : IDeadLetterSuppression;

[Secret]
sealed record FromReplica(Bytes32 Key, TableMessage Message) : IDeadLetterSuppression;

[Secret]
sealed record ToReplica(Bytes32 Key, TableMessage Message) : IDeadLetterSuppression;

sealed record ReplicaGone(Bytes32 Key) : IDeadLetterSuppression;

/// <summary>/user/os/services: the parent of the <see cref="TableActor"/> and its Raft transport. The service table
/// starts lazily: if it has a journal, or on the first call or message from another replica.</summary>
sealed class ServicesActor : BackoffSupervisor, IHasBriefTurns
{
    readonly ServicesSettings _settings;
    readonly Dictionary<PeerId, ReplicaSendQueue> _sendQueues = [];

    /// <summary>Readers that wait until it is known whether the table has a journal; null afterwards.</summary>
    List<IActorRef>? _early = [];
    bool _hasTable;

    ServicesActor(ServicesSettings settings)
    {
        _settings = settings;
        Receive<JournalFound>(found =>
        {
            _ = found.HasEvents ? Table() : null;
            (var early, _early) = (_early, null);
            early?.ForEach(Read);
        });
        Receive<StateVerdict>(OnVerdict);
        // Once the chain has removed a revoked member, an empty table could start only with all the others.
        Receive<KeysChanged>(_ => Table());
        Receive<ReadTable>(_ => Read(Sender));
        Receive<MakeCall>(call =>
        {
            // A diagnosis must not start the table.
            if (call.Call.Action == ScheduleRoles.ListExceptions && !_hasTable && _early is null)
                Sender.Tell(new CallAnswered(Answer.Of(ScheduleRoles.OfEmptyTable())));
            else if (Table() is { } table)
                table.Forward(call);
            else
                Sender.Tell(TableActor.Stopped);
        });
        Receive<GetTableHealth>(get =>
        {
            if (Find("table") is { } table) table.Forward(get);
            else Sender.Tell(new TableHealth(LacksLeader: _hasTable));
        });
        Receive<GetLocalTable>(get =>
        {
            if (Find("table") is { } table) table.Forward(get);
            else Sender.Tell(new LocalTable(null, null));
        });
        Receive<GetServerRows>(get => Find("table")?.Forward(get));
        Receive<LeaveTable>(leave =>
        {
            if (Find("table") is { } table) table.Forward(leave);
            else Sender.Tell(new LeavingTable(IsTransferring: false, []));
        });
        Receive<WithdrawCall>(withdraw => Table()?.Tell(withdraw));
        Receive<FindHub>(find => Sender.Tell(new HubFound(Keep("mqtt", () => HubActor.Props(settings, find)))));
        Receive<ToReplica>(Send);
        Receive<FrameReceived>(OnFrame);
        Receive<ChannelOpened>(opened => _sendQueues.GetValueOrDefault(opened.Peer)?.OnOpened(opened.Channel));
        Receive<FramesWritten>(written => _sendQueues.GetValueOrDefault(written.To)?.OnLeft(written.FrameBytes));
        Receive<FrameDropped>(dropped => _sendQueues.GetValueOrDefault(dropped.To)?.OnLeft(dropped.FrameBytes));
        Receive<ChannelFailed>(failed => OnBroken(failed.Peer, isOurs: true));
        Receive<ChannelClosed>(closed => OnBroken(closed.Peer, closed.Outbound));
    }

    public static Props Props(ServicesSettings settings) => NodeProps.Of(() => new ServicesActor(settings));

    protected override void PreStart()
    {
        _settings.Net.Tell(new RegisterChannelHandler(TableMessage.ProtocolId, Self, TableLimits.MessageBytesMax));
        Background.Pipe(() => Context.System.Events().Journal!.Highest(TableActor.Id).AsTask(), Self,
            success: highest => new JournalFound(highest > 0), failure: _ => new JournalFound(true));
        Context.System.EventStream.Subscribe(Self, typeof(KeysChanged));
        OnVerdict(RollbackStatus.Of(Context.System).Subscribe(Self));
    }

    // A learner's empty journal does not show that the services were never used.
    void OnVerdict(StateVerdict verdict)
    {
        if (verdict.IsLearner(StateParts.Table))
            Table();
    }

    IActorRef? Table()
    {
        _hasTable = true;
        return Keep("table", () => TableActor.Props(_settings));
    }

    void Read(IActorRef reader)
    {
        if (_early is not null)
            _early.Add(reader);
        else if (!_hasTable)
            reader.Tell(new TableSeen(null));
        else if (Table() is { } table)
            table.Tell(new ReadTable(), reader);
        else
            reader.Tell(new TableSeen(null, TableActor.Stopped.Answer.Message));
    }

    void Send(ToReplica send)
    {
        var peer = PeerId.FromEd25519(send.Key.ToArray());
        if (!_sendQueues.TryGetValue(peer, out var line))
        {
            _sendQueues[peer] = line = new ReplicaSendQueue(peer);
            _settings.Net.Tell(new OpenChannel(peer, [TableMessage.ProtocolId], Self));
        }
        var frame = _settings.Account.Wrap(
            send.Message.Encode(), _settings.Ports.Identity.PeerId, _settings.Ports.RandomBytes.Invoke);
        if (send.Message.AnnouncesNext)
            line.Announce(frame);
        else
            line.Send(frame, send.Message.IsOfCall);
    }

    void OnFrame(FrameReceived frame)
    {
        if (frame.From.Ed25519Key() is { } key
            && _settings.Account.Unwrap(frame.Frame.Span, frame.From) is { } plain
            && TableMessage.Decode(plain) is { } message)
            Table()?.Tell(new FromReplica(key, message));
        frame.Release();
    }

    void OnBroken(PeerId peer, bool isOurs)
    {
        if ((isOurs ? _sendQueues.Remove(peer) : _sendQueues.ContainsKey(peer)) && peer.Ed25519Key() is { } key)
            Table()?.Tell(new ReplicaGone(key));
    }

    sealed record JournalFound(bool HasEvents);
}
