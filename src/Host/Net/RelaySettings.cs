using System.Net;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Net;

/// <summary>The settings of a node that relays for others: <c>quil.p2p.relay</c>.</summary>
/// <param name="Allow">Peers that are served besides the members and their holders.</param>
/// <param name="BytesPerSecond">For all circuits and both directions together.</param>
sealed record RelaySettings(IPEndPoint Listen, IReadOnlyList<PeerId> Allow, int CircuitsMax, long BytesPerSecond);
