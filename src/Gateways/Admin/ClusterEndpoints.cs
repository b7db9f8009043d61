using QuilActors.Actors.Machines;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Machines;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin API's access to the cluster of machines that run this node.</summary>
/// <param name="State">This machine's view of the cluster.</param>
/// <param name="Moves">The moves between machines that it has observed, newest first.</param>
/// <param name="Leave">Asks the named machine to leave gracefully.</param>
/// <param name="Drop">Removes an unresponsive machine.</param>
sealed record ClusterAccess(
    Func<ClusterState> State, Func<IReadOnlyList<MachineMove>> Moves, Action<string> Leave, Action<string> Drop)
{
    /// <inheritdoc cref="LostMachines"/>
    internal Func<IReadOnlyList<Machine>> Lost { get; init; } = static () => [];
}

/// <summary>Routes for the node's cluster. Every machine serves them, standbys included.</summary>
sealed class ClusterEndpoints(ClusterAccess? cluster) : ICommandPalette
{
    public string Name => "cluster";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        ClusterRoutes.List.Handle(List),
        ClusterRoutes.ListMoves.Handle(_ => new ItemList<MachineMove>([.. Cluster.Moves()])),
        ClusterRoutes.Leave.Handle(LeaveAsync) with { RequireFeature = () => _ = Cluster },
        ClusterRoutes.Down.Handle(DropAsync) with { RequireFeature = () => _ = Cluster },
    ];

    ClusterAccess Cluster => cluster ?? throw new AdminException(
        409, AdminErrors.Conflict, "this node runs on one machine",
        "`quil init --machines` sets up a node on several machines");

    ItemList<MachineView> List(HttpContext http)
    {
        var state = Cluster.State();
        var lost = (http.Flag(ClusterRoutes.WithLost) ? Cluster.Lost() : [])
            .Select(static one => new MachineState(one, IsReachable: false)).ToList();
        return new ItemList<MachineView>([.. state.Machines.Concat(lost).Select(one => new MachineView
        {
            Name = one.Machine.Name,
            Address = one.Machine.Address,
            Roles = [.. MachineSystem.RolesOf(one.Machine.Roles)],
            State = lost.Contains(one) ? "lost" : !one.IsReachable ? "away" : state.Leader == one.Machine ? "leads"
                : one.Machine.Roles.HasFlag(MachineRoles.Network) ? "stands-by" : "works",
            IsSelf = one.Machine.Address == state.Self,
            Epoch = one.Machine.Epoch,
            Shards = one.Machine.Shards,
            Started = one.Machine.Started,
            Load = one.Machine.Load / 1000.0,
            MemoryBytes = one.Machine.MemoryBytes,
            LagSeconds = one.Lag.TotalSeconds,
        })]);
    }

    async Task<MachineRequest> LeaveAsync(HttpContext http)
    {
        var state = Cluster.State();
        var machine = await FindAsync(ClusterRoutes.Leave, http, state);
        if (!machine.IsReachable)
            throw new AdminException(409, AdminErrors.Conflict, $"{machine.Machine.Name} does not answer",
                $"remove it with: quil cluster down {machine.Machine.Name}");
        Cluster.Leave(machine.Machine.Name);
        return new(machine.Machine.Name);
    }

    async Task<MachineRequest> DropAsync(HttpContext http)
    {
        var machine = await FindAsync(ClusterRoutes.Down, http, Cluster.State());
        Cluster.Drop(machine.Machine.Name);
        return new(machine.Machine.Name);
    }

    /// <summary>The machine that the request names, or this machine if it names none.</summary>
    static async Task<MachineState> FindAsync(
        AdminRoute<MachineRequest, MachineRequest> route, HttpContext http, ClusterState state)
    {
        var asked = await route.ReadAsync(http);
        if (asked is null && http.Request.ContentLength > 0)
            throw AdminException.BadRequest("""the body must be empty, or JSON such as {"machine":"m2"}""");
        var name = asked?.Machine is { Length: > 0 } given
            ? given
            : state.Machines.FirstOrDefault(one => one.Machine.Address == state.Self)?.Machine.Name;
        return state.Machines.FirstOrDefault(one => one.Machine.Name == name) ?? throw AdminException.NotFound(
            $"there is no machine '{name}'",
            $"known machines: {string.Join(", ", state.Machines.Select(static one => one.Machine.Name))}");
    }
}
