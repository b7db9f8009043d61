using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Services;

/// <summary>To /user/os/services: read the service table without starting it. Answer:
/// <see cref="TableSeen"/>.</summary>
sealed record ReadTable;

/// <param name="View">Null if the services never started or the read failed.</param>
/// <param name="Fault">Why the table cannot be read now.</param>
[Secret]
sealed record TableSeen(TableView? View, string? Fault = null) : IDeadLetterSuppression;

/// <summary>The <see cref="TableRead"/>s of a <see cref="TableActor"/> that wait for its replica or for a leader.
/// </summary>
sealed class TableReads(TableLog log, Account account, IActorRef table)
{
    readonly List<PendingTableRead> _waiting = [];

    public void Begin(IActorRef sender, TimeSpan now)
        => _waiting.Add(new PendingTableRead(new TableRead(log, account), sender, now + RequestRouter.LeaderWaitMax));

    public void On(ReadIndexResponse told, TimeSpan now)
    {
        var (open, answer) = told;
        if (answer.IsRefusal && (answer.Code != Refusal.Unavailable || now > open.Until))
            open.Sender.Tell(new TableSeen(null, answer.Message));
        else if (answer.IsRefusal)
            _waiting.Add(open with { From = now + TableLimits.Tick });
        else if (open.Read.Confirm(answer) is { } view)
            open.Sender.Tell(new TableSeen(view));
        else
            _waiting.Add(open);
    }

    /// <summary>Call after a batch of inputs.</summary>
    public void Flush(TimeSpan now)
    {
        for (var at = _waiting.Count - 1; at >= 0; at--)
        {
            var open = _waiting[at];
            if (now >= open.From && open.Read.TryHold())
            {
                Background.Pipe(() => new TableClient(table).AskAsync(TableRead.Where), table,
                    success: answer => new ReadIndexResponse(open, answer));
            }
            else if (now >= open.From && now > open.Until)
                open.Sender.Tell(new TableSeen(null, "this node has not caught up with the others yet"));
            else
                continue;
            _waiting.RemoveAt(at);
        }
    }

    /// <param name="From">The earliest time for a retry after a failure.</param>
    public sealed record PendingTableRead(TableRead Read, IActorRef Sender, TimeSpan Until, TimeSpan From = default);

    [Secret]
    public sealed record ReadIndexResponse(PendingTableRead Open, Answer Answer) : IDeadLetterSuppression;
}
