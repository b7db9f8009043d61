using System.Globalization;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services;

/// <summary>Executes the calls of all nodes and the alarms serially on the Raft leader, for one term. Every response,
/// including an error, waits until the state that it read is committed.</summary>
sealed class RequestExecutor(
    RaftLeader lead, LeadershipTransfer transfer, Account account, Entropy entropy,
    Action<Bytes32, long, Answer> reply, Action<string, Exception> failed)
{
    const int AlarmsPerTickMax = 256;
    const int AlarmRetryMs = 60_000;

    /// <summary>Placing an app among many hosts takes as long as this many ordinary alarms.</summary>
    const int PlanAlarmWeight = 4;

    readonly Queue<PendingCall> _new = [];
    readonly SortedDictionary<string, List<PendingCall>> _polls = new(StringComparer.Ordinal);
    readonly SortedSet<string> _woken = new(StringComparer.Ordinal);
    readonly AlarmReview _review = new();
    readonly HostHeartbeats _heartbeats = new();
    Instant? _now;
    TimeSpan _steady;
    TimeSpan? _unknownSince;
    int _level = ChainLevel.Floor;

    public static Answer OutcomeUnknown { get; } = new([.. UnknownMark], Refusal.Unavailable,
        "no majority of the members confirmed the request; it may or may not have been carried out");

    public QueueQuotas Quotas { get; set; } = QueueQuotas.Default;

    public IReadOnlyList<MemberDisk> Disks { get; set; } = [];

    /// <summary>While it is set, no alarm fires, and a call that changes rows is refused with this text.</summary>
    public string? ReadOnlyReason { get; set; }

    /// <inheritdoc cref="TableTransaction.RootKey"/>
    public uint RootKey { get; set; }

    public bool HasFarMember { get; set; }

    /// <summary>Calls wait, in their order, while the time has been unknown only briefly.</summary>
    bool AwaitsTime => _steady - _unknownSince < UnknownTime.WaitMax;

    long Elapsed => (long)(_steady - lead.ElectedAt).TotalMilliseconds;

    /// <summary>The output of <see cref="OutcomeUnknown"/>. Other refusals have none.</summary>
    static ReadOnlySpan<byte> UnknownMark => """{"Reason":"OutcomeUnknown"}"""u8;

    public static bool IsOutcomeUnknown(Answer answer) => UnknownMark.SequenceEqual(answer.Output);

    /// <summary>The level is stored, so that it does not fall under a later leader whose chain lags behind.</summary>
    public void RaiseLevel(int level)
    {
        var stored = lead.Rows[TableTransaction.LevelKey] is { } text
            ? int.Parse(text, CultureInfo.InvariantCulture) : 0;
        _level = Math.Max(_level, Math.Max(level, stored));
        if (_level == stored)
            return;
        var tx = Begin(null);
        tx.Put(TableTransaction.LevelKey, (long)_level);
        if (stored < ChainLevel.Floor)
            DatabaseRetention.BeginGrace(tx);
        Commit(tx, static _ => { });
    }

    public void Enqueue(Bytes32 node, long ticket, Call call)
    {
        if (_new.Count < RequestRouter.CallsMax)
            _new.Enqueue(new PendingCall(node, ticket, call));
        else
            reply(node, ticket, Answer.Unavailable("too many requests are waiting; try again"));
    }

    /// <param name="ticket">Null cancels all calls of that node.</param>
    public void Cancel(Bytes32 node, long? ticket)
    {
        foreach (var pending in Open().Where(one => one.Node == node && one.Ticket == (ticket ?? one.Ticket)))
            pending.IsWithdrawn = true;
    }

    public void End()
    {
        foreach (var pending in Open())
            reply(pending.Node, pending.Ticket, OutcomeUnknown);
    }

    public void OnTick(Instant? now, TimeSpan steady)
    {
        SetTime(now, steady);
        if (AwaitsTime)
            return;
        if (now is not null && !lead.IsBacklogged && ReadOnlyReason is null
            && HostPresence.IsDue(_heartbeats, Elapsed))
            SweepHosts();
        for (var rung = 0; now is not null && rung < AlarmsPerTickMax && !lead.IsBacklogged && FireAlarm() is { } kind;)
            rung += kind == ProcessRows.Alarm ? PlanAlarmWeight : 1;
        foreach (var (topic, polls) in _polls)
        {
            polls.RemoveAll(poll => (poll.IsWithdrawn || poll.Until <= steady) && Run(poll) is null);
            // Messages can become visible just because time has passed.
            _woken.Add(topic);
        }
    }

    public void Work(Instant? now, TimeSpan steady)
    {
        SetTime(now, steady);
        if (lead.IsBacklogged)
            lead.Flush();
        while (!AwaitsTime && !lead.IsBacklogged && _new.TryDequeue(out var pending))
        {
            if (Run(pending) is { } topic && !_polls.TryAdd(topic, [pending]))
                _polls[topic].Add(pending);
        }
        if (transfer.PausesCalls && !AwaitsTime)
        {
            foreach (var polls in _polls.Values)
                polls.RemoveAll(poll => transfer.IsDraining(poll.Node) && Run(poll) is null);
        }
        while (!AwaitsTime && _woken.Min is { } topic)
        {
            if (_polls.TryGetValue(topic, out var polls))
            {
                polls.RemoveRange(0, polls.TakeWhile(poll => Run(poll) is null).Count());
                if (polls.Count == 0)
                    _polls.Remove(topic);
            }
            _woken.Remove(topic);
        }
        lead.Flush();
    }

    void SetTime(Instant? now, TimeSpan steady)
        => (_now, _steady, _unknownSince) = (now, steady, now is null ? _unknownSince ?? steady : null);

    IEnumerable<PendingCall> Open() => _polls.Values.SelectMany(polls => polls).Concat(_new);

    /// <returns>The topic on which the call long-polls; null if it has a response.</returns>
    string? Run(PendingCall pending)
    {
        if (pending.Until is null)
            lead.AnnounceBusy(pending.Call.Input.Length);
        var tx = Begin(pending.Call);
        Answer answer;
        try
        {
            answer = pending.IsWithdrawn ? OutcomeUnknown : ServiceDispatcher.Respond(tx, pending.Call);
            if (answer.Output.Length > TableLimits.CallBytesMax || IsTooLarge(tx))
                throw new Refusal(Refusal.Invalid, "the request or its response is too large; use a smaller batch");
            tx.Flush();
            if (ReadOnlyReason is { } reason && tx.Changes.Count > 0)
                (tx, answer) = (Begin(null), IsQuery(pending.Call) ? answer : Answer.Unavailable(reason));
        }
        catch (TimeUnknownException unknown)
        {
            (tx, answer) = (Begin(null), Answer.Unavailable(unknown.Message));
        }
        catch (Refusal refusal)
        {
            (var waits, tx, answer) = (tx.Waits, Begin(null), refusal.Answer);
            tx.Waits = waits;
        }
        catch (Exception fault)
        {
            failed($"{pending.Call.Service}:{pending.Call.Action}", fault);
            (tx, answer) = (Begin(null), new Answer([], Refusal.Failed, "the leader failed; see its log"));
        }
        if (tx.Waits is var (topic, span) && (pending.Until ??= _steady + span) > _steady
            && !transfer.IsDraining(pending.Node))
        {
            if (tx.Changes.Count > 0)
                Commit(tx, static _ => { });
            return topic;
        }
        Commit(tx, isConfirmed => reply(pending.Node, pending.Ticket, isConfirmed ? answer : OutcomeUnknown));
        return null;
    }

    void SweepHosts()
    {
        var tx = Begin(null);
        HostPresence.Sweep(tx);
        if (tx.Changes.Count > 0)
            Commit(tx, static _ => { });
    }

    /// <returns>The kind of the alarm; null if none is due.</returns>
    string? FireAlarm()
    {
        var tx = Begin(null);
        if (_now is not null && transfer.EndedPeers is [_, ..] ended)
            MemberLeases.WakeEnded(tx, ended);
        if (ReadOnlyReason is not null || (Alarms.TakeDue(tx) ?? _review.Take(tx)) is not var (kind, name))
            return null;
        var key = tx.Changes[0].Key;
        try
        {
            ServiceDispatcher.FireAlarm(tx, kind, name);
            Invariant.Require(!IsTooLarge(tx), "an alarm's changes fit into a message");
            tx.Flush();
        }
        catch (Exception fault)
        {
            // Postpone the failing alarm so that it does not block later ones.
            failed($"alarm {kind}", fault);
            tx = Begin(null);
            tx.Remove(key);
            tx.SetAlarm(tx.Now + AlarmRetryMs, kind, name);
        }
        Commit(tx, static _ => { });
        return kind;
    }

    /// <summary>It removes expired messages as it counts, but its answer does not depend on storing that.</summary>
    static bool IsQuery(Call call) => call is { Service: "sqs", Action: "GetQueueAttributes" };

    static bool IsTooLarge(TableTransaction tx) => tx.Changes.Sum(change => change.Bytes) > TableLimits.CallBytesMax;

    TableTransaction Begin(Call? call) => new(lead.Rows, account, _now?.UnixMilliseconds, entropy, RowJson.Of)
    {
        User = call?.User ?? Call.Root,
        Context = call is null ? RequestContext.Internal : call.Context,
        FindTags = (tx, resource, key) => TagConditions.Find(tx, call, resource, key),
        FindExecutionRoles = FunctionRoles.OfUser,
        FindAppPolicy = AppKeys.PolicyOf,
        FindMembers = () => new(
            lead.Members.Count, [.. lead.Members.Where(one => lead.IsReachable(one) && !transfer.IsLeaving(one))],
            lead.Self, HasFarMember)
        { Ended = transfer.EndedPeers },
        RootKey = RootKey,
        Origin = call?.Origin ?? "",
        LeaderClock = (lead.Term, Elapsed),
        Heartbeats = _heartbeats,
        Position = lead.Position,
        Level = _level,
        Quotas = Quotas,
        Disks = Disks,
    };

    void Commit(TableTransaction tx, Action<bool> done)
    {
        lead.Propose(tx.Changes, tx.Rows, done);
        foreach (var topic in tx.Woken)
            _woken.Add(topic);
    }

    sealed record PendingCall(Bytes32 Node, long Ticket, Call Call)
    {
        public TimeSpan? Until { get; set; }

        public bool IsWithdrawn { get; set; }
    }
}
