using Akka.Actor;
using QuilActors.Actors.Os;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager: a quorum read of open intents.</summary>
sealed record FindIntents(IntentSubject Subject) : IFilesRequest<IntentView>;

/// <summary>What a request would do, given one quorum read.</summary>
/// <param name="Intents">As of that read.</param>
/// <param name="Answer">The result once the writes are decided. It may be a refusal.</param>
sealed record WriteProposal<T>(IntentView Intents, FilesResult<T> Answer)
    where T : notnull
{
    public IReadOnlyList<OpBody> Writes { get; init; } = [];

    /// <summary>Made after the writes are decided.</summary>
    public IReadOnlyList<OpBody> Removals { get; init; } = [];

    /// <summary>The check must see unfenced writes that are in flight; see <see cref="FencedWriter.Lease"/>.</summary>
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
    /// <summary>An unfenced write that is acknowledged this soon after its quorum read began need not check its bucket
    /// again: a writer that drains waits longer than this between its intent and its check. After this time
    /// the shard refuses the write if it would replace or remove anything.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMilliseconds(400);

    static readonly TimeSpan Drain = Lease * 1.25;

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
        // A writer that is cancelled must still learn of its lock and release it.
        var node = Background.OfNode(system);
        var claim = await node.RunAsync(() => shards.AskAsync(new LockAtom(subject.Address)));
        if (!claim.IsOk)
            return claim.Failure;
        try
        {
            for (var attempt = 0; attempt < AttemptsMax; attempt++)
            {
                if (await AttemptAsync(subject, propose, overtaken) is Ended<T> ended)
                    return ended.Result;
            }
            return new FilesFailed(FilesError.Busy, "other nodes keep changing the same bucket or object; try again");
        }
        finally
        {
            await node.RunAsync(() => shards.AskAsync(new UnlockAtom(claim.Value)));
        }
    }

    async Task<FilesResult<WriteProposal<IntentSubject>>> ProposeNothingAsync(IntentSubject subject, bool closesAll)
        => (await manager.AskFilesAsync(new FindIntents(subject)))
            .Map(intents => new WriteProposal<IntentSubject>(intents, subject) { ClosesAll = closesAll });

    async Task<Attempt<T>> AttemptAsync<T>(
        IntentSubject subject, Func<Task<FilesResult<WriteProposal<T>>>> propose, FilesError overtaken)
        where T : notnull
    {
        var read = await propose();
        if (read.Value is not { HasWork: true } draft)
            return new Ended<T>(read.IsOk ? read.Value.Answer : read.Failure);
        var registers = draft.Intents.RegistersFor(draft.Writes);
        if (registers.Count > RegistersMax && draft.Writes.Count > 0)
        {
            return await AttemptAsync(subject, () => ProposeNothingAsync(subject, true), overtaken)
                is Ended<IntentSubject> { Result.Failure: { } unresolved } ? new Ended<T>(unresolved) : new Repeat<T>();
        }

        var intent = new WriteIntent(subject, registers).ToAtom(_seed, shards.Placement);
        _seed = intent.Id.Data;
        var declared = await shards.WriteInOrderAsync([new AddAtom(intent)], Math.Max(_floor, draft.Intents.Floor));
        if (declared.ToFailure() is { } failure)
            return await WithdrawAsync(intent.Key, new Ended<T>(failure));
        var drains = draft.Drains || draft.Intents.RewritesFor(intent.Key, draft.Writes).Count > 0;
        if (drains)
            await system.Delay(Drain);

        read = await propose();
        if (read.Value is not { HasWork: true } final)
            return await WithdrawAsync(intent.Key, new Ended<T>(read.IsOk ? read.Value.Answer : read.Failure));
        if (final.Intents.Admit(intent.Key, final.Writes) is not { } own || (final.Drains && !drains))
            return await WithdrawAsync(intent.Key, new Repeat<T>());
        if (final.Prepare is { } prepare && await prepare() is { } unprepared)
            return await WithdrawAsync(intent.Key, new Ended<T>(unprepared));
        return await CommitAsync(subject, own, final, overtaken);
    }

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
        // The write is decided. If this fails, the next reader closes the intent and garbage collection does the rest.
        var closed = proposal.Intents.Open.OrderBy(static intent => intent.Hlc).Select(static intent => intent.Atom);
        await shards.WriteInOrderAsync([.. FileCommit.Removals(closed), .. proposal.Removals]);
        return new Ended<T>(proposal.Answer);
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
        where T : notnull;

    sealed record Repeat<T> : Attempt<T>;
}
