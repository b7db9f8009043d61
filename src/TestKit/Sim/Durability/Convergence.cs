using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Rollback;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>What must be true once the faults are over. Each method returns what is not yet so, or null.</summary>
static class Convergence
{
    /// <summary>Every node runs and trusts its state, and all agree that these nodes are the active members.</summary>
    public static async Task<string?> HealthAsync(Cluster cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            if (!node.IsUp)
                return $"{node} is {node.State}";
            var verdict = RollbackStatus.Of(node.System!).Verdict;
            if (!verdict.IsTrusted(StateParts.All))
                return $"{node} has {verdict}";
            var standing = await StandingAsync(cluster, node);
            if (standing?.State != MemberState.Active)
                return $"{node} is not an active member: {standing?.State}";
            var active = standing.Members.Count(fact => fact.Member.State == MemberState.Active);
            if (active != cluster.Nodes.Count)
                return $"{node} counts {active} active members";
        }
        return null;
    }

    public static async Task<MembershipStatus?> StandingAsync(Cluster cluster, SimNode node)
        => await cluster.AskAsync(node, actors => actors.Consensus, GetMembers.Instance) as MembershipStatus;

    public static async Task<string?> RecoveryAsync(Cluster cluster)
        => !cluster.IsSetUp ? "the workloads could not be set up"
            : cluster.Incident is { } step ? $"the incident is stuck at: {step}"
            : !cluster.AreClientsDone ? "clients are waiting for answers"
            : await HealthAsync(cluster);

    public static async Task<string?> AuditAsync(Cluster cluster)
    {
        cluster.Suspect = null;
        foreach (var audit in cluster.Audits.ToArray())
        {
            if (await audit() is { } missing)
                return missing;
            cluster.Audits.Remove(audit);
        }
        return null;
    }

    /// <summary>Compares the nodes' own replicas of the shards and of the service table.</summary>
    public static async Task<string?> ReplicasAsync(Cluster cluster)
    {
        var nodes = cluster.Nodes;
        var replicas = await Task.WhenAll(nodes.Select(node => DumpAsync(cluster, node)));
        foreach (var (node, replica) in nodes.Zip(replicas))
        {
            if (replica is null)
                return $"{node} cannot read its shards or its table";
            if (replica.Except(replicas[0]!).FirstOrDefault() is { } extra)
                return $"{node} has, and {nodes[0]} lacks, {extra}";
            if (replicas[0]!.Except(replica).FirstOrDefault() is { } missing)
                return $"{nodes[0]} has, and {node} lacks, {missing}";
        }
        return null;
    }

    /// <summary>A deleted object name, bucket or statement. Replicas drop these independently.</summary>
    static bool IsTombstone(AtomInfo atom) => atom.Type switch
    {
        Vocabulary.ObjectName => !atom.Properties.ContainsKey("osx:current"),
        Vocabulary.Bucket => !atom.Properties.ContainsKey("osx:created"),
        Statements.Type => !atom.Properties.ContainsKey("qa:stated"),
        _ => false,
    };

    static async Task<string[]?> DumpAsync(Cluster cluster, SimNode node)
    {
        if (await cluster.AskAsync(node, actors => actors.Shards, new ListAtoms(null, "", 10_000)) is not AtomList atoms
            || await cluster.AskAsync(node, actors => ((IInternalActorRef)actors.Files).GetChild(["services"]),
                new ReadTable()) is not TableSeen { Fault: null } table)
            return null;
        return
        [
            .. atoms.Items.Where(atom => !IsTombstone(atom)).Select(atom => $"{atom.Type} {atom.Address}: "
                + string.Concat(atom.Properties.OrderBy(property => property.Key, StringComparer.Ordinal))),
            .. table.View?.Match(null, null, null, static () => { }).Select(quad => $"{quad}") ?? [],
        ];
    }
}
