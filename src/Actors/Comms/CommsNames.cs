using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Comms.Chat;
using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Comms.Groups;
using QuilActors.Actors.Comms.Identities;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Rollback;

namespace QuilActors.Actors.Comms;

/// <summary>Persistence ids and refusals that name an actor under /user/comms.</summary>
static class CommsNames
{
    /// <summary>The persistence id of one part of an identity's state.</summary>
    public static string IdOf(IdentityKeys keys, string part) => $"comms/{keys.Address.ToShortString()}/{part}";

    public static CommsRefused Starting(string name) => new(
        CommsError.NotReady, $"/user/comms/{name} is starting", "try again shortly; if this persists, see `quil log`");
}
