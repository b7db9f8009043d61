using QuilActors.Actors;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Admin;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Members that run on an old backup, or after their account was restored elsewhere.</summary>
sealed class StaleCopy(Cluster cluster, IReadOnlyList<SimNode> nodes)
{
    public const string Stops = "stale-members-stop", Wrote = "stale-member-wrote";

    const string Bucket = ObjectWorkloads.Plain;

    readonly SimRandom _random = cluster.World.Stream("stale-copy");

    /// <summary>Hides the nodes from the checked clients and the chain's invariants, or shows them again.</summary>
    public void SetHidden(bool isHidden)
    {
        foreach (var node in nodes)
            node.ForeignObserver = isHidden ? static _ => { } : null;
    }

    /// <summary>Clients that still use this copy delete and overwrite objects that the account must keep.</summary>
    public async Task UseAsync(double seconds)
    {
        for (var end = cluster.World.Now + TimeSpan.FromSeconds(seconds); cluster.World.Now < end;)
        {
            await cluster.SleepAsync(1);
            var node = _random.Pick(nodes);
            if (await FilesAsync(node, new ListObjects(Bucket, "", "", "", FilesLimits.ListItemsMax))
                is not ObjectPage { Items.Count: > 0 } page)
                continue;
            var key = _random.Pick(page.Items).Key;
            if (await (_random.Chance(0.5) ? PutAsync(node, key) : FilesAsync(node, new DeleteObject(Bucket, key)))
                is ObjectStored or ObjectDeleted)
                cluster.World.Hit(Wrote);
        }
    }

    /// <summary>Each member must refuse writes, and its status must name the command that recovers.</summary>
    public async Task CheckStoppedAsync()
    {
        foreach (var node in nodes)
        {
            var status = await cluster.ProbeAsync(node, actors => actors.Storage, new GetStorageStatus());
            cluster.Check(Stops, node.Name,
                await PutAsync(node, cluster.NewName("stale-")) is ObjectStored ? "it has acknowledged an upload"
                : status is StorageStatusView view && StorageOperator.Says(view, "`quil account restore`") ? null
                : $"its status names no remedy: {StorageOperator.Describe(status)}");
        }
    }

    Task<object?> FilesAsync(SimNode node, object request) => cluster.ProbeAsync(node, actors => actors.Files, request);

    Task<object?> PutAsync(SimNode node, string key) => cluster.ProbeAsync(
        node, async actors => await SimUpload.StoreAsync(actors.Files, Bucket, key, [1], Deadlines.Files));
}
