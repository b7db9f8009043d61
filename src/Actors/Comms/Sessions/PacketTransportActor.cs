using Akka.Actor;
using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Comms.Mix;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Sessions;

/// <summary>A message that /user/comms routes to <c>post</c>.</summary>
interface IPostMessage;

/// <summary>Not answered: the peer's receipt is the answer.</summary>
sealed record SendPacket(IdentityAddress To, Route Route, Packet Packet) : IPostMessage;

/// <summary>Answered as a <see cref="SendRequest"/> is.</summary>
sealed record FetchOneTimeKey(Contact Of) : IPostMessage;

/// <summary>A received packet, authenticated as coming from this contact.</summary>
sealed record PacketCame(IdentityAddress From, Route Route, Packet Packet) : ISessionsMessage;

/// <summary>/user/comms/post: carries packets to and from contacts, over their connection or through the mix.</summary>
sealed class PacketTransportActor : ReceiveActor, IInspectable
{
    /// <summary>Messages buffered until the contacts are known. Senders retry those that do not fit.</summary>
    const int EarlyMax = 64;

    static readonly byte[] OneByte = [0];

    readonly IdentityKeys _keys;
    readonly Entropy _entropy;
    readonly IActorRef _net, _mix;
    readonly Parcels _parcels;
    readonly Queue<(object Message, IActorRef Sender)> _early = [];
    Dictionary<IdentityAddress, (Contact Contact, PacketCodec? Codec)>? _contacts;
    long _refused;

    PacketTransportActor(IdentityKeys keys, Entropy entropy, IActorRef net, IActorRef mix)
    {
        (_keys, _entropy, _net, _mix) = (keys, entropy, net, mix);
        _parcels = new Parcels(keys.Agreement, SendMixed.BoxBytes);
        Receive<ContactList>(OnContacts);
        Receive<BatchMixed>(batch =>
        {
            // Every node does this: fetching cards only on receiving a box would reveal the recipient.
            if (_contacts is null)
                Context.Parent.Tell(new WantContacts());
            foreach (var packet in batch.Boxes.Select(box => _parcels.Unpack(box.Span)).OfType<byte[]>())
                Self.Tell(new Unpacked(packet));
        });
        Receive<object>(_ => _contacts is null, Hold);
        Receive<Unpacked>(unpacked => OnPacket(Route.Mix, unpacked.Bytes));
        Receive<RequestReceived>(OnRequest);
        Receive<SendPacket>(Send);
        Receive<FetchOneTimeKey>(
            fetch => net.Forward(PeerProtocols.PreKey.Request(fetch.Of.Peer, OneByte, Deadlines.Replica)));
        Receive<object>(message => message is ResponseReceived or RequestFailed, _ => { });
    }

    public static Props Props(IdentityKeys keys, Entropy entropy, IActorRef net, IActorRef mix)
        => NodeProps.Of(() => new PacketTransportActor(keys, entropy, net, mix));

    public IReadOnlyDictionary<string, object?> Inspect()
        => new Dictionary<string, object?> { ["contacts"] = _contacts?.Count, ["packets of strangers"] = _refused };

    protected override void PreStart()
    {
        _net.Tell(PeerProtocols.Session.ServedBy(Self));
        _net.Tell(PeerProtocols.PreKey.ServedBy(Self));
        Context.System.EventStream.Subscribe(Self, typeof(BatchMixed));
    }

    void Hold(object message)
    {
        Context.Parent.Tell(new WantContacts());
        if (_early.Count < EarlyMax)
            _early.Enqueue((message, Sender));
        else if (message is RequestReceived)
            Sender.Tell(new RefuseRequest(nameof(CommsError.NotReady)));
    }

    void OnContacts(ContactList list)
    {
        _contacts = list.Items.DistinctBy(static contact => contact.Address).ToDictionary(
            static contact => contact.Address,
            contact => (contact, _contacts?.GetValueOrDefault(contact.Address).Codec
                ?? PacketCodec.Between(_keys, contact.Card.Identity)));
        while (_early.TryDequeue(out var early))
            Self.Tell(early.Message, early.Sender);
    }

    void OnRequest(RequestReceived request)
    {
        if (request.ProtocolId == PeerProtocols.Session.Id)
        {
            // Reply before processing, so that neither the reply nor its timing reveals the outcome.
            Sender.Tell(new SendResponse(OneByte));
            OnPacket(Route.Mesh, request.Payload.Span);
        }
        else if (_contacts!.Values.FirstOrDefault(known => known.Contact.Peer == request.From).Contact is { } contact)
            Context.Parent.Forward(new GiveOneTimeKey(contact.Card.Node));
        else
            Sender.Tell(new RefuseRequest(nameof(CommsError.NotMember)));
    }

    void OnPacket(Route route, ReadOnlySpan<byte> bytes)
    {
        if (PacketCodec.SenderOf(bytes) is { } from
            && _contacts!.GetValueOrDefault(from).Codec?.Read(route, bytes) is { } packet)
            Context.Parent.Tell(new PacketCame(from, route, packet));
        else
            _refused++;
    }

    void Send(SendPacket send)
    {
        if (_contacts!.GetValueOrDefault(send.To) is not ({ } contact, { } codec))
            return;
        var bytes = codec.Write(send.Route, send.Packet);
        if (send.Route == Route.Mesh)
        {
            _net.Tell(PeerProtocols.Session.Request(contact.Peer, bytes, Deadlines.Replica));
            return;
        }
        foreach (var box in _parcels.Pack(contact.Card.Identity.AgreementKey, bytes, _entropy))
            _mix.Tell(new SendMixed(box) { IsReply = send.Packet is Receipt or Reset });
    }

    sealed record Unpacked(byte[] Bytes);
}
