using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager: a quorum read of a shared upload.</summary>
/// <param name="Writing">The subject of the caller's fenced write, whose intents it gets. With null, the read waits
/// until the writes of the upload's key are decided.</param>
abstract record ReadUpload(Bytes32 UploadId, IntentSubject? Writing)
{
    public abstract object ReplyFrom(ObjectCatalog catalog, IntentView intents);
}

/// <param name="Read">Runs in the manager's turn.</param>
sealed record ReadUpload<T>(
    Bytes32 UploadId, Func<ObjectCatalog, IntentView, FilesResult<T>> Read, IntentSubject? Writing = null)
    : ReadUpload(UploadId, Writing), IFilesRequest<T>
    where T : notnull
{
    public override object ReplyFrom(ObjectCatalog catalog, IntentView intents) => Read(catalog, intents).Message;
}

/// <summary>Serves one request about a multipart upload in the shards; see <see cref="UploadRow"/>.</summary>
sealed class SharedUpload(FencedWriter writer, Bytes32 id)
{
    public static readonly FilesFailed NotOpen = new(FilesError.NoSuchUpload,
        "the upload does not exist: it was completed or aborted, or its bucket was deleted");

    public static UploadList List(UploadIndex uploads, ListUploads asked)
    {
        var max = Math.Clamp(asked.Max, 0, FilesLimits.UploadItemsMax);
        UploadInfo[] found = [.. uploads
            .List(asked.Bucket, asked.Prefix, asked.KeyMarker, asked.UploadIdMarker ?? default)
            .Select(static row => row.Body).Where(body => asked.Includes(body.Template.Name, body.Id)).Take(max + 1)
            .Select(static body => new UploadInfo(body.Id, body.Template.Name,
                Instant.FromUnixMilliseconds(body.Template.CreatedMs)) { Metadata = body.Template.Metadata })];
        return new UploadList([.. found.Take(max)], found.Length > max);
    }

    public Task<FilesResult<UploadBegun>> OpenAsync(OpenMultipart message, Instant now)
    {
        var template = new FileBody(message.Key, 0, message.ContentType, message.Bucket, 0, true, now.UnixMilliseconds,
            message.WrappedKey, [], message.Metadata);
        return AddAsync(
            UploadAtoms.Upload(new UploadBody(id, message.BucketCreatedMs, template), writer.Shards.Placement),
            new UploadBegun(id));
    }

    /// <summary>Applies a function to the upload if it is open.</summary>
    public Task<FilesResult<T>> ReadAsync<T>(Func<UploadIndex, UploadRow, FilesResult<T>> read)
        where T : notnull
        => writer.Manager.AskFilesAsync(new ReadUpload<T>(id, (catalog, _)
            => catalog.Uploads.Find(id) is { } row && catalog.Uploads.IsOpen(row)
                ? read(catalog.Uploads, row) : NotOpen));

    public Task<FilesResult<PartList>> ListAsync(ListParts message) => ReadAsync<PartList>((uploads, row)
        => new MultipartUpload(row.Body, uploads.PartsOf(row, message.After))
            .List(Math.Clamp(message.Max, 0, FilesLimits.UploadItemsMax)));

    /// <summary>A part that overlaps with the end of its upload is left to garbage collection.</summary>
    public async Task<FilesResult<PartStored>> KeepAsync(KeepPart message, Instant now)
    {
        var read = await ReadAsync<PartBody>((uploads, row) => row.Plan is not null ? MultipartUpload.PartsAreFixed
            : new PartBody(row.Body.File, message.Part, uploads.NextTime(row, message.Part, now.UnixMilliseconds),
                new Attempt(message.Attempt, message.Size), ETags.Number(message.Md5), message.Checksum,
                message.Blocks));
        return read.IsOk ? await AddAsync(UploadAtoms.Part(read.Value), new PartStored(message.Part)) : read.Failure;
    }

    public async Task<FilesResult<UploadAborted>> AbortAsync()
    {
        var read = await ReadAsync<UploadRow>(static (_, row) => row);
        return read.IsOk ? await EndAsync(read.Value, static (uploads, row) => uploads.IsOpen(row)) : read.Failure;
    }

    /// <summary>Ends the upload without an object, if the condition holds.</summary>
    public Task<FilesResult<UploadAborted>> EndAsync(UploadRow upload, Func<UploadIndex, UploadRow, bool> condition)
        => WriteAsync<UploadAborted>(upload.EndSubject, (uploads, row, intents) => condition(uploads, row)
            ? new(intents, new UploadAborted(id)) { Writes = [row.End()], Removals = [row.Remove()] }
            : new(intents, NotOpen));

    /// <summary>A fenced write of one of the upload's registers.</summary>
    public Task<FilesResult<T>> WriteAsync<T>(
        IntentSubject subject, Func<UploadIndex, UploadRow, IntentView, WriteProposal<T>> propose)
        where T : notnull
    {
        var read = new ReadUpload<WriteProposal<T>>(id, (catalog, intents)
            => catalog.Uploads.Find(id) is { } row ? propose(catalog.Uploads, row, intents) : NotOpen, subject);
        return writer.RunAsync(subject, () => writer.Manager.AskFilesAsync(read));
    }

    async Task<FilesResult<T>> AddAsync<T>(AtomContent vertex, T answer)
        where T : notnull
        => await writer.Shards.WriteAsync([new AddAtom(vertex)]) is { } failure ? failure : answer;
}
