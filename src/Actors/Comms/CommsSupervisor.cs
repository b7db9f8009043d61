using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Comms.Chat;
using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Comms.Groups;
using QuilActors.Actors.Comms.Identities;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Rollback;

namespace QuilActors.Actors.Comms;

/// <summary>/user/comms: supervises private messaging. Its children communicate through it, so each can restart
/// independently. Those that use the identity restart when it changes.</summary>
sealed class CommsSupervisor : BackoffSupervisor
{
    const string Identity = "identity", Contacts = "contacts", PreKeys = "prekeys", Post = "post";
    const string Sessions = "sessions", Groups = "groups", Chat = "chat";

    readonly NodePorts _ports;
    readonly Vault _vault;
    readonly NodeActors _node;
    IdentityKeys? _keys;
    ContactList? _contacts;
    IdentityLost? _lost;

    CommsSupervisor(NodePorts ports, Vault vault, NodeActors node)
    {
        (_ports, _vault, _node) = (ports, vault, node);
        Receive<IdentityInUse>(inUse => OnIdentity(inUse.Keys));
        // Their deadlines were computed from the old time.
        Receive<TimeStepped>(_ =>
        {
            if (_keys is { } keys)
                RestartParts(keys);
        });
        Receive<StateVerdict>(OnVerdict);
        Receive<IdentityLost>(lost => ForwardTo(Chat, _lost = lost));
        Receive<CardRenewed>(renewed => ForwardTo(Groups, renewed));
        Receive<ContactList>(contacts =>
        {
            _contacts = contacts;
            foreach (var name in (string[])[Post, Sessions, Chat])
                Find(name)?.Tell(contacts);
        });
        Receive<IIdentityMessage>(message => ForwardTo(Identity, message, isAsked: true));
        Receive<IGroupsMessage>(message => ForwardTo(Groups, message, isAsked: true));
        Receive<IChatMessage>(message => ForwardTo(Chat, message, isAsked: true));
        Receive<WantContacts>(message => ForwardTo(Contacts, message));
        Receive<IPreKeysMessage>(message => ForwardTo(PreKeys, message));
        Receive<IPostMessage>(message => ForwardTo(Post, message));
        Receive<ISessionsMessage>(message => ForwardTo(Sessions, message));
        Receive<PrivateReceived>(message => ForwardTo(message.Reader == Reader.Groups ? Groups : Chat, message));
        Receive<object>(message => message is GroupInfo or GroupReceived, message => ForwardTo(Chat, message));
        Receive<SessionLost>(lost =>
        {
            ForwardTo(Chat, lost);
            ForwardTo(Groups, lost);
        });
    }

    ShardPlacement Placement => new(_ports.Genesis.App, _ports.Genesis.ShardBits);

    public static Props Props(NodePorts ports, Vault vault, NodeActors node)
        => NodeProps.Of(() => new CommsSupervisor(ports, vault, node));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(TimeStepped));
        OnVerdict(RollbackStatus.Of(Context.System).Subscribe(Self));
    }

    /// <summary>No stored key is used before the node has checked its own records. A majority is not needed.</summary>
    void OnVerdict(StateVerdict verdict)
    {
        if (verdict.Check == StateCheck.Pending)
            return;
        Keep(Identity, () => IdentityActor.Props(_vault, _node.Consensus, _ports.Genesis, _ports.Identity));
        Keep(Contacts, () => ContactsActor.Props(_vault, _node, Placement, _ports.Identity.PublicKey));
    }

    protected override void OnStarted(string name, IActorRef child)
    {
        if (name is Sessions or Chat)
            child.Tell(new ChildRegistry.Load());
        if (name == Chat && _lost is not null)
            child.Tell(_lost);
        if (_contacts is not null && name is Post or Sessions or Chat or Contacts)
            child.Tell(name == Contacts ? new WantContacts() : _contacts);
    }

    void OnIdentity(IdentityKeys keys)
    {
        if (keys.Address == _keys?.Address)
            return;
        _keys = keys;
        RestartParts(keys);
    }

    void RestartParts(IdentityKeys keys)
    {
        var (self, settings) = (Self, _ports.Comms);
        foreach (var (name, props) in (ReadOnlySpan<(string, Func<Props>)>)[
            (PreKeys, () => PreKeyActor.Props(keys, _ports.Identity, _vault, _node, Placement)),
            (Post, () => PacketTransportActor.Props(keys, _vault.Entropy, _node.Net, _node.Mix)),
            (Sessions, () => SessionSupervisor.Props(keys, _vault, self, settings)),
            (Groups, () => GroupSupervisor.Props(keys, _vault, self, settings.Groups)),
            (Chat, () => ChatSupervisor.Props(new(keys.Address, _ports.Identity.Name), _vault, self, _node.Mix))])
        {
            Release(name);
            Keep(name, props);
        }
    }

    /// <param name="isAsked">The sender awaits a reply. Other messages are retried by their senders.</param>
    void ForwardTo(string name, object message, bool isAsked = false)
    {
        if (Find(name) is { } child)
            child.Forward(message);
        else if (isAsked)
            Sender.Tell(CommsNames.Starting(name));
    }
}
