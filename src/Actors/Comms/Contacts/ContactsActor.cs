using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms.Contacts;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Contacts;

/// <summary>Another member of the network.</summary>
/// <param name="IsHere">Connected and responsive.</param>
sealed record Contact(Card Card, PeerId Peer, bool IsHere)
{
    public IdentityAddress Address => Card.Identity.Address;
}

/// <summary>The contacts. Sent to /user/comms on every change after the first <see cref="WantContacts"/>.</summary>
/// <param name="IsMember">Whether this node is a contact of the others.</param>
sealed record ContactList(IReadOnlyList<Contact> Items, bool IsMember) : IDeadLetterSuppression
{
    /// <summary>Identities that contacts had before, with the keys of their nodes.</summary>
    internal IReadOnlyList<(IdentityAddress Address, Bytes32 Node)> Former { get; init; } = [];

    /// <summary>The contact that had this identity, if nobody has it now.</summary>
    internal Contact? SuccessorOf(IdentityAddress address)
        => Find(address) is null ? Items.FirstOrDefault(one => Former.Contains((address, one.Card.Node))) : null;

    public Contact? Find(IdentityAddress address) => Items.FirstOrDefault(contact => contact.Address == address);
}

sealed record WantContacts;

/// <summary>To the groups: this identity has a newer card, as it has after a restore.</summary>
sealed record CardRenewed(IdentityAddress Peer);

/// <summary>/user/comms/contacts: tracks the nodes that this one can message. Only members qualify, which bounds their
/// number. Idle until the node first chats. Any member can overwrite a card with an older one, so the newest card seen
/// is stored, and each node is asked for its own when it connects.</summary>
sealed class ContactsActor : EncryptedActor
{
    const string FormerPart = "former";
    const int FormerPerNodeMax = 8;

    static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(2);

    readonly NodeActors _node;
    readonly Bytes32 _own;
    readonly AtomFollower<KnownAtoms> _atoms;
    readonly Dictionary<Bytes32, Card> _cards = [];
    readonly List<(IdentityAddress Address, Bytes32 Node)> _former = [];
    readonly HashSet<PeerId> _answered = [];
    readonly List<CardRenewed> _renewed = [];
    Dictionary<PeerId, Bytes32>? _members;
    HashSet<PeerId> _here = [];
    ContactList? _told;
    bool _isWanted;

    ContactsActor(Vault vault, NodeActors node, ShardPlacement placement, Bytes32 own)
        : base(vault)
    {
        (_node, _own, _atoms) = (node, own, new(placement, static known => known));
        Command<WantContacts>(_ => Begin());
        Command<object>(
            message => message is LookDue or PeerIdentified or PeerSilent or PeerHeard, _ => Look());
        Command<PeerDisconnected>(gone =>
        {
            _here.Remove(gone.Peer);
            _answered.Remove(gone.Peer);
            Tell();
        });
        Command<PeerList>(peers =>
        {
            _here = [.. peers.Items.Where(static peer => peer.Silence is null).Select(static peer => peer.Id)];
            _node.Consensus.Tell(GetMembers.Instance);
        });
        Command<MembershipStatus>(OnMembers);
        Command<AtomsChanged>(changed =>
        {
            var wereHeard = _atoms.Now.AreHeard;
            if (_atoms.Take(changed.Shard, changed.Atoms) || wereHeard != _atoms.Now.AreHeard
                || (wereHeard && changed.Facts.Any(static fact => fact.Content.TypeIri == CardAtoms.Type)))
                Look();
        });
        Command<ResponseReceived>(answer =>
        {
            _answered.Add(answer.From);
            if (_members!.TryGetValue(answer.From, out var member))
                Learn(member, answer.Payload.Span);
            Tell();
        });
        // The next poll retries.
        Command<RequestFailed>(_ => { });
    }

    public override string PersistenceId => "comms/contacts";

