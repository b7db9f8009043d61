using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Starts the jobs of commands as a gateway does. All buckets must exist.</summary>
static class SimCommandJobs
{
    static ReadOnlySpan<byte> Module => "a simulated module"u8;

    public static JobSpec SpecOf(string id, string over, string output, params string[] arguments)
        => new(CommandSpec.App, id, JobLocation.Parse(over), JobLocation.Parse(output), Rounds: 1)
        {
            Command = new(new("program", $"{JoinedHash.Of(Module)}", Module.Length), arguments, TaskLimits.Default),
        };

    public static async Task<JobRow> StartAsync(JobSpec spec, IAppObjects objects, Func<Call, Task<Answer>> askTable)
    {
        var lease = AppCalls.Read<UploadLease>(await askTable(FileCleanup.BeginUpload()));
        await objects.PutAsync(IAppObjects.Root, AppNames.Bucket, AppNames.FilePrefix + spec.Command!.Module.Sha256,
            Module.ToArray(), onlyIfAbsent: false, CancellationToken.None);
        return JobJson.Default.Decode<JobRow>(await askTable(JobCalls.Start(new(spec, lease.Id))));
    }
}
