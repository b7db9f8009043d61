using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ports;

/// <summary>The files of a home that are the same on all servers. A failure is a <see cref="Refusal"/>. Thread-safe.
/// </summary>
interface ISharedFiles
{
    /// <summary>What was stored last, or named by an invitation. It is kept in memory.</summary>
    MemberDirectory? Members { get; }

    void StoreMembers(MemberDirectory directory);

    /// <summary>The genesis, settings and secrets, for a new server.</summary>
    byte[] Export();

    /// <summary>The nodes' keys, by name.</summary>
    IReadOnlyDictionary<string, Bytes32> ReadNames();

    void AddNames(IReadOnlyList<ServerRow> servers);

    /// <summary>Stores a recovery, and makes the running node follow it.</summary>
    void Adopt(Recovery recovery, ulong head);
}
