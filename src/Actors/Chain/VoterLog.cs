using System.Buffers;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/voters: answers light clients and stores the <see cref="VoterTrail"/>, whose frames may
/// have been pruned. Its journal holds only the newest trail, and is empty until the members change.</summary>
sealed class VoterLog : EventSourcedActor, IInspectable, IStateHash
{
    const ulong CheckFrames = 16;

    readonly Genesis _genesis;
    readonly IActorRef _net;
    readonly SignatureScheme _signatures;
    readonly VoterWatch _watch;
    VoterTrail _stored = VoterTrail.None;
    SeatTrail _storedSeats = SeatTrail.None;
    FrameNode? _final, _head;
    byte[]? _encoded;

    /// <summary>The frame of the snapshot from which the chain started; 0 if it has all frames.</summary>
    ulong _startFrame;
    int _sources;
    bool _isServing, _isAsking;

    public VoterLog(ChainSettings settings)
    {
        (_genesis, _watch) = (settings.Genesis, new VoterWatch(settings.Genesis, settings.Signatures));
        (_net, _signatures) = (settings.Net, settings.Signatures);
        Recover<VoterTrail>(trail => _watch.Trail = _stored = trail);
        Recover<OpenTrail>(trail => (_watch.Trail, _watch.Seats) = (_stored, _storedSeats) = trail);
        // The chain's journal may have been ahead of this one.
        Command<ReelReady>(ready =>
        {
            _startFrame = ready.Begun?.Start.Root.Number ?? 0;
            Follow(BranchOf(ready));
        });
        Command<FollowHead>(head => Follow(head.Change.Applied));
        Command<FrameFinal>(final => _final = final.Node);
        Command<AnswerLight>(light => Sender.Tell(Answer(light.Query, light.Coins)));
        Command<RequestReceived>(_ => Sender.Tell(NeedsOlderLinks ? new RefuseRequest("the trail is incomplete")
            : new SendResponse(_encoded ??= Canonical.ToArray(new OpenTrail(_stored, _storedSeats)))));
        Command<ResponseReceived>(Inherit);
        Command<RequestFailed>(_ => _isAsking = false);
    }

    public override string PersistenceId => $"voters/{_genesis.ShortFilter}";

    protected override bool BeginsAnywhere => true;

    bool IsOpen => _head is { State.Validators.IsOpen: true };

    bool NeedsOlderLinks => IsOpen && _storedSeats.InheritedUpTo < _startFrame;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["trail"] = string.Join(' ', _stored.Links.Select(static link => link.Header.Number).Prepend(0UL)),
    };

    public void WriteState(IBufferWriter<byte> to)
    {
        _stored.Write(new CanonicalWriter(to));
        if (!_storedSeats.IsEmpty)
            _storedSeats.Write(new CanonicalWriter(to));
    }

    static Stack<FrameNode> BranchOf(ReelReady ready)
    {
        var branch = new Stack<FrameNode>();
        for (var node = ready.Head; node is not null; node = ready.Nodes.GetValueOrDefault(node.Header.ParentSelector))
            branch.Push(node);
        return branch;
    }

    void Follow(IEnumerable<FrameNode> nodes)
    {
        foreach (var node in nodes)
            _watch.On(_head = node);
        if (_head is { State.Validators: { IsOpen: true } validators })
            Exchange(validators.Committee.Keys, NeedsOlderLinks);
        else if (_head is { State: { PendingChanges.Changed: > 0 } state })
            Exchange([.. state.Voters.Select(static voter => voter.PublicKey)], HasMissedChange(_head));
        Store();
    }

    /// <summary>A snapshot has no trail, so a node that starts from one asks voters for the links before it.</summary>
    void Exchange(IReadOnlyList<Bytes32> seats, bool isIncomplete)
    {
        if (!_isServing)
            _net.Tell(PeerProtocols.Trail.ServedBy(Self));
        _isServing = true;
        if (!isIncomplete || _isAsking)
            return;
        _isAsking = true;
        var seat = seats[(int)(NodeRandomness.Of(Context.System).Random.Next() % (ulong)seats.Count)];
        _net.Tell(PeerProtocols.Trail.Request(PeerId.FromEd25519(seat.ToArray()), default, NetLimits.ResponseDeadline));
    }

    /// <summary>Whether the trail should have reached the present members by now. It is checked only now and then,
    /// since no member may have a better one.</summary>
    bool HasMissedChange(FrameNode head) => head.Number % CheckFrames == 0
        && head.State.Final > head.State.PendingChanges.Changed + CheckFrames
        && !head.State.Voters.SequenceEqual(_watch.Trail.Voters(_genesis));

    void Inherit(ResponseReceived response)
    {
        _isAsking = false;
        if (!Canonical.TryRead<OpenTrail>(response.Payload.Span, out var peer))
            return;
        if (peer.Founders.Links is [.., var last] && _stored.Links.All(own => own.Header.Number < last.Header.Number)
            && peer.Founders.Fault(_genesis, _signatures, static _ => true) is null)
            _watch.Trail = peer.Founders;
        if (IsOpen)
            _watch.Seats = _watch.Seats.Inherit(peer.Seats, _startFrame, _genesis, _signatures);
        if (IsOpen && ++_sources >= SeatTrail.Sources)
            _watch.Seats = _watch.Seats with { InheritedUpTo = _startFrame };
        Store();
    }

    void Store()
    {
        var next = new OpenTrail(_watch.Trail, _watch.Seats);
        if (next.Founders.Links.SequenceEqual(_stored.Links) && next.Seats == _storedSeats)
            return;
        Persist<object>(next.Seats.IsEmpty ? next.Founders : next, _ =>
        {
            (_stored, _storedSeats, _encoded) = (next.Founders, next.Seats, null);
            DeleteMessages(LastSequenceNr - 1);
        });
    }

    LightRead Answer(GetLight query, CoinIndex near)
    {
        if (_final is not { } final || final.Selector != query.Certificate.Source.Selector)
            return new LightRead(null);
        var founders = final.State.Validators.IsOpen ? _stored
            : _stored.To(new VoterLink(query.Certificate, final.Header, final.State.Ring), _genesis);
        var coins = near.At(final.State.Coins);
        return new LightRead(LightBalance.OfCoins(query.Certificate, final, coins.Of(query.Owner)), founders)
        { Final = final, Coins = coins, Seats = _storedSeats };
    }
}

/// <summary>Event of the <see cref="VoterLog"/> once consensus is open: both parts of the trail.</summary>
sealed record OpenTrail(VoterTrail Founders, SeatTrail Seats) : ICanonical<OpenTrail>
{
    public void Write(CanonicalWriter writer)
    {
        Founders.Write(writer);
        Seats.Write(writer);
    }

    public static OpenTrail Read(ref CanonicalReader reader)
        => new(VoterTrail.Read(ref reader), SeatTrail.Read(ref reader));
}
