using QuilActors.Actors.Machines;
using QuilActors.Protocols.Machines;

namespace QuilActors.Gateways.Admin;

/// <summary>The machines that are this node together, for the admin edge.</summary>
/// <param name="State">What this machine knows of them.</param>
/// <param name="Moves">What it has seen go from one to another, the newest first.</param>
/// <param name="Leave">Asks the machine of that name to end in its own time.</param>
/// <param name="Drop">Takes one out that does not answer.</param>
public sealed record ClusterAccess(
    Func<ClusterState> State, Func<IReadOnlyList<MachineMove>> Moves, Action<string> Leave, Action<string> Drop);

/// <summary>Machines of the node: any of them answers.</summary>
sealed class ClusterEndpoints(ClusterAccess? cluster, bool allowWrite) : ICommandPalette
{
    const int BodyBytesMax = 4 << 10;

    public string Name => "cluster";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil cluster ls", "cluster", ListAsync),
        PaletteCommand.Get("quil cluster moves", "cluster/moves", http => AdminReply.JsonAsync(
            http, new ItemList<MachineMove>([.. Cluster.Moves()]), AdminJson.Default.MachineMoves)),
        PaletteCommand.Change("quil cluster leave", HttpMethods.Post, "cluster/leave", LeaveAsync),
        PaletteCommand.Change("quil cluster down", HttpMethods.Post, "cluster/down", DropAsync),
    ];

    ClusterAccess Cluster => cluster ?? throw new AdminException(
        409, AdminErrors.Conflict, "this node runs on one machine",
        "see \"A node on several machines\" in docs/OPERATING.md, and `quil init --machines`");

    Task ListAsync(HttpContext http)
    {
        var state = Cluster.State();
        return AdminReply.JsonAsync(http, new ItemList<MachineView>([.. state.Machines.Select(one => new MachineView
        {
            Name = one.Machine.Name,
            Address = one.Machine.Address,
            Roles = [.. MachineSystem.RolesOf(one.Machine.Roles)],
            State = !one.IsReachable ? "away" : state.Leader == one.Machine ? "leads"
                : one.Machine.Roles.HasFlag(MachineRoles.Network) ? "stands-by" : "works",
            IsSelf = one.Machine.Address == state.Self,
            Epoch = one.Machine.Epoch,
            Shards = one.Machine.Shards,
            Started = one.Machine.Started,
            Load = one.Machine.Load / 1000.0,
            MemoryBytes = one.Machine.MemoryBytes,
            LagSeconds = one.Lag.TotalSeconds,
        })]), AdminJson.Default.Machines);
    }

    async Task LeaveAsync(HttpContext http)
    {
        var state = Cluster.State();
        var machine = await FindAsync(http, state);
        if (!machine.IsReachable)
            throw new AdminException(409, AdminErrors.Conflict, $"{machine.Machine.Name} does not answer",
                $"take it out: quil cluster down {machine.Machine.Name}");
        Cluster.Leave(machine.Machine.Name);
        await AnswerAsync(http, machine);
    }

    async Task DropAsync(HttpContext http)
    {
        var machine = await FindAsync(http, Cluster.State());
        Cluster.Drop(machine.Machine.Name);
        await AnswerAsync(http, machine);
    }

    static Task AnswerAsync(HttpContext http, MachineState machine)
        => AdminReply.JsonAsync(http, new MachineRequest(machine.Machine.Name), AdminJson.Default.MachineRequest);

    /// <summary>The machine that the request names; the one that is asked when it names none.</summary>
    async Task<MachineState> FindAsync(HttpContext http, ClusterState state)
    {
        if (!allowWrite)
            throw AdminException.NoChange("change its machines");
        var asked = await AdminReply.ReadAsync(http, AdminJson.Default.MachineRequest, BodyBytesMax);
        var name = asked?.Machine is { Length: > 0 } given
            ? given
            : state.Machines.FirstOrDefault(one => one.Machine.Address == state.Self)?.Machine.Name;
        return state.Machines.FirstOrDefault(one => one.Machine.Name == name) ?? throw AdminException.NotFound(
            $"there is no machine '{name}'",
            $"there is {string.Join(", ", state.Machines.Select(static one => one.Machine.Name))}");
    }
}
