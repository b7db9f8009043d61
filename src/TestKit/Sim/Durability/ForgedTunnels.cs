using QuilActors.Actors;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>The hosts of a <see cref="DatabaseWorkload"/> with links ask for tunnels that none of their apps has. An
/// app on the members has a link that they try to use.</summary>
sealed class ForgedTunnels(Cluster cluster, SimHosts hosts, SimProcesses processes)
{
    public const string Kind = "forged-tunnels", OnlyLinks = "hosts-reach-only-their-links", Refused = "tunnel-refused";

    const string Office = "office", Data = $"postgres.{DatabaseWorkload.App}{AppLink.Domain}";

    public void Add(WorkloadSettings settings)
    {
        processes.Programs[Office] = static process => process.ServeAsync(static _ => Task.FromResult(Office));
        cluster.SetUp(Office, async node => await ProcessWorkload.RollOutAsync(cluster, node,
                AppCalls.Deploy(new() { Name = Office, Process = new() { Web = Office } })) is { Error: null }
            && !(await cluster.CallAsync(node, ProcessCalls.Link(Office, new(DatabaseWorkload.App, "postgres"))))
                .IsRefusal);
        cluster.AddClients(settings, async random =>
        {
            var node = cluster.Pick(random);
            if (await cluster.CallAsync(node, AppCalls.Get(Office)) is not { IsRefusal: false } other
                || await cluster.CallAsync(node, AppCalls.Get(DatabaseWorkload.Reports)) is not { IsRefusal: false } own
                || random.Pick(hosts.All) is not { Node: { IsUp: true, System: { } system }, Runtime: { } host })
                return;
            var use = random.Pick(Forgeries(AppCalls.ReadApp(own).Serial, AppCalls.ReadApp(other).Serial));
            system.Later(() => Background.OfNode(system).Run(async () =>
            {
                var response = await SimHostProxy.TunnelAsync(host, use, "");
                cluster.Check(OnlyLinks, Office, response.IsOk ? $"a host has reached {use}" : null);
                if (response.Text == SimProcesses.NoSuchLink)
                    cluster.World.Hit(Refused);
            }));
        });
    }

    static LinkUse[] Forgeries(long reports, long office) =>
    [
        new(Office, office, Data, 5432), new(Office, office, AppProcess.WebType, AppProcess.DefaultPort),
        new(DatabaseWorkload.Reports, office, Data, 5432), new(DatabaseWorkload.Reports, reports, Data, 22),
        new(DatabaseWorkload.Reports, reports, Office + AppLink.Domain, 80),
        new(DatabaseWorkload.Reports, reports, DatabaseWorkload.App + AppLink.Domain, 80),
    ];
}
