using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Os.Table;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services;

/// <summary>Executes the calls of all nodes and the alarms serially on the Raft leader, for one term. Every response,
/// including an error, waits until the state that it read is committed.</summary>
sealed class Clerk(
    Lead lead, Account account, Entropy entropy, Action<Bytes32, long, Answer> reply, Action<string, Exception> failed)
{
    const int AlarmsPerTickMax = 256;
    const int AlarmRetryMs = 60_000;

    readonly Queue<Errand> _new = [];
    readonly SortedDictionary<string, List<Errand>> _polls = new(StringComparer.Ordinal);
    readonly SortedSet<string> _woken = new(StringComparer.Ordinal);
    Instant? _now;
    TimeSpan _steady;
    TimeSpan? _unknownSince;

    public static Answer InDoubt { get; } = Answer.Unavailable(
        "no majority of the members confirmed the request; it may or may not have been carried out");

    /// <summary>Calls wait, in their order, while the time has been unknown only briefly.</summary>
    bool AwaitsTime => _steady - _unknownSince < UnknownTime.WaitMax;

    public void Take(Bytes32 node, long ticket, Call call)
    {
        if (_new.Count < Desk.CallsMax)
            _new.Enqueue(new Errand(node, ticket, call));
        else
            reply(node, ticket, Answer.Unavailable("too many requests are waiting; try again"));
    }

    /// <param name="ticket">Null cancels all calls of that node.</param>
    public void Withdraw(Bytes32 node, long? ticket)
    {
        foreach (var errand in Open().Where(one => one.Node == node && one.Ticket == (ticket ?? one.Ticket)))
            errand.IsWithdrawn = true;
    }

    public void End()
    {
        foreach (var errand in Open())
            reply(errand.Node, errand.Ticket, InDoubt);
    }

    public void OnTick(Instant? now, TimeSpan steady)
    {
        SetTime(now, steady);
        if (AwaitsTime)
            return;
        for (var rung = 0; now is not null && rung < AlarmsPerTickMax && !lead.IsCrowded && TryRing();)
            rung++;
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
        if (lead.IsCrowded)
            lead.Flush();
        while (!AwaitsTime && !lead.IsCrowded && _new.TryDequeue(out var errand))
        {
            if (Run(errand) is { } topic && !_polls.TryAdd(topic, [errand]))
                _polls[topic].Add(errand);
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

    IEnumerable<Errand> Open() => _polls.Values.SelectMany(polls => polls).Concat(_new);

    /// <returns>The topic on which the call long-polls; null if it has a response.</returns>
    string? Run(Errand errand)
    {
        if (errand.Until is null)
            lead.Announce(errand.Call.Input.Length);
        var turn = Begin(errand.Call);
        Answer answer;
        try
        {
            answer = errand.IsWithdrawn ? InDoubt : Answer.Of(Catalog.Run(turn, errand.Call));
            if (answer.Output.Length > TableLimits.CallBytesMax || IsTooLarge(turn))
                throw new Refusal(Refusal.Invalid, "the request or its response is too large; use a smaller batch");
        }
        catch (TimeUnknownException unknown)
        {
            (turn, answer) = (Begin(null), Answer.Unavailable(unknown.Message));
        }
        catch (Refusal refusal)
        {
            (var waits, turn, answer) = (turn.Waits, Begin(null), refusal.Answer);
            turn.Waits = waits;
        }
        catch (Exception fault)
        {
            failed($"{errand.Call.Service}:{errand.Call.Action}", fault);
            (turn, answer) = (Begin(null), new Answer([], Refusal.Failed, "the leader failed; see its log"));
        }
        if (turn.Waits is var (topic, span) && (errand.Until ??= _steady + span) > _steady)
        {
            if (turn.Changes.Count > 0)
                Commit(turn, static _ => { });
            return topic;
        }
        Commit(turn, isConfirmed => reply(errand.Node, errand.Ticket, isConfirmed ? answer : InDoubt));
        return null;
    }

    bool TryRing()
    {
        var turn = Begin(null);
        if (Alarms.TakeDue(turn) is not var (kind, name))
            return false;
        try
        {
            Catalog.Ring(turn, kind, name);
            Invariant.Require(!IsTooLarge(turn), "an alarm's changes fit into a message");
        }
        catch (Exception fault)
        {
            // Postpone the failing alarm so that it does not block later ones.
            failed($"alarm {kind}", fault);
            _ = Alarms.TakeDue(turn = Begin(null));
            turn.SetAlarm(turn.Now + AlarmRetryMs, kind, name);
        }
        Commit(turn, static _ => { });
        return true;
    }

    static bool IsTooLarge(Turn turn) => turn.Changes.Sum(change => change.Bytes) > TableLimits.CallBytesMax;

    Turn Begin(Call? call) => new(lead.Rows, account, _now?.UnixMilliseconds, entropy, RowJson.Of)
    {
        User = call?.User ?? Call.Root,
        Origin = call?.Origin ?? "",
        Lead = (lead.Term, (long)(_steady - lead.Since).TotalMilliseconds),
        Position = lead.Position,
    };

    void Commit(Turn turn, Action<bool> done)
    {
        lead.Commit(turn.Changes, turn.Rows, done);
        if (turn.Wakes is { } topic)
            _woken.Add(topic);
    }

    sealed record Errand(Bytes32 Node, long Ticket, Call Call)
    {
        public TimeSpan? Until { get; set; }

        public bool IsWithdrawn { get; set; }
    }
}
