namespace QuilActors.Actors.Contracts;

/// <summary>On the event stream: the address at which a router forwards this node's port has changed.</summary>
sealed record OwnAddressChanged;
