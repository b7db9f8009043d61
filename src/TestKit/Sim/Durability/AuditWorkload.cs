using QuilActors.Actors.Audit;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Audit;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Clients whose changes are audited amid a flood of denials, and an auditor. Nobody tampers, so no fault may
/// look like tampering, and a record may vanish only with its node's disk.</summary>
sealed class AuditWorkload(Cluster cluster, Incidents incidents, HouseNetwork network)
{
    public const string Kind = "audit", Holds = "audit-log-holds";
    public const string Expired = "audit-expired", LossReported = "audit-loss-reported";

    const int ChangesMax = 150;

    readonly List<(SimNode Node, string Name, TimeSpan Started)> _acknowledged = [];
    int _changes;

    /// <summary>Room for all changes, but not for the denials.</summary>
    public static AuditSettings Small { get; } = new(BytesMax: 64 << 10);

    public void Add(WorkloadSettings settings)
    {
        cluster.AddClients(settings, random => random.Chance(0.1) || ++_changes > ChangesMax
            ? VerifyAsync(cluster.Pick(random)) : ChangeAsync(cluster.Pick(random)));
        cluster.Audits.Add(async () => await VerifyAsync(cluster.Nodes[0]) ?? await SearchAsync(cluster.Nodes[0]));
    }

    async Task ChangeAsync(SimNode node)
    {
        var (name, started) = (cluster.NewName("change-"), cluster.World.Now);
        var isStored = await cluster.RunAsync(node, async actors =>
        {
            var trail = actors.Audit!;
            for (var i = 0; i < 5; i++)
                trail.Add(new(AuditKinds.Denied, "user/eve", "s3:GetObject", $"{name}/{i,1000}", "AccessDenied"));
            trail.Add(new(AuditKinds.Change, "root", "s3:CreateBucket", name, AuditRecord.Ok));
            return await trail.FlushAsync(AuditKinds.Change);
        });
        if (isStored is true)
            _acknowledged.Add((node, name, started));
    }

    async Task<string?> VerifyAsync(SimNode auditor)
    {
        if (await AskAsync(auditor, new VerifyAudit()) is not AuditCheckView[] logs)
            return "the verification did not finish";
        foreach (var log in logs)
        {
            var mayHaveLost = cluster.Nodes.FirstOrDefault(one => IsNamed(one, log.Node)) is not { } node
                || incidents.DiskLostAt(node) > TimeSpan.Zero;
            cluster.Check(Holds, $"{log.Node} {log.Kind}",
                log.Findings.FirstOrDefault(one => !one.IsDiskLoss || !mayHaveLost)?.Message);
            if (log.Expired > 0)
                cluster.World.Hit(Expired);
            if (log.State == AuditCheckView.DiskLost)
                cluster.World.Hit(LossReported);
        }
        return logs.FirstOrDefault(log => log is { State: AuditCheckView.Unverified } or { Records: > 0, Frame: null })
            ?.ToString();
    }

    async Task<string?> SearchAsync(SimNode auditor)
    {
        if (await AskAsync(auditor, new SearchAudit([AuditKinds.Change], new(), 2 * ChangesMax))
            is not AuditPageView { Unanswered: [] } page)
            return "the search is incomplete";
        foreach (var (node, name, started) in _acknowledged)
        {
            var count = page.Items.Count(record => record.Resource == name);
            var mayBeLost = node.IsRemoved || incidents.DiskLostAt(node) >= started;
            cluster.Check(Holds, name, count == 1 || (count == 0 && mayBeLost) ? null : $"it has {count} records");
        }
        return null;
    }

    /// <summary>Simulated nodes know each other only by address.</summary>
    bool IsNamed(SimNode node, string name)
        => name == node.Name || name == network.IdentityOf(node).Address.ToShortString();

    Task<object?> AskAsync(SimNode node, object request)
        => cluster.AskAsync(node, static actors => actors.Audit!.Actor, request);
}
