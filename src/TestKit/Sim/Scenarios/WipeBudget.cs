namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>Limits how many nodes may lose their disk in a run. The network's guarantees need a quorum to keep its
/// synced data.</summary>
static class WipeBudget
{
    /// <summary>The node count minus a quorum of floor(2n/3) + 1.</summary>
    public static int Of(int nodes) => nodes - (2 * nodes / 3 + 1);

    /// <summary>How many initial nodes these faults wipe. Nodes added later are not members and do not count.</summary>
    public static int Spent(IEnumerable<FaultAction> actions, int nodes)
        => actions.Where(IsWipe).SelectMany(action => action.Nodes).Where(node => node < nodes).Distinct().Count();

    public static bool IsWipe(FaultAction action)
        => action is { Verb: FaultVerb.Crash, Mode: CrashMode.WipeDisk } or { Verb: FaultVerb.RemoveNode };
}
