using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A machine in a node's cluster: an item of <c>GET /api/v1/cluster</c>.</summary>
sealed record MachineView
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

    /// <summary>The epoch of the node's lease; 0 if this machine does not run the node.</summary>
    public long Epoch { get; init; }

    /// <summary>Numbers of the hypergraph's shards that run there: <c>0-3,7</c>; empty for none.</summary>
    public string Shards { get; init; } = "";

    public Instant Started { get; init; }

    /// <summary>The process's CPU use as a fraction of all cores.</summary>
    public double Load { get; init; }

    public long MemoryBytes { get; init; }

    /// <summary>Its response time or length of silence, as seen by the responding machine; 0 for that machine
    /// itself.</summary>
    public double LagSeconds { get; init; }
}

/// <summary>Names a machine: <c>POST /api/v1/cluster/leave</c> and <c>/down</c>, and what they answer.</summary>
/// <param name="Machine">The machine's name; null means the one that receives the request.</param>
sealed record MachineRequest(string? Machine);
