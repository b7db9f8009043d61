using System.Text.Json.Nodes;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Deploys the apps of a run, and replaces their versions while clients and incidents go on.</summary>
sealed class AppDeployments(Cluster cluster, SimApps apps)
{
    public const string Redeployed = "app-redeployed", Redriven = "dead-letters-redriven",
        AlarmFailed = "alarm-met-bad-deploy";

    /// <summary>The variable that marks a bad version.</summary>
    const string Bug = "BUG";

    readonly List<AppManifest> _manifests = [], _breakable = [];

    /// <summary>By app, the mark of the bad deploy that has not been rolled back yet.</summary>
    readonly Dictionary<string, string> _bugs = [];

    /// <summary>A bad version fails the calls that <paramref name="breaks"/> selects, if that is given.</summary>
    public void Add(AppManifest manifest, SimHandler handler, Func<SimGuest, bool>? breaks = null)
    {
        _manifests.Add(manifest);
        if (breaks is not null)
            _breakable.Add(manifest);
        apps.Handlers[manifest.Name] = guest =>
        {
            if (!IsBad(guest.Call.Program.Manifest) || !breaks!(guest))
                return handler(guest);
            if (guest.Event.Text("method") == "alarm")
                cluster.World.Hit(AlarmFailed);
            throw new InvalidOperationException("this version has a bug");
        };
        cluster.SetUp(manifest.Name, node => DeployAsync(node, manifest));
    }

    public void AddRedeploys(WorkloadSettings settings) => cluster.AddClients(settings, async random =>
    {
        if (_manifests.Count == 0)
            return;
        var manifest = random.Pick(_manifests);
        if (_bugs.ContainsKey(manifest.Name))
            return;
        var call = random.Chance(0.3) ? AppCalls.Rollback(manifest.Name) : AppCalls.Deploy(manifest);
        if (!(await cluster.CallAsync(cluster.Pick(random), call)).IsRefusal)
            cluster.World.Hit(Redeployed);
    });

    /// <summary>A bad version is live for long enough to cause dead letters, while other incidents go on. The operator
    /// then rolls it back and redrives them, after which the workloads' audits expect all accepted work.</summary>
    public void AddBadDeploys(WorkloadSettings settings) => cluster.AddClients(settings, async random =>
    {
        if (_breakable.Count == 0 || cluster.IsPastHorizon)
            return;
        var (manifest, bug) = (random.Pick(_breakable), cluster.NewName("bug-"));
        if (!_bugs.TryAdd(manifest.Name, bug))
            return;
        cluster.Note($"a bad version of {manifest.Name} is deployed");
        await cluster.CallAsync(cluster.Pick(random),
            AppCalls.Deploy(manifest with { Vars = new Dictionary<string, string> { [Bug] = bug } }));
        await cluster.SleepAsync(15 + random.Below(45));
        while (!await TryRollBackAsync(cluster.Pick(random), manifest.Name))
            await cluster.SleepAsync(1);
        _bugs.Remove(manifest.Name);
        cluster.Note($"{manifest.Name} is rolled back");
        await RedriveAsync(cluster.Pick(random), manifest.Name);
        // Another incident may have prevented that redrive, or delayed a dead letter.
        cluster.Audits.Insert(0, () => RedriveAsync(cluster.Nodes[0], manifest.Name));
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

    bool IsBad(AppManifest version)
        => version.Vars.TryGetValue(Bug, out var bug) && _bugs.GetValueOrDefault(version.Name) == bug;

    async Task<bool> TryRollBackAsync(SimNode node, string app)
        => await cluster.CallAsync(node, AppCalls.Get(app)) is { IsRefusal: false } answer
            && AppCalls.ReadApp(answer) is var live && (!IsBad(live.Manifest)
                || !(await cluster.CallAsync(node, AppCalls.Rollback(app, expectedRevision: live.Revision))).IsRefusal);

    /// <returns>Null if there were no dead letters.</returns>
    async Task<string?> RedriveAsync(SimNode node, string app)
    {
        var queue = AppNames.DeadLetterQueue(app);
        if (await BacklogAsync(queue) is not { } backlog)
            return null;
        var found = await cluster.CallAsync(node, "sqs", "GetQueueAttributes",
            new() { ["QueueUrl"] = queue, ["AttributeNames"] = new JsonArray((JsonNode)"QueueArn") });
        if (!found.IsRefusal && !(await cluster.CallAsync(node, "sqs", "StartMessageMoveTask",
            new() { ["SourceArn"] = $"{found.Open()["Attributes"]!["QueueArn"]}" })).IsRefusal)
            cluster.World.Hit(Redriven);
        return backlog;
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
