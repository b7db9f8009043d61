using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Apps;

/// <summary>Starts a job by copying the keys and ETags of its objects into the service table.</summary>
sealed class JobStarter(IAppObjects objects, Func<Call, Task<Answer>> askTable)
{
    /// <exception cref="Refusal">The job is invalid, or a service is unavailable.</exception>
    public async Task<JobRow> StartAsync(JobSpec spec, CancellationToken cancel)
    {
        try
        {
            return await ListAsync(spec, cancel);
        }
        catch (Exception fault) when (fault is Refusal or OperationCanceledException)
        {
            await askTable(JobCalls.Cancel(spec.App, spec.Id));
            throw;
        }
    }

    async Task<JobRow> ListAsync(JobSpec spec, CancellationToken cancel)
    {
        var (count, after) = (0, default(string));
        while (await objects.ListAsync(IAppObjects.Root, spec.Over.Bucket, spec.Over.Prefix, after, cancel)
            is [.., var last] page)
        {
            foreach (var chunk in page.Where(one => !one.IsFolder).Chunk(JobListing.ObjectsMax))
            {
                if (await AddAsync(new(spec, count, chunk, IsLast: false)) is { IsActive: false } cancelled)
                    return cancelled;
                count += chunk.Length;
            }
            after = last.Key;
        }
        return await AddAsync(new(spec, count, [], IsLast: true));
    }

    async Task<JobRow> AddAsync(JobListing listing)
        => JobJson.Default.Decode<JobRow>(await askTable(JobCalls.Add(listing)));
}
