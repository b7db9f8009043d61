using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager: a quorum read of open intents.</summary>
sealed record FindIntents(IntentSubject Subject) : IFilesRequest<IntentView>;

/// <summary>To the files manager: a bucket's <see cref="WriteLease"/>, as of the last quorum read or later.</summary>
sealed record GetWriteLease(string Bucket) : IFilesRequest<TimeSpan>;

/// <summary>What a request would do, given one quorum read.</summary>
/// <param name="Intents">As of that read.</param>
/// <param name="Answer">The result once the writes are decided. It may be a refusal.</param>
sealed record WriteProposal<T>(IntentView Intents, FilesResult<T> Answer)
    where T : notnull
{
    public IReadOnlyList<OpBody> Writes { get; init; } = [];

    /// <summary>Made after the writes are decided.</summary>
    public IReadOnlyList<OpBody> Removals { get; init; } = [];

    /// <summary>The check must see unfenced writes that are in flight; see <see cref="WriteLease"/>.</summary>
    public bool Drains { get; init; }

    /// <summary>Open intents are resolved even if their writes are not visible.</summary>
    public bool ClosesAll { get; init; }

    /// <summary>Runs after the last check and before the writes.</summary>
    public Func<Task<FilesFailed?>>? Prepare { get; init; }

    public bool HasWork
        => Writes.Count + Removals.Count > 0 || Intents.IsUndecided || (ClosesAll && Intents.Open.Count > 0);
}

/// <summary>Makes a check and the write that depends on it atomic, by the rules of <see cref="IntentView"/>. The lock
/// only keeps writers from aborting each other: the result is correct even if it is lost. Serves one request.</summary>
/// <param name="system">For its clock.</param>
/// <param name="shards">Where the writes go.</param>
/// <param name="manager">The files manager.</param>
/// <param name="seed">Random, for the addresses of intents.</param>
sealed class FencedWriter(ActorSystem system, ShardClient shards, IActorRef manager, Bytes32 seed)
{
    const int AttemptsMax = 4;

    /// <summary>Each failed writer adds to the registers that the next one declares. Above this number they are
    /// resolved in a write of their own.</summary>
    const int RegistersMax = 400;

    Bytes32 _seed = seed;
    ulong _floor;

    public ShardClient Shards => shards;

    public IActorRef Manager => manager;

    public TimeSpan Monotonic => system.Scheduler.HighResMonotonicClock;

    /// <summary>Decides the writes that others left open.</summary>
    public Task<FilesResult<IntentSubject>> ResolveAsync(IntentSubject subject, bool closesAll)
        => RunAsync(subject, () => ProposeNothingAsync(subject, closesAll));

    /// <param name="subject">What is checked and written.</param>
    /// <param name="propose">Does a quorum read. Its failure ends the request.</param>
    /// <param name="overtaken">The error when another writer took over, which leaves the outcome unknown.</param>
    public async Task<FilesResult<T>> RunAsync<T>(
        IntentSubject subject, Func<Task<FilesResult<WriteProposal<T>>>> propose,
        FilesError overtaken = FilesError.Busy)
        where T : notnull
    {
        var early = Background.RunAsync(propose);
        // A writer that is cancelled must still learn of its lock and release it.
        var node = Background.OfNode(system);
        var claim = await node.RunAsync(() => shards.AskAsync(new LockAtom(subject.Address)));
        if (!claim.IsOk)
            return claim.Failure;
        IReadOnlyList<OpBody> cleanup = [];
        try
        {
            var read = await early;
            // A draft from before the previous writer ended would be safe, but would waste an attempt.
            var isCurrent = !claim.Value.WasContended && read.Value is not { Intents.Open.Count: > 0 };
            for (var attempt = 0; attempt < AttemptsMax; attempt++)
            {
                if (attempt > 0 || !isCurrent)
                    read = await propose();
                if (await AttemptAsync(subject, read, propose, overtaken) is not Ended<T> ended)
                    continue;
                cleanup = ended.Cleanup;
                return ended.Result;
            }
            return new FilesFailed(FilesError.Busy, "other nodes keep changing the same bucket or object; try again");
        }
        finally
        {
            var finished = node.RunAsync(() => FinishAsync(cleanup, claim.Value));
            // Nearby the wait is short, and then a crash after the answer leaves nothing that delays others.
            if (!DistanceStatus.Of(system).Distance.IsFar)
                await finished;
        }
    }

    // If the cleanup fails, the next reader closes the intent and garbage collection does the rest.
    async Task<FilesResult<AtomUnlocked>> FinishAsync(IReadOnlyList<OpBody> cleanup, AtomLocked claim)
    {
        await shards.WriteInOrderAsync(cleanup);
        return await shards.AskAsync(new UnlockAtom(claim));
    }

    async Task<FilesResult<WriteProposal<IntentSubject>>> ProposeNothingAsync(IntentSubject subject, bool closesAll)
        => (await manager.AskFilesAsync(new FindIntents(subject)))
            .Map(intents => new WriteProposal<IntentSubject>(intents, subject) { ClosesAll = closesAll });

