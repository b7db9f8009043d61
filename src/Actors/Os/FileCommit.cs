using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Buckets;
using QuilActors.Protocols.Os.Versions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Os;

/// <summary>To the files manager: read consistently what a change would find. Answer: <see cref="NameFound"/> or
/// <see cref="FilesFailed"/>.</summary>
/// <param name="Change">Which.</param>
/// <param name="IsSynced">The shards have caught up with a majority since the client's request began.</param>
sealed record FindName(NameChange Change, bool IsSynced = false);

/// <param name="State">What it finds.</param>
/// <param name="Occasion">For a <see cref="NamePlanner"/>.</param>
sealed record NameFound(NameState State, (Bytes32 Author, Instant Now, long Number) Occasion);

/// <summary>To the files manager: change a key. Changes of a key happen one after the other. Answer:
/// <see cref="NameChanged"/> or <see cref="FilesFailed"/>.</summary>
/// <inheritdoc cref="FindName"/>
sealed record ChangeName(NameChange Change, bool IsSynced = false);

/// <param name="Plan">What was done, but for its leftovers.</param>
/// <param name="Rules">Of the bucket.</param>
sealed record NameChanged(NamePlan Plan, BucketRules Rules)
{
    /// <summary>The version that was made, changed or removed; null when there was none.</summary>
    public ObjectInfo? Info => Plan.File is { } file ? ObjectInfos.Of(file, Rules) : null;
}

/// <summary>What an upload will become.</summary>
sealed record FileTarget(
    string Bucket, string Key, string ContentType, IReadOnlyDictionary<string, string> Metadata, Bytes32 File,
    ReadOnlyMemory<byte> WrappedKey)
{
    public Cause Cause { get; init; } = Cause.Node;
}

/// <summary>Turns stored blocks into a visible object: first the File and its hyperedges, then, in one op, the register
/// of the name or the File's mark as a version. That op, journalled by a majority, is the point at which the object is
/// there. What it replaces is removed in the same batch, or behind it. A File without hyperedges comes in that batch
/// too.</summary>
static class FileCommit
{
    /// <param name="shards">Where it goes.</param>
    /// <param name="manager">Whose names they are.</param>
    /// <param name="target">What it will be.</param>
    /// <param name="body">Of the File.</param>
    /// <param name="blocks">Addresses of the blocks that are vertices.</param>
    /// <param name="condition">What must be true of the object that is replaced.</param>
    /// <param name="seen">The version for which it was true before.</param>
    /// <param name="isSynced">See <see cref="FindName"/>.</param>
    /// <returns><see cref="ObjectStored"/> or <see cref="FilesFailed"/>.</returns>
    public static async Task<object> RunAsync(
        ShardClient shards, IActorRef manager, FileTarget target, FileBody body, IReadOnlyList<Bytes32> blocks,
        ObjectCondition condition, Bytes32? seen = null, bool isSynced = false)
    {
        var file = new AddAtom(FileAtoms.File(target.File, body));
        if (file.Content.Body.Length > HypergraphLimits.BodyBytesMax)
            return new FilesFailed(FilesError.TooLarge, $"{body.Attempts.Count} parts are too many for one object");
        var put = new NameChange.Put(target.File, body, seen) { Condition = condition, Cause = target.Cause };
        var name = Vocabulary.ObjectAddress(target.Bucket, target.Key);
        if (blocks.Count == 0 && shards.ShardOf(file.Key.Id.Data) == shards.ShardOf(name))
        {
            put = put with { Addition = file };
        }
        else
        {
            // Most refusals come here, before anything is written.
            if (!condition.IsNone && await CheckAsync(manager, put) is { } early)
                return early;
            OpBody[] atoms = blocks.Count == 0
                ? [file]
                : [file, .. FileAtoms.FileBlocks(target.File, blocks).Select(edge => new AddAtom(edge))];
            if (await shards.WriteAsync(atoms) is { } failed)
                return failed;
        }
        return await MakeAsync(
            shards, manager, new ChangeName(put, isSynced), static changed => new ObjectStored(changed.Info!));
    }

