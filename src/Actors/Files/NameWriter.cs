using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager: a quorum read of a bucket, once no change of it is in progress.</summary>
sealed record ConfirmBucket(string Bucket) : IFilesRequest<BucketInfo>;

/// <summary>Makes one change of a key: as a single write if it depends on nothing, otherwise as a fenced write.
/// </summary>
/// <param name="expectedLease">Decides only whether an earlier quorum read is still worth using.</param>
sealed class NameWriter(FencedWriter writer, ChangeName asked, TimeSpan expectedLease)
{
    readonly NameChange _change = asked.Change;
    readonly IntentSubject _subject = IntentSubject.Of(asked.Change.Bucket, asked.Change.Key);

    // Every plan of this change must give a new delete marker the same address.
    (Bytes32 Author, Instant Now, long Number)? _occasion;

    bool IsAlwaysFenced => NamePlanner.MustHold(_change) || asked.Staging is not null;

    public async Task<FilesResult<NameChanged>> RunAsync()
        => !IsAlwaysFenced && await WriteUnfencedAsync() is Decided decided ? decided.Result : await writer.RunAsync(
            _subject, ProposeAsync, _change.Condition.IsNone ? FilesError.Busy : FilesError.ConditionRace);

    async Task<Outcome> WriteUnfencedAsync()
    {
        var isSynced = writer.Monotonic - asked.SyncedAt < expectedLease;
        var readAt = isSynced ? asked.SyncedAt!.Value : writer.Monotonic;
        var found = await writer.Manager.AskFilesAsync(new FindName(_change, isSynced));
        if (!found.IsOk)
            return new Decided(found.Failure);
        if (FencedOps.MustFence(_change, found.Value.State, found.Value.Intents))
            return new MustFence();
        var planned = Plan(found.Value, isHeld: false);
        if (planned is not Decided { Result.Value.Plan: { } plan })
            return planned;
        // There may be nothing to delete only because of an earlier attempt that no majority has yet.
        var ops = plan.Ops.Count > 0 ? plan.Ops : [FencedOps.Barrier(_subject)];
        // An older read may have missed a change of the bucket that waited only for a shorter lease.
        var lease = readAt > found.Value.LeaseSince ? found.Value.Lease : WriteLease.Default;
        // After the lease, versioning or object lock may protect what the plan replaces. Neither protects tags.
        TimeSpan? expires = _change is NameChange.Tag ? null : readAt + lease;
        var written = await writer.Shards.WriteInOrderAsync(ops, expires: expires);
        if (written is WriteStatus.Expired)
            return new MustFence();
        var failure = written.ToFailure();
        if (failure is null && writer.Monotonic - readAt >= lease && FencedOps.AddsVersion(_change, plan))
            failure = await ConfirmBucketAsync(found.Value, plan.File!);
        return failure is null ? planned : new Decided(failure);
    }

    // The write was slow enough for a DeleteBucket to miss it. One that starts from now on will see it.
    async Task<FilesFailed?> ConfirmBucketAsync(NameFound found, FileRow file)
    {
        var bucket = await writer.Manager.AskFilesAsync(new ConfirmBucket(_change.Bucket));
        if (bucket.Failure is { Error: FilesError.NoSuchBucket })
            await writer.Shards.WriteAsync(FileCommit.Removals([AtomKey.Vertex(Vocabulary.App, file.Address)]));
        return bucket.IsOk && bucket.Value.Created.UnixMilliseconds != found.BucketCreatedMs
            ? new FilesFailed(FilesError.Busy, "the bucket was deleted and created again during the write; try again")
            : bucket.Failure;
    }

    async Task<FilesResult<WriteProposal<NameChanged>>> ProposeAsync()
    {
        var upload = asked.Staging?.Upload;
        var read = await writer.Manager.AskFilesAsync(new FindName(_change) { Upload = upload?.Body.Id });
        if (!read.IsOk)
            return read.Failure;
        var found = read.Value;
        var proposal = new WriteProposal<NameChanged>(found.Intents, ((Decided)Plan(found, isHeld: true)).Result);
        OpBody[] end = upload is null ? [] : [upload.End()], removal = upload is null ? [] : [upload.Remove()];
        return proposal.Answer.Value is not { Plan: var plan } ? proposal : proposal with
        {
            Writes = [.. FencedOps.WritesOf(_change, found.State, plan), .. end],
            Removals = [.. plan.Ops.OfType<RemoveAtom>(), .. removal],
            Prepare = asked.Staging?.WriteAsync,
        };
    }

    Outcome Plan(NameFound found, bool isHeld)
    {
        var state = found.State;
        if (RelayBuckets.Refuse(_change.Bucket, state.Rules, _change.Cause) is { } reserved)
            return new Decided(reserved);
        if (_change is NameChange.Put put)
        {
            if (RefuseUpload(put, found) is { } refused)
                return new Decided(refused);
            // A repeated put. Setting the name again could undo a concurrent overwrite, which removes this File.
            if (state.Named == put.File && found.Own is { } own)
                return new Decided(new NameChanged(new NamePlan([FencedOps.Barrier(_subject)], own), state.Rules));
        }
        _occasion ??= found.Occasion;
        var plan = new NamePlanner(_change, state, isHeld, writer.Shards.Placement, _occasion.Value).Plan();
        return plan.Refusal switch
        {
            NameRefusal.MustHold => new MustFence(),
            NameRefusal.None => new Decided(new NameChanged(plan, state.Rules)),
            NameRefusal.NoObject when state.Object is null && _change is not NameChange.Delete
                => new Decided(ObjectInfos.Absent(_change.Bucket, _change.Key, _change.Version, state)),
            var refusal => new Decided(FileCommit.FailureOf(refusal)!),
        };
    }

    // An upload has one File address, and an address can hold only one content, once.
    FilesFailed? RefuseUpload(NameChange.Put put, NameFound found)
    {
        if (found.HasUploadEnded)
            return SharedUpload.NotOpen;
        if (asked.Staging?.Upload.Body.BucketCreatedMs is { } created && created != found.BucketCreatedMs)
            return new FilesFailed(FilesError.NoSuchUpload, "the upload's bucket was deleted; start a new upload");
        if (found.IsOwnRemoved)
            return new FilesFailed(FilesError.NoSuchUpload,
                "an earlier request completed the upload, and the object has since been replaced or deleted");
        return found.Own is { } own && !own.Body.Attempts.SequenceEqual(put.Body.Attempts)
            ? MultipartUpload.PartsAreFixed
            : null;
    }

    abstract record Outcome;

    sealed record Decided(FilesResult<NameChanged> Result) : Outcome;

    /// <summary>The change needs a fenced write.</summary>
    sealed record MustFence : Outcome;
}
