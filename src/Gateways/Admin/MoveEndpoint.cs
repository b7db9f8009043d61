using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Hands the node over to a standby machine. Its shard replicas and its chain all move together.</summary>
sealed class MoveEndpoint(AdminContext context)
{
    public async Task<MoveView> HandleAsync(HttpContext http)
    {
        var asked = await ShardingRoutes.Move.ReadAsync(http);
        if (context.Handover is not { } handover)
            throw new AdminException(409, AdminErrors.Conflict, "this node cannot move: its journal is a local file",
                "other members hold each shard too; to use a standby machine, set quil.journal.store = postgres");
        var machines = await handover.Machines();
        if (machines.Count == 0)
            throw new AdminException(409, AdminErrors.Conflict, "no other machine stands by",
                "start `quil run` there with the same key file and the same database");
        var to = asked?.To is { Length: > 0 } name
            ? machines.FirstOrDefault(machine => machine == name) ?? throw AdminException.NotFound(
                $"no machine '{name}' stands by", $"standby machines: {string.Join(", ", machines)}")
            : machines.Count == 1 ? machines[0] : throw AdminException.BadRequest(
                $"more than one machine stands by: name one of {string.Join(", ", machines)}");
        handover.To(to);
        return new MoveView(to);
    }
}