    async Task<Attempt<T>> AttemptAsync<T>(
        IntentSubject subject, FilesResult<WriteProposal<T>> read, Func<Task<FilesResult<WriteProposal<T>>>> propose,
        FilesError overtaken)
        where T : notnull
    {
        if (read.Value is not { HasWork: true } draft)
            return new Ended<T>(read.IsOk ? read.Value.Answer : read.Failure);
        var registers = draft.Intents.RegistersFor(draft.Writes);
        if (registers.Count > RegistersMax && draft.Writes.Count > 0)
            return await CloseAllAsync(subject, overtaken) is { } open ? new Ended<T>(open) : new Repeat<T>();

        var intent = new WriteIntent(subject, registers).ToAtom(_seed, shards.Placement);
        _seed = intent.Id.Data;
        var declared = await shards.WriteInOrderAsync([new AddAtom(intent)], Math.Max(_floor, draft.Intents.Floor));
        if (declared.ToFailure() is { } failure)
            return await WithdrawAsync(intent.Key, new Ended<T>(failure));
        var drains = draft.Drains || draft.Intents.RewritesFor(intent.Key, draft.Writes).Count > 0;
        var drained = drains ? await LeaseAsync(subject) : null;
        if (drained is { } lease)
            await system.Delay(WriteLease.DrainOf(lease));

        read = await propose();
        if (read.Value is not { HasWork: true } final)
            return await WithdrawAsync(intent.Key, new Ended<T>(read.IsOk ? read.Value.Answer : read.Failure));
        // The lease may have been raised just before the intent.
        var isDrained = drains ? await LeaseAsync(subject) <= drained : !final.Drains;
        if (final.Intents.Admit(intent.Key, final.Writes) is not { } own || !isDrained)
            return await WithdrawAsync(intent.Key, new Repeat<T>());
        if (final.Prepare is { } prepare && await prepare() is { } unprepared)
            return await WithdrawAsync(intent.Key, new Ended<T>(unprepared));
        return await CommitAsync(subject, own, final, overtaken);
    }

    async Task<FilesFailed?> CloseAllAsync(IntentSubject subject, FilesError overtaken)
    {
        if (await AttemptAsync(subject, await NothingAsync(), NothingAsync, overtaken) is not Ended<IntentSubject> end)
            return null;
        await shards.WriteInOrderAsync(end.Cleanup);
        return end.Result.Failure;

        Task<FilesResult<WriteProposal<IntentSubject>>> NothingAsync() => ProposeNothingAsync(subject, closesAll: true);
    }

    async Task<TimeSpan?> LeaseAsync(IntentSubject subject)
        => await manager.AskFilesAsync(new GetWriteLease(subject.Bucket)) is { IsOk: true } lease ? lease.Value : null;

    // From here on a failure leaves the intent open, because the write may arrive at any time.
    async Task<Attempt<T>> CommitAsync<T>(
        IntentSubject subject, OpenIntent own, WriteProposal<T> proposal, FilesError overtaken)
        where T : notnull
    {
        var written = await shards.WriteInOrderAsync(
            [.. proposal.Intents.RewritesFor(own.Atom, proposal.Writes), .. proposal.Writes], own.Hlc, own.Limit);
        if (written is WriteStatus.OutOfRange passed)
        {
            _floor = passed.Hlc;
            return new Repeat<T>();
        }
        if (written.ToFailure() is { } failure)
            return new Ended<T>(failure);
        var intents = await manager.AskFilesAsync(new FindIntents(subject));
        if (!intents.IsOk || !intents.Value.Confirms(own))
        {
            return new Ended<T>(intents.Failure
                ?? new FilesFailed(overtaken, "another node took over, so the change may have been made; read again"));
        }
        var closed = proposal.Intents.Open.OrderBy(static intent => intent.Hlc).Select(static intent => intent.Atom);
        return new Ended<T>(proposal.Answer) { Cleanup = [.. FileCommit.Removals(closed), .. proposal.Removals] };
    }

    async Task<Attempt<T>> WithdrawAsync<T>(AtomKey intent, Attempt<T> attempt)
        where T : notnull
    {
        var removed = Background.RunAsync(() => shards.WriteAsync(FileCommit.Removals([intent])));
        // Without a quorum the removal waits in this node's log; the client need not wait with it.
        if (attempt is not Ended<T> { Result.Failure.Error: FilesError.NoQuorum })
            await removed;
        return attempt;
    }

    abstract record Attempt<T>;

    sealed record Ended<T>(FilesResult<T> Result) : Attempt<T>
        where T : notnull
    {
        /// <summary>Follows a decided write: it removes the intents and whatever the write replaced.</summary>
        public IReadOnlyList<OpBody> Cleanup { get; init; } = [];
    }

    sealed record Repeat<T> : Attempt<T>;
}
