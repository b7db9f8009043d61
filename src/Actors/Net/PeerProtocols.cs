using System.Collections.Frozen;
using System.Text;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Comms.Contacts;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Discovery;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;
using static QuilActors.Actors.Net.PeerAudience;
using OpaqueProtocol = QuilActors.Actors.Net.PeerProtocol<
    QuilActors.Actors.Net.RequestParts, System.ReadOnlyMemory<byte>?>;

namespace QuilActors.Actors.Net;

/// <summary>The node's own protocols, each with its audience, limits and types. docs/reference/protocol.md has their
/// messages. A protocol is opaque if its client needs keys or state to encode and check them.</summary>
static class PeerProtocols
{
    const string OwnPrefix = "/quilactors/";
    const int Largest = NetLimits.MessageBytesMax;

    public static readonly PeerProtocol<HgRequest, HgReply?> Replication = new(
        ReplicationLimits.ProtocolId, Members, ReplicationLimits.RequestBytesMax, ReplicationLimits.RequestBytesMax,
        static request => request.EncodeParts(), static bytes => HgReply.TryRead(bytes, out var reply) ? reply : null)
    { KeepsStreams = true, IsTraced = true };

    /// <summary>The offer of a block link (<see cref="BlockLinks"/>), whose response is empty.</summary>
    public static readonly OpaqueProtocol BlockLink
        = Opaque(BlockLinkLimits.ProtocolId, Members, BlockLinks.OfferBytes, 1);

    public static readonly PeerProtocol<StewardRequest, StewardReport?> Steward = new(
        StewardRequest.ProtocolId, Members, StewardRequest.BytesMax, StewardReport.BytesMax,
        static request => request.Encode(), static bytes => StewardReport.Decode(bytes.Span));

    public static readonly PeerProtocol<PaymentRequest, WorkPayment?> Payments = new(
        PaymentRequest.ProtocolId, Members, PaymentRequest.BytesMax, WorkPayment.Bytes,
        static request => request.Encode(), static bytes => WorkPayment.Decode(bytes.Span));

    /// <summary>A channel of sealed <see cref="TableMessage"/> frames.</summary>
    public static readonly PeerProtocol Table = new(TableMessage.ProtocolId, Members) { IsTraced = true };

    /// <summary>A sealed <see cref="AppPeerMessage"/> each way.</summary>
    public static readonly OpaqueProtocol Apps
        = Opaque(AppPeerMessage.ProtocolId, Members, Largest, Largest) with { IsTraced = true };

    /// <summary>HTTP on dedicated connections, whose owner checks the audience.</summary>
    public static readonly PeerProtocol AppHttp = new("/quilactors/app-http/1", Members);

    /// <summary>The streams of a host's own connections, whose owner checks its key.</summary>
    public static readonly PeerProtocol Host = new("/quilactors/host/1", Anyone);

    /// <summary>A sealed <see cref="AuditRequest"/> and <see cref="AuditResponse"/>.</summary>
    public static readonly OpaqueProtocol Audit
        = Opaque(AuditRequest.ProtocolId, Members, AuditRequest.BytesMax, Largest);

    /// <summary>An empty request, answered with the load and the free space of the member's machine.</summary>
    public static readonly PeerProtocol<RequestParts, ServerUsage?> Usage = new("/quilactors/usage/1", Members,
        1, 16 << 10, static request => request, static bytes => ServerUsage.Decode(bytes.Span));

    /// <summary>An empty request, answered with whether the member can run volumes and stacks.</summary>
    public static readonly PeerProtocol<RequestParts, StackSupport?> Stacks = new("/quilactors/stacks/1", Members,
        1, 1, static request => request, static bytes => StackSupport.Decode(bytes.Span));

    /// <summary>One byte, answered with the member's health and its addresses for visitors.</summary>
    public static readonly PeerProtocol<RequestParts, ServerHealth?> Health = new("/quilactors/health/1", Members,
        1, ServerHealth.BytesMax, static request => request, static bytes => ServerHealth.Decode(bytes.Span))
    { KeepsStreams = true };

    /// <summary>A sealed <see cref="ArchiveRequest"/> and <see cref="ArchiveResponse"/>.</summary>
    public static readonly OpaqueProtocol Logs = Opaque("/quilactors/logs/1", Members, Largest, Largest);

    /// <summary>The text of a recovery file, which a server needs even before the chain has admitted it.</summary>
    public static readonly PeerProtocol<Recovery, Answer?> Evict = new(
        "/quilactors/evict/1", Peers, 64 << 10, 8 << 10,
        static recovery => Encoding.UTF8.GetBytes(recovery.ToJson()), JoinRequest.DecodeResponse);

    /// <summary>A new server has only its token.</summary>
    public static readonly PeerProtocol<JoinRequest, Answer?> Join = new(
        JoinRequest.ProtocolId, Anyone, JoinRequest.BytesMax, JoinRequest.ResponseBytesMax,
        static request => Canonical.ToArray(request), JoinRequest.DecodeResponse);

    /// <summary>Trust is derived from this protocol, so it cannot require any.</summary>
    public static readonly PeerProtocol<KeyRequest, KeyState?> Keys = new(
        KeyRequest.ProtocolId, Peers, KeyRequest.BytesMax, KeyRequest.BytesMax,
        static request => Canonical.ToArray(request),
        static bytes => Canonical.TryRead<KeyState>(bytes.Span, out var state) ? state : null);