    public static Props Props(Vault vault, NodeActors node, ShardPlacement placement, Bytes32 own)
        => NodeProps.Of(() => new ContactsActor(vault, node, placement, own));

    protected override void Restore(IReadOnlyDictionary<string, byte[]> parts, bool isLost)
    {
        foreach (var (name, part) in parts)
        {
            if (name == FormerPart)
            {
                _former.AddRange(Fields.Split(part, static (ref reader) => reader.List(
                    int.MaxValue, 2 * Bytes32.Length, static (ref r) => (new IdentityAddress(r.B32()), r.B32()))));
                continue;
            }
            var card = Fields.Split(part, Card.Read);
            _cards[card.Node] = card;
        }
    }

    void Begin()
    {
        if (_isWanted)
            return;
        _isWanted = true;
        foreach (var fact in (Type[])[
            typeof(PeerIdentified), typeof(PeerDisconnected), typeof(PeerSilent), typeof(PeerHeard)])
            Context.System.EventStream.Subscribe(Self, fact);
        _node.Shards.Tell(new SubscribeAtoms(Self));
        Timers.StartPeriodicTimer("look", new LookDue(), LookInterval);
    }

    void Look() => _node.Net.Tell(new GetPeers());

    void OnMembers(MembershipStatus standing)
    {
        if (standing.Members.Count == 0 || !_atoms.Now.AreHeard)
            return;
        _members = standing.Members.Select(static fact => fact.Member)
            .Where(static member => member.State is not (MemberState.Left or MemberState.Kicked))
            .ToDictionary(static member => PeerId.FromEd25519(member.PublicKey.ToArray()), static m => m.PublicKey);
        foreach (var (peer, member) in _members.OrderBy(static member => member.Value))
        {
            var card = Learn(member, CardAtoms.Find(_atoms.Now.ShardOf(Card.AddressOf(member))!, member));
            var isKnown = _answered.Contains(peer) && card?.Bundle.ExpiryMilliseconds > Now.UnixMilliseconds;
            if (!isKnown && _here.Contains(peer))
                _node.Net.Tell(PeerProtocols.ContactCard.Request(peer, new byte[1], LookInterval));
        }
        Tell();
    }

    Card? Learn(Bytes32 member, ReadOnlySpan<byte> bytes)
    {
        var known = _cards.GetValueOrDefault(member);
        if (Card.Newest(member, known, bytes) is not { } newest || ReferenceEquals(newest, known))
            return known;
        Put($"{member}", bytes);
        if (known is not null && member != _own)
        {
            if (known.Identity.Address != newest.Identity.Address)
                RememberFormer(known);
            _renewed.Add(new CardRenewed(newest.Identity.Address));
        }
        return _cards[member] = newest;
    }

    void RememberFormer(Card old)
    {
        if (_former.FindAll(one => one.Node == old.Node) is { Count: >= FormerPerNodeMax } earlier)
            _former.Remove(earlier[0]);
        _former.Add((old.Identity.Address, old.Node));
        Put(FormerPart, Fields.Join(writer =>
        {
            writer.Count(_former.Count);
            foreach (var (address, node) in _former)
            {
                writer.B32(address.Hash);
                writer.B32(node);
            }
        }));
    }

    void Tell()
    {
        if (_members is null)
            return;
        var list = new ContactList([..
            from member in _members
            let card = _cards.GetValueOrDefault(member.Value)
            where card is not null && member.Value != _own
            orderby member.Value
            select new Contact(card, member.Key, _here.Contains(member.Key))], _members.ContainsValue(_own))
        {
            Former = [.. _former],
        };
        if (_told?.IsMember == list.IsMember && _told.Items.SequenceEqual(list.Items))
            return;
        _told = list;
        WhenStored(() => Context.Parent.Tell(list));
        // After the list: until then a session discards what is sent to an identity that has come back.
        _renewed.ForEach(renewed => WhenStored(() => Context.Parent.Tell(renewed)));
        _renewed.Clear();
    }

    sealed record LookDue : IDeadLetterSuppression;
}
