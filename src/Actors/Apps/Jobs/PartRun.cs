using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Runs one map or reduce step: reads its inputs, calls the guest and stores the result, unless another run
/// of the step has stored one. Only the operator starts jobs, so inputs and results are accessed as root.</summary>
sealed class PartRun(AppScope scope, JobPart part)
{
    /// <summary>The error code for an input that was changed or deleted.</summary>
    public const string Changed = "ObjectChanged";

    const int ParallelReads = 16, PageResults = 512;

    readonly JobSpec _spec = part.Job.Spec;
    readonly int _round = part.Job.Round;
    volatile Refusal? _readFailure;

    /// <exception cref="Refusal">An input could not be read, or the result could not be stored.</exception>
    public async Task<GuestResult> RunAsync(DeployedApp app, IDisposable slot)
    {
        var previous = _round == 1 ? null : await ReadResultAsync(_spec.ReduceKey(_round - 1));
        var content = part.Object is { } item ? await ReadObjectAsync(item) : default;
        byte[] result = [];
        var call = await scope.Calls.InvokeAsync(new InvokeApp(app, JobEvents.EventOf(part, previous, content.Span))
        {
            Label = $"job {_spec.Id} round {_round} " + (part.Object is null ? "reduce" : $"map {part.Object.Key}"),
            Pool = SlotPool.Jobs,
            Slot = slot,
            Limits = app.Manifest.Limits with { Fuel = AppLimits.Highest.Fuel },
            // The result must not depend on which parts this node ran before.
            IsFresh = true,
            Interceptor = part.Object is null ? AnswerResultsAsync : null,
            CheckOutput = output => result = JobEvents.Checked(output.Body.Span, "the result"),
        });
        // Whatever the guest made of it, it has not seen all results.
        if (_readFailure is { } failure)
            throw failure;
        var key = part.Object is null ? _spec.ReduceKey(_round) : _spec.MapKey(_round, part.Number);
        if (call.IsOk)
            await scope.Ports.Objects.PutAsync(
                IAppObjects.Root, _spec.Out.Bucket, key, result, onlyIfAbsent: true, CancellationToken.None);
        return call.Result;
    }

    async Task<GuestMessage?> AnswerResultsAsync(HostCall call, CancellationToken cancel)
    {
        if (call.Op != JobEvents.ResultsOp)
            return null;
        var from = (int)call.Head.RequiredNumber("from", 0, part.Job.Objects - 1);
        var keys = Enumerable.Range(from, Math.Min(PageResults, part.Job.Objects - from))
            .Select(number => _spec.MapKey(_round, number));
        var results = new List<byte[]>();
        try
        {
            foreach (var chunk in keys.Chunk(ParallelReads))
            {
                results.AddRange(await Task.WhenAll(chunk.Select(ReadResultAsync)));
                if (cancel.IsCancellationRequested || results.Sum(one => one.Length) > AppLimits.MessageBytesMax)
                    break;
            }
        }
        catch (Refusal refusal)
        {
            _readFailure = refusal;
            throw;
        }
        return JobEvents.PageOf(results);
    }

    async Task<ReadOnlyMemory<byte>> ReadObjectAsync(AppObjectInfo listed)
        => await GetAsync(_spec.Over.Bucket, listed.Key, AppLimits.MessageBytesMax) is { } found
            && found.Info.ETag == listed.ETag ? found.Content
            : throw new Refusal(Changed, "the object was changed or deleted after the job started");

    async Task<byte[]> ReadResultAsync(string key)
        => await GetAsync(_spec.Out.Bucket, key, JobEvents.ResultBytesMax) is { } found
            ? JobEvents.Checked(found.Content.Span, key)
            : throw new Refusal(Changed, $"the result {_spec.Out.Bucket}/{key} was changed or deleted");

    /// <returns>Null if it is gone, or has been replaced by one that is too large.</returns>
    async Task<AppObject?> GetAsync(string bucket, string key, int bytesMax)
    {
        try
        {
            return await scope.Ports.Objects.GetAsync(IAppObjects.Root, bucket, key, bytesMax, CancellationToken.None);
        }
        catch (Refusal refusal) when (refusal.Code == IAppObjects.TooLarge)
        {
            return null;
        }
    }
}
