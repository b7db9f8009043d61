using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Os.Table;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Keys;

/// <summary>The protocols that read or change an account's data. They are closed, in both directions, to a peer that
/// the key ring does not trust. It can still follow the chain, as anyone can.</summary>
static class MemberProtocols
{
    public static bool Allow(NodeKeyRing keys, PeerId peer, string protocol)
        => protocol is not (ReplicationLimits.ProtocolId or TableMessage.ProtocolId or AppPeerMessage.ProtocolId
            or AuditRequest.ProtocolId or StewardRequest.ProtocolId)
            || (peer.Ed25519Key() is { } key && keys.Trusts(key));
}
