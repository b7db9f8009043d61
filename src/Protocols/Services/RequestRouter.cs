using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services;

/// <summary>The outputs of the request router, <see cref="RequestRouter"/>.</summary>
interface IRequestRouterOutput
{
    void Send(Bytes32 to, TableMessage message);

    /// <summary>Called exactly once for each call.</summary>
    void Reply(long ticket, Answer answer);

    /// <summary>A service threw an exception. Its changes are rolled back; other calls continue.</summary>
    void Failed(string what, Exception fault);
}

/// <summary>The request router of the service table: it owns this node's Raft replica and forwards calls to the leader,
/// or executes them if this node leads. Set the time with <see cref="At"/> before each input. After a batch of inputs
/// call <see cref="Flush"/>, then write the log.</summary>
sealed class RequestRouter
{
    /// <summary>The limit on this node's unanswered calls, and on the calls of all nodes queued at the
    /// leader.</summary>
    public const int CallsMax = 8_192;

    /// <summary>How long a call waits for a leader to be elected.</summary>
    public static readonly TimeSpan LeaderWaitMax = TimeSpan.FromSeconds(8);

    /// <summary>How long a call waits for its response: the longest poll plus transit time.</summary>
    public static readonly TimeSpan AnswerWaitMax = TimeSpan.FromSeconds(32);

    readonly TableLog _log;
    readonly Account _account;
    readonly Entropy _entropy;
    readonly IRequestRouterOutput _output;
    readonly RaftReplica _replica;
    readonly LeaderPlacement _placement;
    readonly SortedDictionary<long, (Call Call, TimeSpan Since)> _awaitingLeader = [];
    readonly SortedDictionary<long, TimeSpan> _sent = [];
    (Bytes32 Leader, long Term)? _route;
    RequestExecutor? _executor;
    Instant? _now;

    public RequestRouter(
        Bytes32 self, TableLog log, Account account, Entropy entropy, Random random, IRequestRouterOutput output)
    {
        (_log, _account, _entropy, _output) = (log, account, entropy, output);
        _replica = new RaftReplica(self, log, random, output.Send);
        Transfer = new LeadershipTransfer(_replica, log);
        _placement = new LeaderPlacement(_replica, log, Transfer);
    }

    public TableMembers Members
    {
        get => _replica.Members;
        set => _replica.Members = value;
    }

    public IReadOnlyList<Bytes32> Voters => _replica.Voters;

    internal LeadershipTransfer Transfer { get; }

    internal MajorityDistance Distance { get; set; } = MajorityDistance.Unknown;

    /// <summary>The level of this node's services.</summary>
    internal int Level { get; set; } = ChainLevel.Floor;

    /// <inheritdoc cref="RequestExecutor.ReadOnlyReason"/>
    internal string? ReadOnlyReason { get; set; }

    /// <summary>They apply while this node leads.</summary>
    internal QueueQuotas Quotas { get; set; } = QueueQuotas.Default;

    /// <inheritdoc cref="TableTransaction.Disks"/>
    internal IReadOnlyList<MemberDisk> Disks { get; set; } = [];

    /// <summary>The fingerprint of this node's root key.</summary>
    internal uint RootKey { get; set; }

    /// <summary>What is nearly full in this node's replica; null if nothing is.</summary>
    internal string? SpaceProblem => QueueSpace.Problem(LocalRows);

    /// <summary>For estimates: this node's replica may be stale, or have entries that never commit.</summary>
    internal TableTransaction LocalRows
        => new(_log.Rows, _account, null, _entropy, RowJson.Of) { Level = Level, Quotas = Quotas };

    /// <inheritdoc cref="RaftReplica.Recovered"/>
    internal ulong? Recovered => _replica.Recovered;

    /// <summary>The Raft leader; null while none is known.</summary>
    public Bytes32? Leader => _replica.LeaderState is null ? _replica.Leader?.Key : _replica.Self;

    /// <param name="now">Wall-clock time, for the services.</param>
    /// <param name="steady">Monotonic time, for timeouts.</param>
    public void At(Instant now, TimeSpan steady) => AtAgreed(now, steady);

    /// <param name="now">Null while there is no agreed time: no alarm fires, and no call may use the time.</param>
    internal void AtAgreed(Instant? now, TimeSpan steady) => (_now, _replica.Now) = (now, steady);

    /// <param name="ticket">A request id that this node has never used before.</param>
    public void Submit(long ticket, Call call)
    {
        if (_awaitingLeader.Count + _sent.Count >= CallsMax)
            _output.Reply(ticket, Answer.Unavailable("too many requests are waiting; try again"));
        else
            _awaitingLeader[ticket] = (call, _replica.Now);
    }

    /// <summary>Cancels a call whose client has disconnected, so that a long poll does not consume a message.</summary>
    public void Withdraw(long ticket)
    {
        if (_executor is not null)
            _executor.Cancel(_replica.Self, ticket);
        else if (_route is var (leader, term) && _sent.ContainsKey(ticket))
            _replica.Send(leader, new TableMessage.CancelRequest(term, ticket));
        Reply(ticket, Answer.Unavailable("the request was cancelled"));
    }

