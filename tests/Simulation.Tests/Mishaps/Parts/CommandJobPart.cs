using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Each record is a job that was accepted, and must produce its output whatever happens afterward.</summary>
sealed class CommandJobPart(Cluster cluster) : Part("jobs", cluster)
{
    const string Bucket = "jobs";

    public override async Task SetUpAsync(SimNode node)
    {
        await Cluster.FilesAsync(node, new CreateBucket(AppNames.Bucket));
        await Cluster.FilesAsync(node, new CreateBucket(Bucket));
        await OnNodeAsync(node, objects => objects.PutAsync(IAppObjects.Root, Bucket, "in", default, false, default));
    }

    public override Task WriteAsync(SimNode node, string record)
    {
        var spec = SimCommandJobs.SpecOf(record, $"{Bucket}/in", $"{Bucket}/out/{record}");
        return OnNodeAsync(
            node, objects => SimCommandJobs.StartAsync(spec, objects, call => Cluster.CallAsync(node, call)));
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
        => (await OnNodeAsync(node, objects => objects.ListAsync(IAppObjects.Root, Bucket, "out/", null, default)))
            .Where(TaskKeys.IsInput).Select(static output => output.Key.Split('/')[1]);

    public override Task DeleteAsync(SimNode node, string record) => OnNodeAsync(node, async objects =>
    {
        var outputs = await objects.ListAsync(IAppObjects.Root, Bucket, $"out/{record}/", null, default);
        foreach (var output in outputs)
            await objects.DeleteAsync(IAppObjects.Root, Bucket, output.Key, default);
        return outputs;
    });

    async Task<T> OnNodeAsync<T>(SimNode node, Func<IAppObjects, Task<T>> work)
        => Expect<T>(await Cluster.RunAsync(node, async actors =>
        {
            try
            {
                return await work(new SimAppObjects(() => actors.Files));
            }
            catch (Refusal refusal)
            {
                return refusal.Message;
            }
        }));
}
