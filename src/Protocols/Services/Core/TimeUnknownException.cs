using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services;

/// <summary>A call needed the time while it was unknown. Unlike a <see cref="Refusal"/>, which a batch may catch for
/// one of its entries, this rolls back the whole transaction.</summary>
sealed class TimeUnknownException() : InvalidOperationException(UnknownTime.Message);
