using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Actors.Comms;

/// <summary>Persistence ids and refusals that name an actor under /user/comms.</summary>
static class CommsNames
{
    /// <summary>The persistence id of one part of an identity's state.</summary>
    public static string IdOf(IdentityKeys keys, string part) => $"comms/{keys.Address.ToShortString()}/{part}";

    public static CommsRefused Starting(string name) => new(
        CommsError.NotReady, $"/user/comms/{name} is starting", "try again shortly; if this persists, see `quil log`");
}
