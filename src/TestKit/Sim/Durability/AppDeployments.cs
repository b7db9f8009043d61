using QuilActors.Actors.Apps;
using QuilActors.Actors.Os;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Deploys the apps of a run, and replaces their versions while clients and incidents go on.</summary>
sealed class AppDeployments(Cluster cluster, SimApps apps)
{
    public const string Redeployed = "app-redeployed";

    readonly List<AppManifest> _manifests = [];

    public void Add(AppManifest manifest, SimHandler handler)
    {
        _manifests.Add(manifest);
        apps.Handlers[manifest.Name] = handler;
        cluster.SetUp(manifest.Name, node => DeployAsync(node, manifest));
    }

    public void AddRedeploys(WorkloadSettings settings) => cluster.AddClients(settings, async random =>
    {
        if (_manifests.Count == 0)
            return;
        var manifest = random.Pick(_manifests);
        var call = random.Chance(0.3) ? AppCalls.Rollback(manifest.Name) : AppCalls.Deploy(manifest);
        if (!(await cluster.CallAsync(cluster.Pick(random), call)).IsRefusal)
            cluster.World.Hit(Redeployed);
    });

    /// <returns>Null if the queues are empty; otherwise one of their messages.</returns>
    public async Task<string?> BacklogAsync(params string[] queues)
    {
        foreach (var queue in queues)
        {
            var answer = await cluster.CallAsync(
                cluster.Nodes[0], "sqs", "PeekMessages", new() { ["QueueUrl"] = queue });
            if (answer.IsRefusal)
                return $"{queue} cannot be read: {answer.Message}";
            if (answer.Open()["Messages"]!.AsArray() is [{ } message, ..])
                return $"{queue} still has {message.ToJsonString()}";
        }
        return null;
    }

    async Task<bool> DeployAsync(SimNode node, AppManifest manifest)
    {
        foreach (var trigger in manifest.Triggers.Where(trigger => trigger.Kind == TriggerKind.Bucket))
        {
            if (await FilesAsync(new CreateBucket(trigger.Source))
                is FilesFailed { Error: not FilesError.BucketAlreadyOwned })
                return false;
        }
        try
        {
            AppCalls.ReadUpdate(await cluster.CallAsync(node, AppCalls.Deploy(manifest)));
            await BucketTriggerSync.RunAsync(call => cluster.CallAsync(node, call), FilesAsync);
            return true;
        }
        catch (Refusal refusal) when (refusal.Code == Refusal.Unavailable)
        {
            return false;
        }

        async Task<object> FilesAsync(object request)
            => await cluster.FilesAsync(node, request) ?? new FilesFailed(FilesError.Busy, "no answer");
    }
}
