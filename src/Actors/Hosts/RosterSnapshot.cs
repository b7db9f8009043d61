using System.Collections.Immutable;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>The hosts in this member's replica of the table, and their sessions. The replica may be stale, so this
/// decides only who may connect: the leader admits each call.</summary>
[Secret]
sealed record RosterSnapshot
{
    public IReadOnlyDictionary<Bytes32, HostRow> Current { get; init; } = new Dictionary<Bytes32, HostRow>();

    public IReadOnlyDictionary<Bytes32, HostRow> Removed { get; init; } = new Dictionary<Bytes32, HostRow>();

    /// <summary>Those that the leader has not found lost.</summary>
    public IReadOnlySet<Bytes32> Present { get; init; } = new HashSet<Bytes32>();

    /// <summary>Whether this member leads the table.</summary>
    public bool IsLeader { get; init; }

    /// <summary>Only of current hosts.</summary>
    public ImmutableDictionary<Bytes32, SessionView> Views { get; init; } = [];

    /// <summary>In the order in which the hosts joined.</summary>
    public IEnumerable<SessionView> Sessions => Views.Values.OrderBy(static one => one.Host.Number);
}
