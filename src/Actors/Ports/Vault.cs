using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Ports;

/// <summary>What an actor needs to store secrets.</summary>
/// <param name="MasterKey">32 bytes that wrap the key slots.</param>
[Secret]
sealed record Vault(IKeySlots Slots, ReadOnlyMemory<byte> MasterKey, Entropy Entropy)
{
    /// <summary>The persistence id for a name that contains a partner or a group.</summary>
    internal string StreamOf(string name) => HiddenStream.IdOf(MasterKey.Span, name);
}
