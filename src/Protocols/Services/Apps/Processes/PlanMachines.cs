using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The members and hosts as one reconciliation of an app sees them. Each pool is read at most once.</summary>
/// <param name="lost">A member that must get no instance, although it may answer the leader.</param>
sealed class PlanMachines(TableTransaction tx, long serial, Bytes32? lost)
{
    readonly Dictionary<string, MemberReach> _pools = [];

    MemberReach Members => field ??= FindMembers();

    /// <summary>The table has no index of the standbys on members.</summary>
    ILookup<Bytes32?, ProcessPlan> ByStandby
        => field ??= MemberLeases.Plans(tx, except: serial).ToLookup(static plan => plan.Standby?.Member);

    public MemberReach Of(Generation generation) => generation.Pool is not { } pool ? Members
        : _pools.TryGetValue(pool, out var known) ? known : _pools[pool] = FindHosts(pool);

    MemberReach FindHosts(string pool) => HostPresence.ReachOf(tx, pool) with
    {
        AppsOn = AppsOn,
        StandsInFor = host => HostedApps.StandsInFor(tx, host, except: serial),
    };

    MemberReach FindMembers()
    {
        var members = tx.Members with
        {
            Reachable = [.. tx.Members.Reachable.Where(one => one != lost)],
            Drained = DrainRules.Drained(tx),
            AppsOn = AppsOn,
            StandsInFor = member => ByStandby[member].SelectMany(static other => other.LastMembers),
        };
        return members is { AreFarApart: false, Preferred: { } leader } && MemberLeases.HasInstances(tx, leader)
            ? members with { Preferred = null } : members;
    }

    int AppsOn(Bytes32 machine) => MemberLeases.CountApps(tx, machine, except: serial);
}
