using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Migrations;

/// <summary>Copies one open upload from the journal to the shards. It may stop at any step, and run again at any later
/// time. Its first batch adds these together:
/// - The upload. It precedes the parts, since every node takes parts without an upload for garbage, with their blocks.
/// - Its plan, if a completion has begun, and its newest part, without which it could count as abandoned.
/// - A marker, which is never removed. The vertex of an upload that has ended is purged, so only the marker keeps a
///   later run from adding it again.</summary>
/// <param name="events">Those of the upload, oldest first.</param>
sealed class UploadCopy(ShardClient shards, IActorRef manager, IReadOnlyList<UploadEvent> events)
{
    /// <summary>A part has up to 320 KiB, and a batch at most 8 MiB.</summary>
    const int PartsPerBatch = 16;

    readonly UploadEvent.Opened _opened = (UploadEvent.Opened)events[0];

    Bytes32 Id => _opened.UploadId;

    Bytes32 File => Vocabulary.FileAddress(Id);

    bool IsStaged => events.Any(static e => e is UploadEvent.Staged);

    /// <summary>Succeeds once the upload is wholly in the shards and in this node's catalogue, or is over.</summary>
    public async Task<FilesResult<ShardsSynced>> RunAsync()
        => await CopyAsync() is { } failed ? failed : await shards.AskAsync(new SyncShards());

    async Task<FilesFailed?> CopyAsync()
    {
        var bucket = await manager.AskFilesAsync(new ConfirmBucket(_opened.Bucket));
        if (!bucket.IsOk)
            return bucket.Failure.Error == FilesError.NoSuchBucket ? null : bucket.Failure;
        var createdMs = bucket.Value.Created.UnixMilliseconds;
        if ((_opened.BucketCreatedMs ?? createdMs) != createdMs)
            return null;

        // A completion may have taken effect just before a crash, without an event.
        var isOver = await manager.AskFilesAsync(new ReadUpload<bool>(Id, (catalog, _)
            => catalog.File(File) is null ? IsStaged : SharedCompletion.ObjectOf(catalog, File) is not null));
        if (isOver.Failure is { Error: not FilesError.NoSuchUpload } unread)
            return unread;
        if (isOver.IsOk ? isOver.Value : IsStaged)
            return null;

        var key = Vocabulary.ObjectAddress(_opened.Bucket, _opened.Key);
        var marker = UploadAtoms.Near(key, UploadAtoms.ImportType, Id.ToArray(), Finest(0));
        var atoms = await shards.AskAsync(new GetAtomMap(shards.ShardOf(marker.Id.Data)));
        if (!atoms.IsOk)
            return atoms.Failure;
        var parts = Parts();
        if (atoms.Value.Find(marker.Key) is null
            && await shards.WriteAsync(FirstBatch(marker, createdMs, parts.FirstOrDefault())) is { } failed)
            return failed;
        // If the upload has ended meanwhile, they are garbage.
        return await FileCommit.WriteInGroupsAsync(
            shards, parts.Skip(1).Select(static part => new AddAtom(UploadAtoms.Part(part))), PartsPerBatch);
    }

    /// <summary>Addresses that share one of its shards stay together in every resharding.</summary>
    static ShardPlacement Finest(int bits) => new(Vocabulary.App, Math.Max(bits, ShardPlacement.LaterBitsMax));

    /// <summary>The last attempt at each part, newest first.</summary>
    PartBody[] Parts() => [.. events.OfType<UploadEvent.PartKept>().Reverse().DistinctBy(static part => part.Part)
        .OrderByDescending(static part => part.AtMs).Select(part => new PartBody(
            File, part.Part, part.AtMs, new Attempt(part.Attempt, part.Size), part.Md5, part.Checksum, part.Blocks))];

    List<OpBody> FirstBatch(AtomContent marker, long bucketCreatedMs, PartBody? newest)
    {
        var template = new FileBody(_opened.Key, 0, _opened.ContentType, _opened.Bucket, 0, true, _opened.AtMs,
            _opened.WrappedKey, [], _opened.Metadata);
        var upload = Vertex(UploadAtoms.UploadType, new UploadBody(Id, bucketCreatedMs, template).ToArray());
        List<OpBody> ops = [new AddAtom(marker), new AddAtom(upload)];
        if (events.OfType<UploadEvent.Fixed>().LastOrDefault() is { } chosen)
        {
            Invariant.Require(FileBody.TryRead(chosen.File.Span, out var body), "a fixed file body is readable");
            var plan = Vertex(UploadAtoms.PlanType, new PlanBody(File, body).ToArray());
            ops.AddRange(UploadRow.Choose(upload.Key, plan));
        }
        if (newest is not null)
            ops.Add(new AddAtom(Vertex(UploadAtoms.PartType, newest.ToArray())));
        return ops;

        AtomContent Vertex(string type, byte[] body)
            => UploadAtoms.Near(marker.Id.Data, type, body, Finest(shards.Placement.ShardBits));
    }
}
