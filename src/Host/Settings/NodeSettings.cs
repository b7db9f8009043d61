using System.Net;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Topics;
using QuilActors.Gateways.Certificates;
using QuilActors.Host.Net;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Vdf;
using QuilActors.Storage.Postgres;

namespace QuilActors.Host.Settings;

/// <summary>The validated settings of a node. The host passes each other project only the part it needs.</summary>
/// <param name="Listing">The same settings as rows for display.</param>
sealed record NodeSettings(
    IdentitySettings Node, JournalSettings Journal, P2pSettings P2p, VdfSettings Vdf,
    GatewaySettings Gateway, AdminSettings Admin, IReadOnlyList<ConfigEntryView> Listing, TopicsSettings Gossip,
    FilesSettings Files)
{
    /// <summary>Null without a cluster: the node runs on one machine at a time, possibly with standbys.</summary>
    public ClusterSettings? Cluster { get; init; }

    public CommsSettings Comms { get; init; } = new();

    /// <summary>Null if the node key alone decrypts the keystore.</summary>
    public string? PassphraseFile { get; init; }

    public MixSettings Mix { get; init; } = new();

    public MqttSettings Mqtt { get; init; } = new(null, []);

    internal AppsSettings Apps { get; init; } = new(null, null, [], new());

    /// <summary>Null if no certificates are ordered.</summary>
    internal AcmeSettings? Acme { get; init; }

    /// <summary>The TLS ports for clients.</summary>
    internal IEnumerable<IPEndPoint> TlsListeners
        => new[] { Gateway.Tls?.Listen, Mqtt.TlsListen, Apps.TlsListen, Admin.TlsListen }.OfType<IPEndPoint>();

    internal HolderSettings Holder { get; init; } = HolderSettings.Default;

    /// <summary>Null unless the process is a host.</summary>
    internal string? HostStateFile { get; init; }

    /// <summary>Whether it has the network's keys and a journal.</summary>
    internal bool IsMember => !Holder.IsStandalone && HostStateFile is null;

    internal ValidatorSettings Validator { get; init; } = new(null, [], false);

    internal TracingSettings? Tracing { get; init; }

    internal LogSettings Logs { get; init; } = new();

    internal QueueQuotas Queues { get; init; } = QueueQuotas.Default;

    internal AuditSettings Audit { get; init; } = new();

    internal DnsSettings Dns { get; init; } = new();

    internal EncryptionSettings Encryption { get; init; } = new();

    internal StewardSettings Steward { get; init; } = new();

    /// <summary>Null if the node's host cannot restart it.</summary>
    internal SettingsReload? Reload { get; init; }

    /// <summary>Restarts the time limit that the node's host sets for a stop; null if there is none.</summary>
    internal Action? ExtendStop { get; init; }

    /// <summary>Budgets of SPARQL.</summary>
    public required HgSettings Hg { get; init; }

    /// <summary>Injected network faults. They are not configured: <c>quil lab</c> sets them at run time.</summary>
    public LinkFaults Links { get; init; } = new();
}

/// <summary>The node's name, files and log level. All paths are absolute.</summary>
sealed record IdentitySettings(
    string Name, string Data, string KeyFile, string GenesisFile, string ClusterKeyFile, string AccessKeyFile,
    LogLevelSetting LogLevel);

/// <summary>The lowest severity that is logged.</summary>
enum LogLevelSetting
{
    Debug,
    Info,
    Warning,
    Error,
}

/// <summary>Where events are kept.</summary>
/// <param name="Postgres">Used with <see cref="JournalStoreSetting.Postgres"/> only.</param>
sealed record JournalSettings(JournalStoreSetting Store, PostgresSettings Postgres)
{
    /// <summary>The retention rule for old frames.</summary>
    public KeepRule Keep { get; init; } = KeepRule.All;
}

enum JournalStoreSetting
{
    /// <summary>A file in the data folder, for one process.</summary>
    Sqlite,

    /// <summary>A shared database, which allows failover between machines with the same node key.</summary>
    Postgres,
}

/// <param name="Host">A name, an address, or the folder of a unix socket.</param>
/// <param name="PasswordFile">Null if the server needs no password.</param>
sealed record PostgresSettings(
    string Host, int Port, string Database, string User, string? PasswordFile, PostgresTls Tls);

/// <summary>The peer network.</summary>
/// <param name="Bootstrap">Multiaddrs that end in <c>/p2p/&lt;id&gt;</c>.</param>
/// <param name="PeersWanted">Discovery dials new peers while fewer than this are connected.</param>
/// <param name="Security">Security protocols in order of preference.</param>
sealed record P2pSettings(
    IPEndPoint Listen, IReadOnlyList<string> Bootstrap, int PeersMax, DiscoveryMode Discovery, int PeersWanted,
    IReadOnlyList<SecurityProtocol> Security)
{
    /// <summary>Advertised addresses. If empty, the listening addresses and those observed by peers.</summary>
    public IReadOnlyList<Multiaddr> Announce { get; init; } = [];

    /// <summary>False if the node takes no direct inbound connections; <see cref="Listen"/> is then unused.</summary>
    internal bool IsListening { get; init; } = true;

    /// <summary>The relays at which the node keeps reservations, each with its peer id.</summary>
    internal IReadOnlyList<Multiaddr> Relays { get; init; } = [];

    /// <summary>Null unless the node relays for others.</summary>
    internal RelaySettings? Relay { get; init; }
}

