using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>One of the machines that are a node together: <c>GET /api/v1/cluster</c>.</summary>
public sealed record MachineView
{
    public required string Name { get; init; }

    /// <summary>Where the others dial it.</summary>
    public required string Address { get; init; }

    /// <summary>network, worker.</summary>
    public IReadOnlyList<string> Roles { get; init; } = [];

    /// <summary>leads, stands-by, works or away.</summary>
    public required string State { get; init; }

    /// <summary>Whether it is the machine that answers.</summary>
    public bool IsSelf { get; init; }

    /// <summary>Of the node's lease; 0 where the node does not run.</summary>
    public long Epoch { get; init; }

    /// <summary>Numbers of the hypergraph's shards that run there: <c>0-3,7</c>; empty for none.</summary>
    public string Shards { get; init; } = "";

    public Instant Started { get; init; }

    /// <summary>Share of its processors that its process keeps busy.</summary>
    public double Load { get; init; }

    public long MemoryBytes { get; init; }

    /// <summary>How long it takes to answer the machine that is asked, or has been silent; 0 for that one.</summary>
    public double LagSeconds { get; init; }
}

/// <summary>Names a machine: <c>POST /api/v1/cluster/leave</c> and <c>/down</c>, and what they answer.</summary>
/// <param name="Machine">Null in a request is the one that is asked.</param>
public sealed record MachineRequest(string? Machine);
