using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides which results of workers a member computes itself. Its own run decides; a majority never does.
/// </summary>
static class SpotChecks
{
    const char Separator = '+';

    /// <summary>Call it only when the workers have delivered, so that nothing can tell them the decision.</summary>
    /// <param name="hasNewWorker">No result of one of these workers has been checked in this job.</param>
    public static bool IsDue(MarketSpec market, IReadOnlyList<WasiResult> results, bool hasNewWorker, Entropy random)
        => hasNewWorker || results.Count < market.Copies
            // Otherwise one lie would fail the job.
            || results.Any(static result => result.Outcome != WasiOutcome.Ok)
            || results.DistinctBy(static result => result.ComputeHash()).Count() > 1
            || BinaryPrimitives.ReadUInt32BigEndian(random(sizeof(uint))) < market.CheckRate * (1L << 32);

    /// <summary>The <see cref="PlacedResult.Worker"/> of an unchecked result.</summary>
    public static string LabelOf(IEnumerable<JobWorker> workers)
        => string.Join(Separator, workers.Select(static worker => worker.Id));

    /// <inheritdoc cref="ITaskPlacement.Trusts"/>
    public static bool Trusts(JobRow job, string label)
    {
        var (market, workers) = (job.Spec.Command!.Market!, label.Split(Separator));
        return market.CheckRate < 1 && workers.Length >= market.Copies && !workers.Any(job.Work!.Liars.Contains);
    }
}
