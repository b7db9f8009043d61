using QuilActors.Actors.Chain;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Admin;

/// <summary>What /user/admin collected last, for readers on any thread: they look here instead of asking actors. Each
/// value is whole and immutable.</summary>
public sealed class AdminFeed
{
    readonly TaskCompletionSource<string> _chainStopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    volatile NodeVitals _vitals = NodeVitals.None;
    volatile bool _areShardsRead;
    volatile NodeStatus? _status;
    volatile EarningsView? _earnings;
    volatile IReadOnlyList<PeerView> _peers = [];
    volatile MembersView? _members;
    volatile TopicList? _topics;
    volatile IReadOnlyDictionary<string, long> _connectionEnds = new Dictionary<string, long>();
    volatile IReadOnlyList<DeadLetterView> _deadLetters = [];
    volatile IReadOnlyList<ReorgView> _reorgs = [];

    /// <summary>Null until the first collection.</summary>
    public NodeStatus? Status
    {
        get => _status;
        internal set => _status = value;
    }

    /// <summary>Each shard has read its journal since the start, and files are known.</summary>
    public bool AreShardsRead
    {
        get => _areShardsRead;
        internal set => _areShardsRead = value;
    }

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

    /// <summary>The newest ones since the start, newest first.</summary>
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

    /// <summary>Connections that ended or never came up, by cause.</summary>
    public IReadOnlyDictionary<string, long> ConnectionEnds
    {
        get => _connectionEnds;
        internal set => _connectionEnds = value;
    }

    /// <summary>Completes with the reason when the chain of this node stopped for good: only a new start goes on.
    /// </summary>
    public Task<string> ChainStopped => _chainStopped.Task;

    internal NodeVitals Vitals
    {
        get => _vitals;
        set => _vitals = value;
    }

    public EventRing Events { get; } = new();

    /// <summary>Whether it stopped because the members made two branches final.</summary>
    public bool IsForked { get; private set; }

    internal void StopChain(ChainStopped fact)
    {
        IsForked = fact.IsForked;
        _chainStopped.TrySetResult(fact.Reason);
    }

    /// <summary>Lines of the log, written by <see cref="LogFeed"/>. A ring of its own: a storm of lines pushes no fact
    /// out of the events.</summary>
    public EventRing Logs { get; } = new();

    /// <summary>Dead letters one by one.</summary>
    public EventRing Letters { get; } = new();
}
