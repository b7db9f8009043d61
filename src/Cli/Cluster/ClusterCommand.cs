namespace QuilActors.Cli.Cluster;

/// <summary><c>quil cluster</c>: manages the machines that together run one node.</summary>
static class ClusterCommand
{
    public static Command Build(CliContext context) => Verb.Group("cluster", "Manage a node's machines",
        Ls(context),
        Moves(context),
        Change(context, "leave", ClusterRoutes.Leave, "Hand a machine's work over to the others, then stop its process",
            "leaves"),
        Change(context, "down", ClusterRoutes.Down, "Remove an unreachable machine from the cluster", "is taken out"));

    static Command Ls(CliContext context)
        => Verb.Ask(context, "ls", "List the machines and their roles", async (_, admin, print, cancel)
            => print.List((await admin.CallAsync(ClusterRoutes.List, cancel)).Items,
                AdminJson.Default.MachineView,
                new("MACHINE", m => m.IsSelf ? $"{m.Name} *" : m.Name),
                new("STATE", m => m.State),
                new("ROLES", m => string.Join(", ", m.Roles)),
                new("EPOCH", m => m.Epoch == 0 ? "-" : m.Epoch.ToString(CultureInfo.InvariantCulture), Right: true),
                new("SHARDS", m => m.Shards.Length == 0 ? "-" : m.Shards),
                new("CPU", m => m.Load.ToString("P0", CultureInfo.InvariantCulture), Right: true),
                new("MEMORY", m => Units.Bytes(m.MemoryBytes), Right: true),
                new("LAG", m => m.IsSelf ? "-" : Lag(m.LagSeconds), Right: true),
                new("ADDRESS", m => m.Address)));

    static Command Moves(CliContext context) => Verb.Ask(context, "moves",
        "List moves of the node and its shards between machines", async (_, admin, print, cancel)
            => print.List((await admin.CallAsync(ClusterRoutes.ListMoves, cancel)).Items,
                AdminJson.Default.MachineMove,
                new("TIME", m => m.Time),
                new("WHAT", m => m.Shards.Length == 0 ? "the node" : $"shard {m.Shards}"),
                new("FROM", m => m.From),
                new("TO", m => m.To)));

    static string Lag(double seconds) => seconds < 1
        ? string.Create(CultureInfo.InvariantCulture, $"{seconds * 1000:0} ms")
        : string.Create(CultureInfo.InvariantCulture, $"{seconds:0.0} s");

    static Command Change(CliContext context, string name, AdminRoute<MachineRequest, MachineRequest> route,
        string description, string done)
    {
        var machine = new Argument<string?>("machine")
        {
            Description = "machine name; defaults to the machine that gets the request",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return Verb.Ask(context, name, description, async (parsed, admin, print, cancel) =>
        {
            var answer = await admin.CallAsync(route, new MachineRequest(parsed.GetValue(machine)), cancel);
            if (print.IsTable)
                context.Say(parsed, $"{answer.Machine} {done}");
            else
                print.One(answer, AdminJson.Default.MachineRequest);
        }, machine);
    }
}
