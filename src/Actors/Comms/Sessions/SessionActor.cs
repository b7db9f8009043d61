using Akka.Actor;
using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Sessions;

/// <summary>From a session to its parent: the session is idle and can be passivated.</summary>
/// <param name="Seen">The number of messages and packets that it has received.</param>
sealed record SessionIdle(long Seen);

/// <summary>To the chat: what was queued for this peer cannot be read any more.</summary>
sealed record SessionLost(IdentityAddress Peer);

/// <summary>Runs and persists one <see cref="Session"/>. A message is sent only after its ratchet step is durable, and
/// a receipt only after the message that it confirms is.</summary>
sealed class SessionActor : EncryptedActor, IInspectable
{
    const string PeerPart = "peer";

    /// <summary>Incoming handshakes that wait for the prekeys; initiators retry those that do not fit.</summary>
    const int CallsMax = 64;

    static readonly TimeSpan ShowAgainAfter = TimeSpan.FromSeconds(2);

    readonly IdentityKeys _keys;
    readonly IdentityAddress _address;
    readonly Route _route;
    readonly IActorRef _comms;
    readonly CommsSettings _settings;
    readonly Queue<Letter> _calls = [];
    readonly SortedDictionary<CommsError, long> _refusals = [];
    Session _session = null!;
    IdentityRecord? _peer;
    Contact? _contact;
    Instant? _timer;
    long _seen, _seenAtLook, _shown;
    Bytes32 _node;
    bool _isCalling, _isReplaced;

    SessionActor(
        IdentityKeys keys, IdentityAddress peer, Route route, Vault vault, IActorRef comms, CommsSettings settings)
        : base(vault)
    {
        (_keys, _address, _route, _comms, _settings) = (keys, peer, route, comms, settings);
        StreamName = $"comms/session/{SessionSupervisor.NameOf(peer, route)}";
        Input<SendPrivate>(OnSend);
        Input<PacketCame>(came =>
        {
            _seen++;
            OnPacket(came.Packet);
        });
        Input<ContactList>(OnContacts);
        Input<PrivateTaken>(taken => _session.Take(taken.Number));
        Input<HandshakeOutcome>(OnAnswered);
        Input<KeyFetched>(OnKeyFetched);
        Input<DeadlineDue>(_ => _timer = null);
        Input<ShowDue>(_ => _shown = 0);
        Command<LookDue>(_ =>
        {
            if (_seen == _seenAtLook && _session is { Unconfirmed: 0, Waiting: null })
                Context.Parent.Tell(new SessionIdle(_seen));
            _seenAtLook = _seen;
        });
    }

    public override string PersistenceId => HiddenId;

    private protected override string StreamName { get; }

