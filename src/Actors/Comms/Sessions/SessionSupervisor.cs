using Akka.Actor;
using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Actors.Comms.Sessions;

/// <summary>/user/comms/sessions: one child per active peer and route. The two routes share nothing, so no receipt or
/// handshake on the mesh reveals a message sent through the mix.</summary>
sealed class SessionSupervisor : BackoffSupervisor
{
    const string MixEnding = "-mix";

    readonly Func<IdentityAddress, Route, Props> _props;
    readonly IActorRef _comms;
    readonly CommsSettings _settings;
    readonly ChildRegistry _roll;

    /// <summary>Messages sent to each child since it started. It is passivated only after it has seen all.</summary>
    readonly SortedDictionary<string, long> _given = new(StringComparer.Ordinal);
    ContactList? _contacts;

    SessionSupervisor(IdentityKeys keys, Vault vault, IActorRef comms, CommsSettings settings)
    {
        (_comms, _settings, _roll) = (comms, settings, new ChildRegistry(vault, "comms/sessions"));
        _props = (peer, route) => SessionActor.Props(keys, peer, route, vault, comms, settings);
        ReceiveAsync(Background.Handler<ChildRegistry.Load>(async _ =>
        {
            await _roll.LoadAsync();
            foreach (var name in _roll.Names)
                Wake(name);
        }));
        Receive<ContactList>(contacts =>
        {
            _contacts = contacts;
            foreach (var name in _given.Keys)
                Find(name)?.Tell(contacts);
        });
        ReceiveAsync(Background.Handler<SendPrivate>(send => HandAsync(NameOf(send.To, send.Route), send)));
        ReceiveAsync(Background.Handler<PacketCame>(came => HandAsync(NameOf(came.From, came.Route), came)));
        Receive<SessionIdle>(idle =>
        {
            if (_given.GetValueOrDefault(Sender.Path.Name) == idle.Seen && _given.Remove(Sender.Path.Name))
                Release(Sender.Path.Name);
        });
    }

    public static Props Props(IdentityKeys keys, Vault vault, IActorRef comms, CommsSettings settings)
        => NodeProps.Of(() => new SessionSupervisor(keys, vault, comms, settings));

    public static string NameOf(IdentityAddress peer, Route route) => $"{peer}{(route == Route.Mix ? MixEnding : "")}";

    protected override void OnStarted(string name, IActorRef child)
    {
        _given[name] = 0;
        if (_contacts is null)
            _comms.Tell(new WantContacts());
        else
            child.Tell(_contacts);
    }

    static IdentityAddress PeerOf(string name)
        => IdentityAddress.TryParse(name[..IdentityAddress.TextChars], out var peer, out var fault)
            ? peer
            : throw new InvalidDataException($"the session {name} has no peer: {fault}");

    IActorRef? Wake(string name) => Keep(name,
        () => _props(PeerOf(name), name.EndsWith(MixEnding, StringComparison.Ordinal) ? Route.Mix : Route.Mesh));

    async Task HandAsync(string name, object message)
    {
        if (!_roll.Names.Contains(name) && _roll.Names.Count >= _settings.SessionsMax)
        {
            if (message is SendPrivate send)
            {
                Sender.Tell(new PrivateRefused(send.Ticket, new(CommsError.RateLimited,
                    $"the limit of {_settings.SessionsMax} sessions is reached", "raise quil.comms.sessions-max")));
            }
            return;
        }
        await _roll.AddAsync(name);
        if (Wake(name) is not { } child)
            return;
        _given[name]++;
        child.Forward(message);
    }
}