    public static readonly PeerProtocol<WitnessRequest, WitnessReply?> Witness = new(
        WitnessRequest.ProtocolId, Peers, WitnessRequest.Bytes, WitnessReply.Bytes,
        static request => new(request.Encode()), static bytes => WitnessReply.Decode(bytes.Span));

    public static readonly PeerProtocol<SyncMessage, SyncMessage?> Sync = new(
        SyncMessage.ProtocolId, Peers, 64 << 10, FrameLimits.SyncBytesMax + (1 << 20),
        static request => request.ToArray(), static bytes => SyncMessage.TryRead(bytes.Span));

    public static readonly PeerProtocol<byte[], ClockReply?> Clock = new(
        ClockMessage.ProtocolId, Peers, ClockMessage.Bytes, ClockReply.BytesMax,
        static request => request, static bytes => ClockReply.Read(bytes.Span));

    /// <summary>A validator's empty request, answered with whether one of its registered addresses was reached.
    /// </summary>
    public static readonly PeerProtocol<RequestParts, bool?> Reachability = new("/quilactors/reach/1", Peers, 1, 1,
        static request => request, static bytes => bytes.Span is [<= 1 and var flag] ? flag == 1 : null);

    /// <summary>Finds the peers that are closest to a key.</summary>
    public static readonly PeerProtocol<ReadOnlyMemory<byte>, KadMessage?> Discovery = new(
        "/quilactors/kad/1.0.0", Peers, KadLimits.MessageBytesMax, KadLimits.MessageBytesMax,
        static key => KadMessage.Question(key.Span),
        static bytes => KadMessage.TryRead(bytes.Span, out var message) ? message : null);

    /// <summary>One identify message, without a response.</summary>
    public static readonly PeerProtocol DuplicateKey = new(DuplicateKeyDetector.ProtocolId, Anyone);

    /// <summary>A member's key, answered with its signed peer record.</summary>
    public static readonly OpaqueProtocol Locate = Opaque("/quilactors/locate/1", Peers, Bytes32.Length, 8 << 10);

    /// <summary>An empty request, answered with the signed history of voters and seats.</summary>
    public static readonly OpaqueProtocol Trail = Opaque("/quilactors/trail/1", Peers, 1, Largest);

    /// <summary>One byte, answered with the signed <see cref="Card"/>.</summary>
    public static readonly OpaqueProtocol ContactCard = Opaque("/quilactors/card/1", Peers, 1, Card.BytesMax);

    /// <summary>One byte, answered with a <see cref="OneTimeKey"/>.</summary>
    public static readonly OpaqueProtocol PreKey = Opaque("/quilactors/prekey/1", Peers, 1, OneTimeKey.Bytes);

    /// <summary>An encrypted packet of a private session.</summary>
    public static readonly OpaqueProtocol Session = Opaque("/quilactors/qa1/1", Peers, PacketCodec.BytesMax, 1);

    /// <summary>A message of the mixnet, whose rules set a lower limit.</summary>
    public static readonly OpaqueProtocol Mix = Opaque("/quilactors/mix/1", Peers, Largest, 1);

    /// <summary>A <see cref="HolderRequest"/>, which carries the account's credential.</summary>
    public static readonly OpaqueProtocol Holder
        = Opaque(HolderRequest.ProtocolId, Peers, HolderRequest.BytesMax, HolderResponse.BytesMax) with
        { KeepsStreams = true, IsTraced = true };

    /// <summary>The calls of <see cref="MarketWire"/>, whose answers carry proofs.</summary>
    public static readonly OpaqueProtocol Market
        = Opaque(MarketWire.ProtocolId, Anyone, MarketWire.RequestBytesMax, MarketWire.ResponseBytesMax);

    public static readonly FrozenDictionary<string, PeerProtocol> ById = ((PeerProtocol[])
    [
        Replication, Steward, Table, Apps, AppHttp, Audit, Keys, Witness, Sync, Clock, Discovery, DuplicateKey, Locate,
        Trail, ContactCard, PreKey, Session, Mix, Holder, Market, Usage, Payments, Evict, Join, Health, Logs,
        Reachability, Stacks, Host, BlockLink,
        .. Enumerable.Range(ChainLevel.Initial + 1, ChainLevel.Highest - ChainLevel.Initial).Select(Level),
    ]).ToFrozenDictionary(static protocol => protocol.Id);

    /// <summary>Announces a level. An empty request is answered with the highest one that the node supports.</summary>
    public static PeerProtocol<RequestParts, int?> Level(int level) => new(
        ChainLevel.ProtocolId(level), Peers, 1, 1,
        static request => request, static bytes => bytes.Span is [var highest] ? highest : null);

    /// <summary>An id of ours without a declaration is for members only. Those of libp2p, and of a program that embeds
    /// a node, are for all peers.</summary>
    public static PeerAudience AudienceOf(string id) => ById.GetValueOrDefault(id)?.Audience
        ?? (id.StartsWith(OwnPrefix, StringComparison.Ordinal) ? Members : Peers);

    public static bool Allow(NodeKeyRing keys, PeerId peer, string id)
        => AudienceOf(id) != Members || (peer.Ed25519Key() is { } key && keys.Trusts(key));

    /// <summary>Until a key is changed, the ring trusts every peer, since the cluster key is the credential. These
    /// protocols present none, so the peer must also be on the list of members.</summary>
    public static bool NeedsMembership(string id) => id == Health.Id || id == Usage.Id || id == Stacks.Id;

    static OpaqueProtocol Opaque(string id, PeerAudience audience, int requestBytesMax, int responseBytesMax)
        => new(id, audience, requestBytesMax, responseBytesMax, static request => request, static bytes => bytes);
}
