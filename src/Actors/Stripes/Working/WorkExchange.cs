using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Sends one task to one worker, and fetches its result. Whatever the worker answers, each chunk is sent at
/// most once, and the exchange has a deadline.</summary>
sealed class WorkExchange(
    ActorSystem system, StorageScope scope, JobWorker worker, WorkOrder order, CancellationToken cancel)
{
    /// <summary>What the deadline allows beyond the task's time limit.</summary>
    static readonly TimeSpan CompileTime = TimeSpan.FromMinutes(20), ChunkTime = TimeSpan.FromSeconds(15);

    static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(100);
    static readonly WorkAttempt.Failed Late = new("it missed the deadline of a task");

    readonly HolderAddress _address = new(worker.PublicKey, worker.Addresses) { IsRented = true };
    readonly Bytes32 _ticket = new(scope.Ports.RandomBytes(Bytes32.Length));
    readonly ReadOnlyMemory<byte>?[] _blobs = [(order.Task with { Shared = [] }).Encode(), null, null];
    Instant _deadline = Clock.Steady(system) + CompileTime + order.Command.Limits.Time;
    (int Blob, int Offset) _unsent;

    bool IsAdmitted => _unsent != default;

    /// <summary>A cancellation follows the answer to the last request, since a waiting order would admit the task anew.
    /// A failed exchange also sends one, because nobody will fetch its result.</summary>
    public async Task<WorkAttempt> RunAsync()
    {
        try
        {
            var attempt = await ExchangeAsync();
            if (attempt is WorkAttempt.Failed && IsAdmitted)
                Background.Run(CancelAsync);
            return attempt;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            await CancelAsync();
            throw;
        }
    }

    async Task CancelAsync() => await scope.Holders.WorkAsync(_address, new WorkRequest.Cancel(_ticket));

    async Task<WorkAttempt> ExchangeAsync()
    {
        var run = NewRun();
        for (WorkRequest? request = run; request is not null;)
        {
            if (IsLate())
                return Late;
            var answer = await scope.Holders.WorkAsync(_address, request);
            if (!answer.IsOk)
                return new WorkAttempt.Failed(answer.Failure.Reason);
            switch (answer.Value.State)
            {
                case WorkState.Busy when !IsAdmitted:
                    return new WorkAttempt.Busy();
                case WorkState.Unpaid when !IsAdmitted:
                    return new WorkAttempt.Unpaid();
                case WorkState.Staging:
                    request = await NextChunkAsync(run, answer.Value);
                    break;
                case WorkState.Running when IsAdmitted:
                    await system.Delay(PollPause);
                    request = run;
                    break;
                case WorkState.Done:
                    return await FetchAsync(answer.Value.Bytes);
                default:
                    return new WorkAttempt.Failed("it declined a task");
            }
        }
        return new WorkAttempt.Failed("it lost a task");
    }

    WorkRequest.Run NewRun()
    {
        var (task, command, _) = order;
        return new(new(_ticket, _blobs[0]!.Value.Length), BlobOf(command.Module), BlobOf(command.Shared),
            task.Engine, worker.FuelPrice, task.Fuel, command.Limits.Time);

        static WorkBlob BlobOf(AppFile? file)
            => file is null ? default : new(new(Convert.FromHexString(file.Sha256)), (int)file.Size);
    }

    bool IsLate()
    {
        cancel.ThrowIfCancellationRequested();
        return Clock.Steady(system) > _deadline;
    }

    /// <returns>Null if there is no such chunk, or it has been sent.</returns>
    async Task<WorkRequest?> NextChunkAsync(WorkRequest.Run run, WorkStatus wanted)
    {
        var (_, index, offset) = wanted;
        if (index >= _blobs.Length || offset >= run.Blobs[index].Length || _unsent.CompareTo((index, offset)) > 0)
            return null;
        var blob = _blobs[index]
            ??= run.Blobs[index] == run.Module ? await order.ReadModule() : SharedFiles.Pack(order.Task.Shared);
        (_unsent, _deadline) = ((index, offset + WorkRequest.ChunkBytes), _deadline + ChunkTime);
        return new WorkRequest.Stage(_ticket, index, offset, WorkRequest.ChunkOf(blob, offset));
    }

    async Task<WorkAttempt> FetchAsync(int length)
    {
        var (bytes, wrong) = (new byte[length], new WorkAttempt.Failed("it sent a malformed or unsigned result"));
        for (var offset = 0; offset < length; offset += WorkRequest.ChunkBytes)
        {
            _deadline += ChunkTime;
            if (IsLate())
                return Late;
            var chunk = await scope.Holders.FetchAsync(_address, _ticket);
            if (!chunk.IsOk)
                return new WorkAttempt.Failed(chunk.Failure.Reason);
            if (chunk.Value.Bytes.Length != WorkRequest.ChunkOf(bytes, offset).Length)
                return wrong;
            chunk.Value.Bytes.CopyTo(bytes.AsMemory(offset));
            chunk.Value.Lent?.GiveBack();
        }
        return new HolderBytes(bytes).Decode(SignedResult.Read) is { } signed
            && signed.IsSignedBy(_address.Key, order.TaskId, scope.Ports.Signatures)
            ? new WorkAttempt.Computed(signed) : wrong;
    }
}
