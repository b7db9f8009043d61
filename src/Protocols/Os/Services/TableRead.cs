using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Table;

namespace QuilActors.Protocols.Os.Services;

/// <summary>A read of all rows from this node's own replica. It holds them, then asks the leader where that stands.
/// They count when they are of the leader's term, so that its answer confirms them, and no older than its first answer,
/// so that they have all that was acknowledged before the read began.</summary>
public sealed class TableRead(TableLog log, Account account)
{
    (Position At, Rows Rows) _held;
    Position _awaited;
    (Position At, long Now, long Elapsed)? _first;

    /// <summary>To be asked after each <see cref="TryHold"/> that succeeds. It writes nothing.</summary>
    public static Call Where => Call.Of(Call.Inner, nameof(Where), []);

    /// <summary>False while the replica is behind.</summary>
    public bool TryHold()
    {
        _held = (log.Position, log.Rows);
        return !log.Position.IsBehind(_awaited);
    }

    /// <returns>Null: hold and ask again.</returns>
    /// <exception cref="Refusal">The leader did not say.</exception>
    public TableView? Confirm(Answer where)
    {
        var said = where.Open();
        var at = new Position((long)said["Term"]!, (long)said["Index"]!);
        // The times of leases are those of one leader.
        if (_first is not { } first || first.At.Term != at.Term)
            _first = first = (at, (long)said["Now"]!, (long)said["Elapsed"]!);
        _awaited = first.At;
        return _held.At.Term != at.Term || _held.At.IsBehind(first.At) ? null : new TableView(
            new Turn(_held.Rows, account, first.Now, static _ => throw new NotSupportedException("a view only reads"))
            { Lead = (at.Term, first.Elapsed) });
    }

    internal static JsonObject Tell(Turn turn) => new()
    {
        ["Term"] = turn.Position.Term,
        ["Index"] = turn.Position.Index,
        ["Now"] = turn.Now,
        ["Elapsed"] = turn.Lead.Elapsed,
    };
}
