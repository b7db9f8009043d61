using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Ports;

/// <summary>A thread-safe cache of what /user/admin last collected, which readers use instead of querying actors. Each
/// value is immutable and replaced atomically.</summary>
sealed class AdminFeed
{
    readonly TaskCompletionSource<string> _chainStopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    volatile NodeVitals _vitals = NodeVitals.None;
    volatile StorageStatusView _storage = new();
    volatile bool _areShardsRead;
    volatile Func<DateTimeOffset, IEnumerable<HealthIssue>>? _certificateIssues;
    volatile Func<IEnumerable<HealthIssue>>? _portIssues;
    volatile NodeStatus? _status;
    volatile EarningsView? _earnings;
    volatile IReadOnlyList<PeerView> _peers = [];
    volatile MembersView? _members;
    volatile TopicList? _topics;
    volatile IReadOnlyDictionary<string, long> _connectionEnds = new Dictionary<string, long>();
    volatile IReadOnlyList<DeadLetterView> _deadLetters = [];
    volatile IReadOnlyList<ReorgView> _reorgs = [];
    volatile IReadOnlyList<RelayView> _relays = [];
    volatile Func<IEnumerable<HealthIssue>>? _settingsIssues;
    volatile Func<string?>? _replacedLibrary;

    /// <inheritdoc cref="HealthFacts.ReplacedLibrary"/>
    internal Func<string?>? ReplacedLibrary
    {
        get => _replacedLibrary;
        set => _replacedLibrary = value;
    }

    /// <summary>Null unless the node follows shared settings.</summary>
    internal Func<IEnumerable<HealthIssue>>? SettingsIssues
    {
        get => _settingsIssues;
        set => _settingsIssues = value;
    }

    /// <summary>Checks the certificates in use at a given time; null if the node has none.</summary>
    internal Func<DateTimeOffset, IEnumerable<HealthIssue>>? CertificateIssues
    {
        get => _certificateIssues;
        set => _certificateIssues = value;
    }

    /// <summary>Lists the ports on which the node cannot listen; null if it has no gateways.</summary>
    internal Func<IEnumerable<HealthIssue>>? PortIssues
    {
        get => _portIssues;
        set => _portIssues = value;
    }

    /// <summary>Null until the first collection.</summary>
    public NodeStatus? Status
    {
        get => _status;
        internal set => _status = value;
    }

    /// <summary>Whether every shard has recovered from its journal and the files are known.</summary>
    public bool AreShardsRead
    {
        get => _areShardsRead;
        internal set => _areShardsRead = value;
    }

    /// <summary>The slots from one frame to the next, which are several while a server is idle.</summary>
    internal int SlotsPerFrame { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = 1;

    /// <summary>Null until the ledger answered.</summary>
    public EarningsView? Earnings
    {
        get => _earnings;
        internal set => _earnings = value;
    }

    public IReadOnlyList<PeerView> Peers
    {
        get => _peers;
        internal set => _peers = value;
    }

    /// <summary>Null until the chain was read.</summary>
    public MembersView? Members
    {
        get => _members;
        internal set => _members = value;
    }

    /// <summary>Newest first.</summary>
    public IReadOnlyList<DeadLetterView> DeadLetters
    {
        get => _deadLetters;
        internal set => _deadLetters = value;
    }

    /// <summary>Recent reorganisations, newest first.</summary>
    public IReadOnlyList<ReorgView> Reorgs
    {
        get => _reorgs;
        internal set => _reorgs = value;
    }

    /// <summary>The router's joined topics and one-bit masks, and its counts; null until it answered.</summary>
    public TopicList? Topics
    {
        get => _topics;
        internal set => _topics = value;
    }

    internal Net.BlockLinkCounts BlockLinks { get; } = new();

    /// <summary>Connections that ended or never came up, by cause.</summary>
    public IReadOnlyDictionary<string, long> ConnectionEnds
    {
        get => _connectionEnds;
        internal set => _connectionEnds = value;
    }

    /// <summary>Completes with the reason when the node's chain has stopped and needs a restart of the node.</summary>
    public Task<string> ChainStopped => _chainStopped.Task;

    internal NodeVitals Vitals
    {
        get => _vitals;
        set => _vitals = value;
    }

    /// <summary>The steward's newest report; written by /user/storage.</summary>
    internal StorageStatusView Storage
    {
        get => _storage;
        set => _storage = value;
    }

    /// <summary>The addresses at which peers can dial this node.</summary>
    internal IReadOnlyList<Multiaddr> Advertised
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = [];

    /// <summary>Written by /user/os/relay/sweeper.</summary>
    internal IReadOnlyList<RelayView> Relays
    {
        get => _relays;
        set => _relays = value;
    }

    /// <summary>Written by /user/reporter, as is <see cref="IsDrained"/>.</summary>
    internal IReadOnlyList<HealthIssue> AlertIssues
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = [];

    internal bool IsDrained { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The size of the stored logs and samples; written by /user/logs.</summary>
    internal long LogBytes { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public EventRing Events { get; } = new();

    /// <summary>Whether it stopped because the members made two branches final.</summary>
    public bool IsForked { get; private set; }

    /// <summary>The network runs at a level that this program does not support.</summary>
    internal bool IsOutdated { get; private set; }

    internal void StopChain(ChainStopped fact)
    {
        (IsForked, IsOutdated) = (fact.IsForked, fact.IsOutdated);
        _chainStopped.TrySetResult(fact.Reason);
    }

    /// <summary>Log lines from <see cref="LogFeed"/>. They have their own buffer so that a burst cannot evict other
    /// events.</summary>
    public EventRing Logs { get; } = new();

    /// <summary>Dead letters one by one.</summary>
    public EventRing Letters { get; } = new();

    /// <summary>The ids of the peers that are connected and not silent.</summary>
    internal HashSet<string> HeardPeers()
        => [.. Peers.Where(static peer => peer.SilentSeconds is null).Select(static peer => peer.Id)];
}
