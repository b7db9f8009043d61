using Akka.Actor;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Mix;

/// <summary>The dependencies of /user/mix.</summary>
sealed record MixPorts(
    NodeIdentity Identity, SignatureScheme Signatures, Entropy Entropy, IActorRef Net, IActorRef Chain);