    /// <summary>A change from its asking to the removal of what it leaves.</summary>
    /// <returns>What <paramref name="answerOf"/> makes of it, or <see cref="FilesFailed"/>.</returns>
    public static async Task<object> MakeAsync(
        ShardClient shards, IActorRef manager, ChangeName change, Func<NameChanged, object> answerOf)
    {
        var answer = await AskAsync(manager, change);
        if (answer is not NameChanged changed)
            return answer;
        await shards.WriteAsync(Removals(changed.Plan.Leftovers));
        return answerOf(changed);
    }

    /// <summary>A change in the turn of its name at this node. One that depends on what it finds also holds the name at
    /// a majority, so that no other node makes such a change between its check and its op.</summary>
    public static async Task<object> ChangeAsync(ShardClient shards, IActorRef manager, ChangeName asked)
    {
        var change = asked.Change;
        if (!NamePlanner.MustHold(change)
            && await WriteAsync(shards, manager, new FindName(change, asked.IsSynced), isHeld: false) is { } done)
            return done;
        var answer = await shards.AskAsync(new HoldAtom(Vocabulary.ObjectAddress(change.Bucket, change.Key)));
        if (answer is not AtomHeld held)
            return ShardClient.FailureOf(answer);
        var changed = (await WriteAsync(shards, manager, new FindName(change), isHeld: true))!;
        return await shards.AskAsync(new LeaveAtom(held)) is AtomLeft { WasHeld: true } || changed is not NameChanged
            ? changed
            : new FilesFailed(change.Condition.IsNone ? FilesError.Busy : FilesError.ConditionRace,
                "replicas were lost during the change; read the object again");
    }

    /// <summary>Why a change may not be made; null when it may.</summary>
    public static FilesFailed? FailureOf(NameRefusal refusal) => refusal switch
    {
        NameRefusal.None => null,
        NameRefusal.NoObject => new(FilesError.NoSuchKey, "there is no object to be changed"),
        NameRefusal.ConditionFailed => new(FilesError.ConditionFailed, "the object is not as the condition wants it"),
        NameRefusal.Replaced => new(FilesError.ConditionFailed, "others replaced the object meanwhile"),
        NameRefusal.NoLock => new(FilesError.NoLock, "the bucket has no object lock"),
        NameRefusal.Locked => new(FilesError.Locked, "the version is protected by object lock"),
        _ => new(FilesError.ConditionRace, "the object is being changed; read it again"),
    };

    public static IEnumerable<OpBody> Removals(IEnumerable<AtomKey> atoms)
        => atoms.Select(key => new RemoveAtom(key, 0));

    public static async Task<object> AskAsync(IActorRef manager, object question)
    {
        try
        {
            return await manager.Ask<object>(question, Deadlines.Shards);
        }
        catch (AskTimeoutException)
        {
            return new FilesFailed(FilesError.NoQuorum, "no majority of the replicas answered in time");
        }
    }

    /// <returns>Null where the name must be held first.</returns>
    static async Task<object?> WriteAsync(ShardClient shards, IActorRef manager, FindName find, bool isHeld)
    {
        var answer = await AskAsync(manager, find);
        if (answer is not NameFound(var state, var occasion))
            return answer;
        var plan = new NamePlanner(find.Change, state, isHeld, shards.Placement, occasion).Plan();
        return plan.Refusal switch
        {
            NameRefusal.MustHold => null,
            NameRefusal.None => (object?)await shards.WriteInOrderAsync(plan.Ops)
                ?? new NameChanged(plan, state.Rules),
            NameRefusal.NoObject when state.Object is null && find.Change is not NameChange.Delete
                => ObjectInfos.Absent(find.Change.Bucket, find.Change.Key, find.Change.Version, state),
            var refusal => FailureOf(refusal),
        };
    }

    static async Task<FilesFailed?> CheckAsync(IActorRef manager, NameChange.Put put)
        => await AskAsync(manager, new FindName(put)) switch
        {
            NameFound(var state, _) => state.Named == put.File || state.Own?.Mark is { IsNull: false } ? null
                : FailureOf(NamePlanner.Check(put.Condition, state)),
            var failed => (FilesFailed)failed,
        };
}
