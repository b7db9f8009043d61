using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Callbacks from a <see cref="Group"/> to the layer that makes its channels reliable.</summary>
interface IGroupObserver
{
    /// <summary>Own messages must wait.</summary>
    bool IsHolding { get; }

    void OnSent(ulong id, ReadOnlySpan<byte> data);

    void OnRead(IdentityAddress from, ulong id);

    void OnAdded(IdentityAddress member);

    /// <summary>The member has missed messages. The whole roster precedes the next one sent to it.</summary>
    void OnBringingBack(IdentityAddress member, Instant now);
}
