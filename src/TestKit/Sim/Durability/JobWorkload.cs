using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Clients that start jobs. The app concatenates its inputs, so a result shows any part that was lost,
/// repeated, reordered or taken from another round.</summary>
sealed class JobWorkload(Cluster cluster, AppDeployments deployments)
{
    public const string App = "concat", Succeeded = "job-succeeded";

    const string Bucket = "job-data", Letters = "abc", Expected = "\"(a(abc)b(abc)c(abc))\"";

    /// <summary>The table remembers only the latest jobs, so a long run starts no more than this.</summary>
    const int JobsMax = 40;

    readonly SimRandom _random = cluster.World.Stream("job-handler");
    readonly List<JobSpec> _acknowledged = [];
    int _started;

    public void Add(WorkloadSettings settings)
    {
        deployments.Add(new() { Name = App, Main = "index.js" }, HandleAsync);
        cluster.SetUp(Bucket, UploadAsync);
        cluster.AddClients(
            settings, random => ++_started <= JobsMax ? StartAsync(cluster.Pick(random)) : Task.CompletedTask);
        cluster.Audits.Add(AuditAsync);
    }

    async Task<bool> UploadAsync(SimNode node)
    {
        await cluster.FilesAsync(node, new CreateBucket(Bucket));
        return await OnNodeAsync(node, async objects =>
        {
            foreach (var letter in Letters)
                await objects.PutAsync(
                    IAppObjects.Root, Bucket, $"in/{letter}", new[] { (byte)letter }, onlyIfAbsent: false, default);
            return true;
        }) is true;
    }

    async Task StartAsync(SimNode node)
    {
        var spec = new JobSpec(App, cluster.NewName("job-"), new(Bucket, "in/"), new(Bucket, "out/"), Rounds: 2);
        if (await OnNodeAsync(node, async objects
            => await new JobStarter(objects, call => cluster.CallAsync(node, call)).StartAsync(spec, default))
            is JobRow { State: not JobState.Failed })
            _acknowledged.Add(spec);
    }

    async Task<GuestMessage> HandleAsync(SimGuest guest)
    {
        await guest.SleepAsync(_random.Uniform(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
        if (guest.Kind == "map")
            return SimGuest.Output(Encoding.UTF8.GetString(guest.Call.Event.Body.Span) + guest.Event.Text("previous"));
        var results = SimGuest.JsonOf(await guest.AskAsync(JobEvents.ResultsOp, new() { ["from"] = 0 }))!.AsArray();
        return SimGuest.Output($"({string.Concat<JsonNode?>(results)})");
    }

    async Task<string?> AuditAsync()
    {
        while (_acknowledged is [var spec, ..])
        {
            var answer = await cluster.CallAsync(cluster.Nodes[0], JobCalls.Get(App, spec.Id));
            if (answer.IsRefusal)
                return $"{spec.Id} cannot be read: {answer.Message}";
            if (JobJson.Default.Decode<JobRow>(answer) is { State: not JobState.Succeeded } job)
                return $"{spec.Id} has not succeeded: {job}";
            var read = await OnNodeAsync(cluster.Nodes[0], async objects => await objects.GetAsync(
                IAppObjects.Root, Bucket, spec.ReduceKey(spec.Rounds), JobEvents.ResultBytesMax, default));
            var result = read is AppObject found ? Encoding.UTF8.GetString(found.Content.Span) : "nothing";
            if (result != Expected)
                return $"{spec.Id} has produced {result} instead of {Expected}";
            cluster.World.Hit(Succeeded);
            _acknowledged.Remove(spec);
        }
        return null;
    }

    /// <returns>Null if the work was refused or the node has stopped.</returns>
    Task<object?> OnNodeAsync(SimNode node, Func<IAppObjects, Task<object?>> work)
        => cluster.RunAsync(node, async actors =>
        {
            try
            {
                return await work(new SimAppObjects(() => actors.Files));
            }
            catch (Refusal)
            {
                return null;
            }
        });
}
