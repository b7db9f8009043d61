namespace QuilActors.Protocols.Services.Apps;

/// <summary>A published port on one node. The counters begin when the node learns of the port.</summary>
/// <param name="Port"><see cref="Forwards"/> for the tunnels of <c>quil app forward</c>.</param>
sealed record TcpPortStatus(string App, int Port)
{
    public const int Forwards = 0;

    /// <summary>Where the node listens, or tries to; null if its operator does not allow the port.</summary>
    public string? Address { get; init; }

    /// <summary>The same for nodes that share their ports, as those of <c>quil up</c> do.</summary>
    public string? Machine { get; init; }

    /// <summary>Why the node does not listen.</summary>
    public string? Problem { get; init; }

    public int Open { get; init; }

    public long Total { get; init; }

    /// <summary>The connections that were over a limit, or did not reach the app.</summary>
    public long Failed { get; init; }

    public string? LastFailure { get; init; }

    /// <summary>Whether this node cannot listen only because that one does.</summary>
    public bool StandsByFor(TcpPortStatus other)
        => Problem is not null && other.Problem is null && (Machine, Address) == (other.Machine, other.Address);
}
