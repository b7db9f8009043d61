using System.Net;
using QuilActors.Actors.Comms;
using QuilActors.Actors.Comms.Mix;
using QuilActors.Actors.Net;
using QuilActors.Actors.Topics;
using QuilActors.Host.Net;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Vdf;
using QuilActors.Storage.Postgres;

namespace QuilActors.Host.Settings;

/// <summary>All settings of one node, checked. Other rooms see only what they are handed.</summary>
/// <param name="Listing">The same as rows, to be shown.</param>
public sealed record NodeSettings(
    IdentitySettings Node, JournalSettings Journal, P2pSettings P2p, VdfSettings Vdf, OsSettings Os,
    GatewaySettings Gateway, AdminSettings Admin, IReadOnlyList<ConfigEntryView> Listing, TopicsSettings Gossip,
    FilesSettings Files)
{
    /// <summary>Null where the node runs on one machine at a time, and others at most stand by.</summary>
    public ClusterSettings? Cluster { get; init; }

    public CommsSettings Comms { get; init; } = new();

    /// <summary>Null where the node's key alone opens its keystore.</summary>
    public string? PassphraseFile { get; init; }

    public MixSettings Mix { get; init; } = new();

    public MqttSettings Mqtt { get; init; } = new(null, []);

    /// <summary>Budgets of SPARQL.</summary>
    public required HgSettings Hg { get; init; }

    /// <summary>No setting: <c>quil lab</c> changes them while the node runs.</summary>
    public LinkFaults Links { get; init; } = new();
}

/// <summary>Who the node is and where its files are; all paths are absolute.</summary>
public sealed record IdentitySettings(
    string Name, string Data, string KeyFile, string GenesisFile, string ClusterKeyFile, string AccessKeyFile,
    LogLevelSetting LogLevel);

/// <summary>Least severity that is written to the log.</summary>
public enum LogLevelSetting
{
    Debug,
    Info,
    Warning,
    Error,
}

/// <summary>Where events are kept.</summary>
/// <param name="Postgres">Used with <see cref="JournalStoreSetting.Postgres"/> only.</param>
public sealed record JournalSettings(JournalStoreSetting Store, PostgresSettings Postgres)
{
    /// <summary>How much of the chain's past stays.</summary>
    public KeepRule Keep { get; init; } = KeepRule.All;
}

public enum JournalStoreSetting
{
    /// <summary>A file in the data folder, for one process.</summary>
    Sqlite,

    /// <summary>A database; machines with the same node key stand in for each other.</summary>
    Postgres,
}

/// <param name="Host">A name, an address, or the folder of a unix socket.</param>
/// <param name="PasswordFile">Null where the server asks for none.</param>
public sealed record PostgresSettings(
    string Host, int Port, string Database, string User, string? PasswordFile, PostgresTls Tls);

/// <summary>The peer network.</summary>
/// <param name="Bootstrap">Multiaddrs that end in <c>/p2p/&lt;id&gt;</c>.</param>
/// <param name="PeersWanted">With fewer peers, discovery dials those it found.</param>
/// <param name="Security">What connections are secured with, in the order of proposing.</param>
public sealed record P2pSettings(
    IPEndPoint Listen, IReadOnlyList<string> Bootstrap, int PeersMax, DiscoveryMode Discovery, int PeersWanted,
    IReadOnlyList<SecurityProtocol> Security)
{
    /// <summary>Where others are told to dial the node; empty: where it listens, and where peers see it.</summary>
    public IReadOnlyList<Multiaddr> Announce { get; init; } = [];
}

/// <summary>The delay function.</summary>
/// <param name="Profile">What the genesis must say; null for anything.</param>
/// <param name="Difficulty">What the genesis must say, in squarings of a frame; null for anything.</param>
/// <param name="Threads">Shared by the node's provers.</param>
/// <param name="ProofWorkers">Threads for one proof once its squarings are done.</param>
/// <param name="Path">The limb arithmetic.</param>
/// <param name="Slice">Squarings between two looks at a prover's mailbox.</param>
public sealed record VdfSettings(
    VdfProfile? Profile, uint? Difficulty, int Threads, int ProofWorkers, VdfPathSetting Path, int Slice,
    VdfVerifySettings Verify);

/// <param name="Workers">Threads.</param>
/// <param name="Mailbox">Proofs that wait; the next is answered Busy.</param>
/// <param name="DiscriminantCache">Derived discriminants kept.</param>
/// <param name="PeerBurst">Discriminants that a peer may have derived at once.</param>
/// <param name="PeerRefill">After which it may have one more.</param>
public sealed record VdfVerifySettings(
    int Workers, int Mailbox, int DiscriminantCache, int PeerBurst, TimeSpan PeerRefill);

public enum VdfPathSetting
{
    Auto,
    Mpn,
    Managed,
}

/// <param name="Replicas">Copies of each block, 1 to 7.</param>
public sealed record OsSettings(int Replicas);

public sealed record FilesSettings(GarbageSettings Gc)
{
    public QuotaSettings Quota { get; init; } = new(null, null);

    internal Actors.Shards.ScrubSettings Scrub { get; init; } = new();
}

/// <inheritdoc cref="Actors.Os.FilesQuota"/>
public sealed record QuotaSettings(long? Bytes, long? Objects);

/// <param name="Grace">How long blocks of deleted and overwritten objects stay for those who read them.</param>
public sealed record GarbageSettings(TimeSpan Grace);

/// <param name="Tls">Null where it has no port for HTTPS.</param>
public sealed record GatewaySettings(IPEndPoint Listen, TlsSettings? Tls = null);

/// <param name="CertificateFile">PEM, with its chain; null for one of the local authority.</param>
/// <param name="KeyFile">Null where the certificate's file has the key.</param>
/// <param name="Names">That one of the local authority holds for, beside loopback.</param>
public sealed record TlsSettings(
    IPEndPoint Listen, string? CertificateFile, string? KeyFile, IReadOnlyList<string> Names);

/// <param name="Listen">Null: over WebSocket only.</param>
/// <param name="Origins">Of the pages that may open that WebSocket.</param>
/// <param name="TlsListen">With the certificate of the gateway; null for none.</param>
public sealed record MqttSettings(IPEndPoint? Listen, IReadOnlyList<string> Origins, IPEndPoint? TlsListen = null);

/// <param name="Socket">Absolute path of the unix socket, mode 0600.</param>
/// <param name="AllowWrite">Whether actors may be told, stopped, restarted, suspended and resumed from outside.</param>
public sealed record AdminSettings(IPEndPoint Listen, string Socket, string TokenFile, bool AllowWrite);