/// <summary>Settings of the verifiable delay function (VDF).</summary>
/// <param name="Profile">The profile that the genesis must have; null accepts any.</param>
/// <param name="Difficulty">The squarings per frame that the genesis must have; null accepts any.</param>
/// <param name="Threads">Shared by the node's provers.</param>
/// <param name="ProofWorkers">Threads for one proof once its squarings are done.</param>
/// <param name="Path">The big-integer implementation.</param>
/// <param name="Slice">Squarings that a prover does before it checks its mailbox.</param>
sealed record VdfSettings(
    VdfProfile? Profile, uint? Difficulty, int Threads, int ProofWorkers, VdfPathSetting Path, int Slice,
    VdfVerifySettings Verify);

/// <param name="Workers">Verifier threads.</param>
/// <param name="Mailbox">Proofs that may be queued; further ones are answered with Busy.</param>
/// <param name="DiscriminantCache">The number of cached discriminants.</param>
/// <param name="PeerBurst">Size of each peer's token bucket for deriving discriminants.</param>
/// <param name="PeerRefill">The time in which that bucket gains one token.</param>
sealed record VdfVerifySettings(
    int Workers, int Mailbox, int DiscriminantCache, int PeerBurst, TimeSpan PeerRefill);

enum VdfPathSetting
{
    Auto,
    Mpn,
    Managed,
}

sealed record FilesSettings(GarbageSettings Gc)
{
    public QuotaSettings Quota { get; init; } = new(null, null);

    internal ScrubSettings Scrub { get; init; } = new();
}

/// <inheritdoc cref="Actors.Ports.FilesQuota"/>
sealed record QuotaSettings(long? Bytes, long? Objects);

/// <param name="Grace">How long blocks of deleted and overwritten objects are kept for running downloads.</param>
sealed record GarbageSettings(TimeSpan Grace);

/// <param name="Tls">Null disables HTTPS.</param>
sealed record GatewaySettings(IPEndPoint Listen, TlsSettings? Tls = null)
{
    /// <summary>If true, <see cref="Listen"/> is unused.</summary>
    internal bool IsPlainOff { get; init; }

    internal IPEndPoint? PlainListen => IsPlainOff ? null : Listen;

    /// <summary>That of <see cref="Tls"/>, if it is set. The other TLS ports also use it without.</summary>
    internal CertificateSettings Certificate
    {
        get => Tls is null ? field : new(Tls.CertificateFile, Tls.KeyFile, Tls.Names);
        init;
    } = new(null, null, []);

    /// <summary>Null accepts S3 requests that are signed for any region.</summary>
    internal string? Region { get; init; }

    internal bool AcceptsSignatureV2 { get; init; } = true;

    internal IReadOnlyList<IPNetwork> TrustedProxies { get; init; } = [];

    /// <summary>Host names below it are buckets. In lower case; null for none.</summary>
    internal string? Domain { get; init; }
}

/// <param name="CertificateFile">PEM with the chain; null uses a certificate from the local CA.</param>
/// <param name="KeyFile">Null if the certificate file contains the key.</param>
/// <param name="Names">Names for the local CA's certificate, in addition to loopback.</param>
sealed record TlsSettings(
    IPEndPoint Listen, string? CertificateFile, string? KeyFile, IReadOnlyList<string> Names);

/// <param name="Listen">Null: over WebSocket only.</param>
/// <param name="Origins">Web origins that may open the WebSocket.</param>
/// <param name="TlsListen">MQTT over TLS with the gateway's certificate; null disables it.</param>
sealed record MqttSettings(IPEndPoint? Listen, IReadOnlyList<string> Origins, IPEndPoint? TlsListen = null)
{
    internal int SubscriptionsMax { get; init; } = Protocols.Services.Mqtt.MqttLimits.SubscriptionsMax;
}

/// <param name="Socket">Absolute path of the unix socket, mode 0600.</param>
/// <param name="AllowWrite">Enables changes to actors, the journal, shard placement and cluster machines.</param>
sealed record AdminSettings(IPEndPoint Listen, string Socket, string TokenFile, bool AllowWrite)
{
    internal bool TrustsNetworkTokens { get; init; }

    /// <summary>If true, <see cref="Listen"/> is unused.</summary>
    internal bool IsPlainOff { get; init; }

    internal IPEndPoint? PlainListen => IsPlainOff ? null : Listen;

    /// <summary>Null disables HTTPS.</summary>
    internal IPEndPoint? TlsListen { get; init; }
}
