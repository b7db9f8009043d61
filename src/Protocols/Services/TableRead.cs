using System.Text.Json.Nodes;
using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services;

/// <summary>A linearizable read from the local replica, like Raft's ReadIndex. It takes a snapshot of the rows, then
/// asks the leader for its position. The snapshot is valid if it is from the leader's term, so that the response proves
/// it committed, and no older than the leader's first response, so that it has every write acknowledged before the read
/// began.</summary>
sealed class TableRead(TableLog log, Account account)
{
    (Position At, Rows Rows) _held;
    Position _awaited;
    (Position At, long Now, long Elapsed)? _first;

    /// <summary>The ReadIndex request; send it after each successful <see cref="TryHold"/>. It writes
    /// nothing.</summary>
    public static Call Where => Call.Of(Call.Inner, nameof(Where), []);

    /// <summary>Takes the snapshot. False while the replica is behind the read index.</summary>
    public bool TryHold()
    {
        _held = (log.Position, log.Rows);
        return !log.Position.IsBehind(_awaited);
    }

    /// <returns>Null if the caller must take a new snapshot and ask again.</returns>
    /// <exception cref="Refusal">The request to the leader failed.</exception>
    public TableView? Confirm(Answer where)
    {
        var said = where.Open();
        var at = new Position((long)said["Term"]!, (long)said["Index"]!);
        // Lease times are relative to one leader's term.
        if (_first is not { } first || first.At.Term != at.Term)
            _first = first = (at, (long)said["Now"]!, (long)said["Elapsed"]!);
        _awaited = first.At;
        return _held.At.Term != at.Term || _held.At.IsBehind(first.At) ? null : new TableView(
            new TableTransaction(_held.Rows, account, first.Now,
                static _ => throw new NotSupportedException("a view only reads"), RowJson.Of)
            { LeaderClock = (at.Term, first.Elapsed) });
    }

    internal static JsonObject Tell(TableTransaction tx) => new()
    {
        ["Term"] = tx.Position.Term,
        ["Index"] = tx.Position.Index,
        ["Now"] = tx.Now,
        ["Elapsed"] = tx.LeaderClock.Elapsed,
    };
}
