using Akka.Actor;
using QuilActors.Actors.Os;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager: a quorum read of open intents. Answer: <see cref="IntentView"/> or
/// <see cref="FilesFailed"/>.</summary>
sealed record FindIntents(IntentSubject Subject);

/// <summary>What a request would do, given one quorum read.</summary>
/// <param name="Intents">As of that read.</param>
/// <param name="Answer">The result once the writes are decided. It may be a refusal.</param>
sealed record WriteProposal(IntentView Intents, object Answer)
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
    /// <returns><see cref="FilesFailed"/>, or anything else on success.</returns>
    public Task<object> ResolveAsync(IntentSubject subject, bool closesAll)
        => RunAsync(subject, () => ProposeNothingAsync(subject, closesAll));

    /// <param name="subject">What is checked and written.</param>
    /// <param name="propose">Does a quorum read. Any result but a <see cref="WriteProposal"/> ends the request.</param>
    /// <param name="overtaken">The error when another writer took over, which leaves the outcome unknown.</param>
    public async Task<object> RunAsync(
        IntentSubject subject, Func<Task<object>> propose, FilesError overtaken = FilesError.Busy)
    {
        // A writer that is cancelled must still learn of its lock and release it.
        var node = Background.OfNode(system);
        var claim = await node.RunAsync(() => shards.AskAsync(new LockAtom(subject.Address)));
        if (claim is not AtomLocked held)
            return ShardClient.FailureOf(claim);
        try
        {
            for (var attempt = 0; attempt < AttemptsMax; attempt++)
            {
                if (await AttemptAsync(subject, propose, overtaken) is { } answer)
                    return answer;
            }
            return new FilesFailed(FilesError.Busy, "other nodes keep changing the same bucket or object; try again");
        }
        finally
        {
            await node.RunAsync(() => shards.AskAsync(new UnlockAtom(held)));
        }
    }

    async Task<object> ProposeNothingAsync(IntentSubject subject, bool closesAll)
    {
        var read = await FileCommit.AskAsync(manager, new FindIntents(subject));
        return read is IntentView intents ? new WriteProposal(intents, subject) { ClosesAll = closesAll } : read;
    }

    /// <returns>Null to start again.</returns>
    async Task<object?> AttemptAsync(IntentSubject subject, Func<Task<object>> propose, FilesError overtaken)
    {
        var read = await propose();
        if (read is not WriteProposal { HasWork: true } draft)
            return (read as WriteProposal)?.Answer ?? read;
        var registers = draft.Intents.RegistersFor(draft.Writes);
        if (registers.Count > RegistersMax && draft.Writes.Count > 0)
            return await AttemptAsync(subject, () => ProposeNothingAsync(subject, true), overtaken) as FilesFailed;

        var intent = new WriteIntent(subject, registers).ToAtom(_seed, shards.Placement);
        _seed = intent.Id.Data;
        if (await shards.WriteBetweenAsync([new AddAtom(intent)], Math.Max(_floor, draft.Intents.Floor)) is { } failure)
            return await WithdrawAsync(intent.Key, ShardClient.FailureOf(failure));
        var drains = draft.Drains || draft.Intents.RewritesFor(intent.Key, draft.Writes).Count > 0;
        if (drains)
            await system.Delay(Drain);

        read = await propose();
        if (read is not WriteProposal { HasWork: true } final)
            return await WithdrawAsync(intent.Key, (read as WriteProposal)?.Answer ?? read);
        if (final.Intents.Admit(intent.Key, final.Writes) is not { } own || (final.Drains && !drains))
            return await WithdrawAsync(intent.Key, null);
        if (final.Prepare is { } prepare && await prepare() is { } unprepared)
            return await WithdrawAsync(intent.Key, unprepared);
        return await CommitAsync(subject, own, final, overtaken);
    }

    // From here on a failure leaves the intent open, because the write may arrive at any time.
    async Task<object?> CommitAsync(IntentSubject subject, OpenIntent own, WriteProposal proposal, FilesError overtaken)
    {
        var failure = await shards.WriteBetweenAsync(
            [.. proposal.Intents.RewritesFor(own.Atom, proposal.Writes), .. proposal.Writes], own.Hlc, own.Limit);
        if (failure is RangePassed passed)
        {
            _floor = passed.Hlc;
            return null;
        }
        if (failure is not null)
            return ShardClient.FailureOf(failure);
        var read = await FileCommit.AskAsync(manager, new FindIntents(subject));
        if (read is not IntentView intents)
            return read;
        if (!intents.Confirms(own))
            return new FilesFailed(overtaken, "another node took over, so the change may have been made; read again");
        // The write is decided. If this fails, the next reader closes the intent and garbage collection does the rest.
        var closed = proposal.Intents.Open.OrderBy(static intent => intent.Hlc).Select(static intent => intent.Atom);
        await shards.WriteInOrderAsync([.. FileCommit.Removals(closed), .. proposal.Removals]);
        return proposal.Answer;
    }

    async Task<object?> WithdrawAsync(AtomKey intent, object? answer)
    {
        var removed = Background.RunAsync(() => shards.WriteAsync(FileCommit.Removals([intent])));
        // Without a quorum the removal waits in this node's log; the client need not wait with it.
        if (answer is not FilesFailed { Error: FilesError.NoQuorum })
            await removed;
        return answer;
    }
}
