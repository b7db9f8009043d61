namespace QuilActors.Gateways.Admin;

/// <summary>Planned failover: hands the node and all its shards over to a standby machine.</summary>
/// <param name="Machines">Lists the current standbys.</param>
/// <param name="To">Stops the node here so that the named machine takes over.</param>
sealed record Handover(Func<Task<IReadOnlyList<string>>> Machines, Action<string> To);