    public void On(Bytes32 from, TableMessage message)
    {
        if (!_replica.Knows(from) || Transfer.On(from, message))
            return;
        switch (message)
        {
            case TableMessage.ForwardRequest forward when _executor is not null && forward.Term == _log.Term
                && _replica.Now.Ticks - forward.Timestamp
                    < (TableLimits.Silence + TableLimits.TimeFor(forward.PayloadBytes)).Ticks:
                if (Decode(forward.Call, Call.Read) is { } call)
                    Execute(from, forward.Ticket, call);
                break;
            case TableMessage.ForwardRequest late:
                Reply(from, late.Ticket, Answer.Unavailable("the request did not reach the leader in time; try again"));
                break;
            case TableMessage.CancelRequest withdraw:
                _executor?.Cancel(from, withdraw.Ticket);
                break;
            case TableMessage.ForwardResponse answered:
                if (Decode(answered.Answer, Answer.Read) is { } answer)
                    Reply(answered.Ticket, answer);
                break;
            case TableMessage.Distance distance:
                _placement.On(from, distance);
                break;
            default:
                _replica.On(from, message);
                Reroute();
                break;
        }
    }

    internal void OnVerdict(StateVerdict verdict)
    {
        _replica.OnVerdict(verdict);
        Reroute();
    }

    /// <summary>The connection to a peer broke; messages in flight may be lost.</summary>
    public void OnGone(Bytes32 peer)
    {
        _replica.OnDisconnected(peer);
        Transfer.OnDisconnected(peer);
        _executor?.Cancel(peer, null);
        Reroute();
    }

    /// <summary>Every <see cref="TableLimits.Tick"/>.</summary>
    public void OnTick()
    {
        _replica.OnTick();
        Transfer.OnTick();
        _placement.RoundTrip = Distance.Steady;
        _placement.OnTick();
        Reroute();
        UpdateExecutor();
        _executor?.OnTick(_now, _replica.Now);
        foreach (var (ticket, _) in _awaitingLeader.Where(one => _replica.Now - one.Value.Since > LeaderWaitMax)
            .ToList())
        {
            Reply(ticket, Answer.Unavailable(Members.Active.Count > 0 && !_replica.Knows(_replica.Self)
                ? "this node is not a member of its network; send the request to a member"
                : _replica.Abstains
                    ? "no majority of the other members has confirmed this node's data; start them, or try again"
                : _log.Position == default && !Members.AreFounders
                    ? "the members have changed, so all of them must be up for the first request; try again"
                    : "no majority of the members is reachable; try again"));
        }
        foreach (var (ticket, _) in _sent.Where(one => _replica.Now - one.Value > AnswerWaitMax).ToList())
            Reply(ticket, RequestExecutor.OutcomeUnknown);
    }

    public void Flush()
    {
        Reroute();
        if (_route is var (leader, term) && _awaitingLeader.Count > 0 && !_replica.SuspectsLeader
            && !Transfer.PausesCalls)
        {
            foreach (var (ticket, (call, since)) in _awaitingLeader.ToList())
            {
                _awaitingLeader.Remove(ticket);
                _sent[ticket] = since;
                if (_executor is not null)
                    Execute(leader, ticket, call);
                else
                    _replica.Send(leader, new TableMessage.ForwardRequest(
                        term, _replica.Leader!.Value.Timestamp, ticket, Fields.Join(call.Write)));
            }
        }
        UpdateExecutor();
        _executor?.Work(_now, _replica.Now);
        Transfer.Flush(isDrained: _sent.Count == 0);
        Reroute();
    }

    void Execute(Bytes32 caller, long ticket, Call call)
    {
        if (call is { Service: DatabaseCalls.Service, Action: nameof(DatabaseCalls.Append) })
            _placement.OnCommit(caller);
        _executor!.Enqueue(caller, ticket, call);
    }

    void UpdateExecutor()
    {
        _executor?.Quotas = Quotas;
        _executor?.Disks = Disks;
        _executor?.ReadOnlyReason = ReadOnlyReason;
        _executor?.RootKey = RootKey;
        _executor?.HasFarMember = Distance.HasFarMember;
        _executor?.RaiseLevel(Level);
    }

    /// <summary>On a leader change, fails the calls in flight. They are never resent: only the client knows whether a
    /// retry is safe.</summary>
    void Reroute()
    {
        (Bytes32, long)? route = Leader is { } leader ? (leader, _log.Term) : null;
        if (route == _route)
            return;
        _executor?.End();
        foreach (var ticket in _sent.Keys.ToList())
        {
            if (_executor is null && _route is var (former, term))
                _replica.Send(former, new TableMessage.CancelRequest(term, ticket));
            Reply(ticket, RequestExecutor.OutcomeUnknown);
        }
        _route = route;
        _executor = _replica.LeaderState is { } lead
            ? new RequestExecutor(lead, Transfer, _account, _entropy, Reply, _output.Failed) : null;
    }

    void Reply(Bytes32 node, long ticket, Answer answer)
    {
        if (node == _replica.Self)
            Reply(ticket, answer);
        else
            _replica.Send(node, new TableMessage.ForwardResponse(_log.Term, ticket, Fields.Join(answer.Write)));
    }

    /// <summary>Raft carries calls and answers as bytes. A malformed one is dropped, like a lost message.</summary>
    static T? Decode<T>(byte[] bytes, CanonicalRead<T> read) where T : class
    {
        var reader = new CanonicalReader(bytes);
        var value = read(ref reader);
        return reader.Complete ? value : null;
    }

    void Reply(long ticket, Answer answer)
    {
        if (_sent.Remove(ticket) || _awaitingLeader.Remove(ticket))
            _output.Reply(ticket, answer);
    }
}
