using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Runs one part of a command's job: lists a page, or brings the outputs of one object up to date. As in
/// <see cref="PartRun"/>, objects are accessed as root.</summary>
sealed class TaskRun(AppScope scope, JobPart part, ITaskPlacement placement, CommandFiles files)
{
    const string BadInput = nameof(BadInput);

    /// <summary>How often a paid result is written: while the store is unavailable, and after another refusal.
    /// </summary>
    const int OutageWritesMax = 120, WritesMax = 3;

    static readonly TimeSpan WritePause = TimeSpan.FromSeconds(5);

    readonly JobSpec _spec = part.Job.Spec;
    readonly CommandSpec _command = part.Job.Spec.Command!;
    readonly IAppObjects _objects = scope.Ports.Objects;

    public async Task<PartReport> RunAsync(CancellationToken cancel)
    {
        try
        {
            return part.Object is { } item ? await UpdateAsync(item, cancel) : await ListAsync(cancel);
        }
        catch (Refusal refusal)
        {
            var status = refusal.Code switch
            {
                Refusal.Unavailable => PartStatus.Postponed,
                Refusal.OverQuota => PartStatus.Fatal,
                _ => PartStatus.Failed,
            };
            return part.ReportOf(status, FailureText.Of(refusal.Message));
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return part.ReportOf(PartStatus.Postponed);
        }
    }

    async Task<PartReport> ListAsync(CancellationToken cancel)
    {
        var listed = await _objects.ListAsync(
            IAppObjects.Root, _spec.Over.Bucket, _spec.Over.Prefix, part.Job.ListAfter, cancel);
        return part.ReportOf(PartStatus.Done) with { Page = JobPage.Of(listed) };
    }

    async Task<PartReport> UpdateAsync(AppObjectInfo item, CancellationToken cancel)
    {
        var outputs = new TaskOutputs(_objects, _spec.Out.Bucket, new(_spec, item.Key), RequireLeaseAsync, cancel);
        if (outputs.Keys.Problem is { } problem)
            return part.ReportOf(PartStatus.Rejected, $"{BadInput}: {problem}") with { Task = new() };
        if (await outputs.LoadAsync() is { } stored && IsCurrent(stored, item))
            return part.ReportOf(PartStatus.Done) with { Task = new(IsReused: true) { HasLog = stored.HasLog } };
        var shared = await files.ReadSharedAsync(_command, cancel);
        AppObject input;
        try
        {
            var bytesMax = TaskLimits.DataBytesMax - (int)TaskFile.BytesOf(shared);
            input = await _objects.GetAsync(IAppObjects.Root, _spec.Over.Bucket, item.Key, bytesMax, cancel)
                ?? throw new Refusal(PartRun.Changed, "the object was deleted after it was listed");
        }
        catch (Refusal refusal) when (refusal.Code != Refusal.Unavailable)
        {
            return await FailAsync(outputs, PartStatus.Failed, $"{BadInput}: {CauseOf(refusal)}");
        }
        return await ComputeAsync(input, shared, outputs, cancel);
    }

    static string CauseOf(Refusal unread) => unread.Code != IAppObjects.TooLarge ? unread.Message
        : $"the object and the shared files exceed {TaskLimits.DataBytesMax >> 20} MiB; split it";

    bool IsCurrent(TaskRecord stored, AppObjectInfo item) => stored.Fingerprint == _command.FingerprintOf(item)
        && (stored.Worker is not { } worker || placement.Trusts(part.Job, worker));

    async Task<PartReport> ComputeAsync(
        AppObject input, TaskFile[] shared, TaskOutputs outputs, CancellationToken cancel)
    {
        var task = _command.TaskOf(scope.Ports.Tasks!.Value.Engine, input.Content, shared);
        PlacedResult placed;
        try
        {
            // Other tasks may share the compilation, so this one does not cancel the read.
            placed = await placement.RunAsync(
                part, task, () => files.ReadAsync(_command.Module, CancellationToken.None), cancel);
        }
        catch (Refusal refusal) when (refusal.Code != Refusal.Unavailable)
        {
            return part.ReportOf(PartStatus.Fatal, FailureText.Of(refusal.Message));
        }
        return await (placement.Place == JobPlace.Market
            ? StorePaidAsync(input.Info, placed, outputs, cancel) : StoreAsync(input.Info, placed, outputs));
    }

    /// <summary>Repeats only the write, since another attempt at the task would buy the result again.</summary>
    async Task<PartReport> StorePaidAsync(
        AppObjectInfo input, PlacedResult placed, TaskOutputs outputs, CancellationToken cancel)
    {
        for (var writes = 1; ; writes++)
        {
            try
            {
                return await StoreAsync(input, placed, outputs);
            }
            catch (Refusal refusal) when (refusal.Code != Refusal.OverQuota)
            {
                var isOutage = refusal.Code is Refusal.Unavailable or Refusal.DiskFull;
                if (writes >= (isOutage ? OutageWritesMax : WritesMax))
                {
                    return part.ReportOf(
                        isOutage ? PartStatus.Postponed : PartStatus.Fatal, FailureText.Of(refusal.Message));
                }
            }
            await scope.System.Delay(WritePause);
            cancel.ThrowIfCancellationRequested();
        }
    }

    async Task RequireLeaseAsync()
    {
        if (await new HeldPart(scope, part).RenewAsync() != true)
            throw new Refusal(Refusal.Unavailable, "its lease could not be renewed");
    }

    async Task<PartReport> StoreAsync(AppObjectInfo input, PlacedResult placed, TaskOutputs outputs)
    {
        var result = outputs.Keys.ProblemOf(placed.Result.Files) is { } problem
            ? placed.Result with { Outcome = WasiOutcome.BadOutput, Detail = problem }
            : placed.Result;
        if (result.Outcome != WasiOutcome.Ok)
        {
            var status = result.IsDeterministic || placed.IsFinal ? PartStatus.Rejected : PartStatus.Failed;
            return await FailAsync(outputs, status, $"{result.Outcome}: {result.Detail}", result);
        }
        var record = TaskRecord.Of(_command.FingerprintOf(input), placed);
        await outputs.StoreAsync(record, result.Files, result.Log);
        return part.ReportOf(PartStatus.Done) with { Task = new(result.Fuel) { HasLog = record.HasLog } };
    }

    async Task<PartReport> FailAsync(TaskOutputs outputs, PartStatus status, string error, WasiResult? result = null)
    {
        await outputs.StoreErrorAsync($"{error}\n{result?.Transcript()}");
        return part.ReportOf(status, FailureText.Of(error)) with { Task = TaskSummary.OfFailure(result) };
    }
}