    /// <param name="comms">Receives outgoing packets and delivered messages.</param>
    public static Props Props(
        IdentityKeys keys, IdentityAddress peer, Route route, Vault vault, IActorRef comms, CommsSettings settings)
        => NodeProps.Of(() => new SessionActor(keys, peer, route, vault, comms, settings));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["peer"] = _contact is { } contact ? $"{contact.Card.Name}, {(contact.IsHere ? "here" : "away")}" : null,
        ["ratchet"] = _session?.Ratchet is { } ratchet
            ? $"{ratchet.Suite}, {ratchet.Turns} turns, {ratchet.Sent} sent since, {ratchet.SkippedKeys} skipped keys"
            : null,
        ["without receipt"] = _session?.Unconfirmed,
        ["refused"] = _refusals.Select(static one => $"{one.Key}: {one.Value}"),
    };

    protected override void Restore(IReadOnlyDictionary<string, byte[]> parts, bool isLost)
    {
        parts = OwnedBy(_keys.Address.Hash, parts);
        _session = new Session(_route, _settings.OutboxMax, parts, Notes, Entropy, Now);
        if (parts.TryGetValue(PeerPart, out var peer))
            (_node, _peer) = Fields.Split(peer, static (ref reader) => (reader.B32(), IdentityRecord.Read(ref reader)));
        if (isLost)
            _comms.Tell(new SessionLost(_address));
        Timers.StartPeriodicTimer("look", new LookDue(), _settings.Idle);
    }

    private protected override void OnRolledBack() => _session.DropRatchets();

    protected override void Collect()
    {
        if (_isReplaced)
            _session.Abandon();
        var (packets, waiting) = (_session.Flush(Now), _session.Waiting);
        WhenStored(() =>
        {
            foreach (var packet in packets)
                _comms.Tell(new SendPacket(_address, _route, packet));
            Show(waiting);
        });
        // Each receipt moves the deadline; letting the timer fire early is cheaper than resetting it.
        if (_timer is null || _session.Deadline < _timer)
            Timers.SetDeadline(DeadlineDue.Instance, ref _timer, _session.Deadline, Now);
        if (_session.MustCall && !_isCalling && _contact is { } contact)
            Call(contact);
    }

    void OnSend(SendPrivate send)
    {
        _seen++;
        var sender = Sender;
        object answer = _session.Queue((byte)send.Reader, send.Data.Span) switch
        {
            null => new PrivateQueued(send.Ticket),
            CommsError.TooLarge => new PrivateRefused(send.Ticket, new(CommsError.TooLarge,
                $"the message exceeds the limit of {Session.MessageBytesMax} bytes", "send it in parts")),
            { } error => new PrivateRefused(send.Ticket, new(error,
                $"{_session.Unconfirmed} messages wait for {_contact?.Card.Name ?? _address.ToShortString()}",
                "the outbox is full; send more when that node is back online")),
        };
        WhenStored(() => sender.Tell(answer));
    }

    void OnContacts(ContactList contacts)
    {
        var contact = contacts.Find(_address);
        _isReplaced = contact is null && contacts.Items.Any(other => other.Card.Node == _node);
        // A new card may fix a handshake that failed with the old one.
        _isCalling &= ReferenceEquals(contact?.Card, _contact?.Card);
        _contact = contact;
        _session.OnPresence(_contact is { IsHere: true });
        if (contact is null)
            return;
        (_node, _peer) = (contact.Card.Node, contact.Card.Identity);
        Put(PeerPart, [.. _node.ToArray(), .. Fields.Join(_peer.Write)]);
    }

    void OnPacket(Packet packet)
    {
        if (packet is not Letter letter || !_session.IsNewCall(letter))
            Count(_session.On(packet, Now));
        else if (_peer is not null && _calls.Count < CallsMax)
        {
            _calls.Enqueue(letter);
            if (_calls.Count > 1)
                return;
            Background.Pipe(() => _comms.Ask<HandshakeOutcome>(new AcceptHandshake(_peer, letter), Deadlines.Write),
                Self, failure: _ => new HandshakeOutcome(null, CommsError.NotReady));
        }
    }

    void OnAnswered(HandshakeOutcome answer)
    {
        Letter[] calls = [.. _calls];
        _calls.Clear();
        Count(answer.Error);
        if (answer.Answered is { } answered)
            _session.OnAnswered(answered, Now);
        else
            _session.On(calls[0], Now);
        Array.ForEach(calls[1..], OnPacket);
    }

    void Call(Contact contact)
    {
        _isCalling = _route == Route.Mix || contact.IsHere;
        // Fetching a one-time key would reveal whom this node is about to write to.
        if (_route == Route.Mix)
            Self.Tell(new KeyFetched(null));
        else if (contact.IsHere)
        {
            Background.Pipe(() => _comms.Ask<object>(new FetchOneTimeKey(contact), Deadlines.Write), Self,
                success: KeyFetched.Of, failure: KeyFetched.Of);
        }
    }

    void OnKeyFetched(KeyFetched fetched)
    {
        _isCalling = false;
        if (!_session.MustCall || _contact is null)
            return;
        var error = Handshake.Call(_keys, _contact.Card.Bundle, fetched.Key, Entropy, Now, out var call);
        Count(error);
        if (error is null)
            _session.OnCall(call.Ratchet, call.Hello, Now);
        else
            _isCalling = true;
    }

    void Show(Delivery? waiting)
    {
        if (waiting is null || waiting.Number == _shown || _peer is null)
            return;
        _shown = waiting.Number;
        _comms.Tell(new PrivateReceived(_peer, _route, (Reader)waiting.Type, waiting.Data, waiting.Number));
        Timers.StartSingleTimer("show", new ShowDue(), ShowAgainAfter);
    }

    void Count(CommsError? error)
    {
        if (error is { } refused)
            _refusals[refused] = _refusals.GetValueOrDefault(refused) + 1;
    }

    /// <param name="Key">Null for a handshake without a one-time key.</param>
    sealed record KeyFetched(OneTimeKey? Key)
    {
        public static KeyFetched Of(object answer) => new(
            answer is ResponseReceived given && Canonical.TryRead<OneTimeKey>(given.Payload.Span, out var key)
                ? key
                : null);
    }

    sealed record DeadlineDue
    {
        public static DeadlineDue Instance { get; } = new();
    }

    sealed record ShowDue;

    sealed record LookDue;
}
