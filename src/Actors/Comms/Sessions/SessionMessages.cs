using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Actors.Comms.Sessions;

/// <summary>A message that /user/comms routes to <c>sessions</c>.</summary>
interface ISessionsMessage;

/// <summary>Which part of a node reads a private message.</summary>
enum Reader : byte
{
    Chat = 0,
    Groups = 4,
}

/// <summary>Up to 256 KiB for another identity. Answered by <see cref="PrivateQueued"/> or
/// <see cref="PrivateRefused"/>, or not at all when the session fails meanwhile.</summary>
/// <param name="Ticket">Comes back in the answer.</param>
sealed record SendPrivate(IdentityAddress To, Route Route, Reader Reader, ReadOnlyMemory<byte> Data, long Ticket)
    : ISessionsMessage;

/// <summary>The message is journaled. It will be delivered in order for its peer and route, however long the peer is
/// offline, unless either node changes its identity first.</summary>
sealed record PrivateQueued(long Ticket);

sealed record PrivateRefused(long Ticket, CommsRefused Why);

/// <summary>A received message, redelivered until the Sender gets <see cref="PrivateTaken"/>. Only then is the next one
/// for this peer and route delivered, so a reader must store what it cannot use yet and detect duplicates.</summary>
sealed record PrivateReceived(
    IdentityRecord From, Route Route, Reader Reader, ReadOnlyMemory<byte> Data, long Number);

/// <summary>The reader has stored or refused it: the session erases it.</summary>
sealed record PrivateTaken(long Number) : Akka.Event.IDeadLetterSuppression;
