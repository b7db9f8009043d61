using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Joining;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>The hosts of a simulated network, and the operator who invites and removes them. The operator repeats a
/// command until a member has carried it out.</summary>
sealed class SimHosts(Cluster cluster, HouseNetwork network, SimApps apps)
{
    public const string Pool = "web";

    const int TokenSeconds = 3_600;

    readonly SimRandom _random = cluster.World.Stream("host-operator");

    /// <summary>Those that have not been removed.</summary>
    public List<SimHost> All { get; } = [];

    /// <summary>Returns once they have read their assignments.</summary>
    public async Task<SimHost[]> AddAsync(int count, string pool = Pool)
    {
        SimHost[] added = [.. Enumerable.Range(0, count).Select(_ => new SimHost(cluster.World, network, apps))];
        All.AddRange(added);
        await JoinAsync(added, pool);
        return added;
    }

    /// <summary>Makes the machines join, each as a new host.</summary>
    public async Task JoinAsync(IReadOnlyList<SimHost> machines, string pool = Pool)
    {
        JoinToken? token;
        while ((token = await TryInviteAsync(pool, machines.Count)) is null)
            await cluster.SleepAsync(1);
        foreach (var machine in machines)
            machine.Join(token);
        while (machines.Any(static one => one.Runtime?.Assignment is null))
            await cluster.SleepAsync(0.5);
    }

    public async Task RemoveAsync(SimHost host)
    {
        All.Remove(host);
        while ((await cluster.CallAsync(cluster.Pick(_random), PoolCalls.Remove(host.Identity.PublicKey))).Code
            == Refusal.Unavailable)
            await cluster.SleepAsync(1);
    }

    /// <summary>The host on which the app's newest process runs; null if there is none.</summary>
    public SimHost? PrimaryOf(string command) => apps.Processes.Running.LastOrDefault(one => one.Command == command)
        is { } process ? All.Find(host => host.Node == process.Node) : null;

    async Task<JoinToken?> TryInviteAsync(string pool, int count)
    {
        var node = cluster.Pick(_random);
        if (node.View is not HouseView { Ports: { } ports })
            return null;
        var account = new Account(ports.Genesis.FirstFilter, ports.ClusterKey) { Keys = ports.Keys };
        var contacts = cluster.Nodes.OrderBy(one => one != node).Select(one
            => new JoinToken.Contact(network.IdentityOf(one).PublicKey, [SimNetwork.AddressOf(one)]));
        var token = JoinToken.Issue(
            account, ports.Genesis.FirstSelector(), contacts, ports.RandomBytes.Invoke, Invitee.Host);
        var answer = await cluster.CallAsync(node, PoolCalls.Invite(new(token.Hash, pool, count, TokenSeconds, "sim")));
        return answer.IsRefusal ? null : token;
    }
}
