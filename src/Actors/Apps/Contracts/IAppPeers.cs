using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Requests to other members, encrypted and authenticated with the cluster key. Thread-safe.</summary>
interface IAppPeers
{
    /// <summary>The sorted keys of the active members that respond and run apps, including this node if it is one.
    /// If there are none, it has only this node.</summary>
    IReadOnlyList<Bytes32> InReach { get; }

    /// <summary>Asks the connected active members, including this one. They are sorted by name.</summary>
    Task<ReportingMember[]> CollectReportsAsync();

    /// <summary>Delivers a <see cref="PeerRequest"/> to an actor class on a member, which may be this node.</summary>
    /// <param name="payload">At most 7 MiB, as is the response.</param>
    /// <param name="timeout">Capped at one minute.</param>
    /// <returns>Null if there was no response, in which case the request may have been carried out. A member that does
    /// not know this revision of the app yet fails at once.</returns>
    Task<PeerResponse?> AskAsync(
        Bytes32 member, DeployedApp app, string className, ReadOnlyMemory<byte> payload, TimeSpan timeout);
}
