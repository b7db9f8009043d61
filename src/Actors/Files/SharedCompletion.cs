using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Completes a multipart upload in the shards, as a fenced write of its key. Once that has passed its checks,
/// the plan is chosen and the File is written. Any node can repeat a completion that stopped at any step.</summary>
sealed class SharedCompletion(FencedWriter writer, CompleteMultipart request, Instant now)
{
    static readonly FilesFailed OtherPlan = new(FilesError.Busy, "another request is completing the upload; try again");

    readonly SharedUpload _upload = new(writer, request.UploadId);
    readonly Bytes32 _file = Vocabulary.FileAddress(request.UploadId);
    bool _isStaged;

    public async Task<FilesResult<ObjectStored>> RunAsync()
    {
        var answer = await AttemptAsync();
        if (answer.Failure == OtherPlan)
            answer = await AttemptAsync();
        return answer.Failure is { Error: FilesError.NoSuchUpload }
            ? await writer.Manager.AskFilesAsync(
                new ReadUpload<ObjectStored>(request.UploadId, (all, _) => Repeat(all)))
            : answer;
    }

    /// <summary>Null unless its key refers to the File. Any other File is that of an unfinished completion, or of one
    /// that lost against an abort.</summary>
    public static FileRow? ObjectOf(ObjectCatalog catalog, Bytes32 address) => catalog.File(address) is { } file
        && catalog.StateOf(file.Body.Bucket, file.Body.Name, file.VersionId).Object?.Address == address ? file : null;

    async Task<FilesResult<ObjectStored>> AttemptAsync()
    {
        var read = await _upload.ReadAsync(Propose);
        if (!read.IsOk)
            return read.Failure;
        var draft = read.Value;
        var put = new NameChange.Put(_file, draft.Body, null) { Condition = request.Condition, Cause = request.Cause };
        var staging = new FileStaging(draft.Row, () => StageAsync(draft));
        return await FileCommit.MakeAsync(writer.Shards, writer.Manager, new ChangeName(put) { Staging = staging },
            static changed => new ObjectStored(changed.Info!));
    }

    FilesResult<Draft> Propose(UploadIndex uploads, UploadRow row)
    {
        if (row.Plan is null)
        {
            var upload = new MultipartUpload(row.Body, uploads.PartsOf(row, 0));
            return upload.Select(request, out var parts) is { } refusal ? refusal : new Draft(
                row, upload.BodyOf(parts, request.Notes, now), [.. parts.SelectMany(static part => part.Blocks)]);
        }
        if (uploads.PlanOf(row) is not { } plan || uploads.BlocksOf(row, plan) is not { } blocks)
            return OtherPlan;
        return request.Describes(plan) ? new Draft(row, plan, blocks) : MultipartUpload.PartsAreFixed;
    }

    async Task<FilesFailed?> StageAsync(Draft draft)
    {
        // Writing a very large File can outlast the fenced write, which then starts again.
        if (_isStaged)
            return null;
        var plan = UploadAtoms.Plan(new PlanBody(_file, draft.Body), draft.Row.Atom.Id.Data, writer.Shards.Placement);
        var chosen = await _upload.WriteAsync<AtomContent>(draft.Row.PlanSubject, (_, row, intents)
            => row.Plan is null ? new(intents, plan) { Writes = UploadRow.Choose(row.Atom, plan) }
            : row.Plan == plan.Key || row.Plan == draft.Row.Plan ? new(intents, plan)
            : new(intents, OtherPlan));
        var failed = chosen.Failure
            ?? await FileCommit.WriteFileAsync(writer.Shards, FileAtoms.File(_file, draft.Body), draft.Blocks);
        _isStaged = failed is null;
        return failed;
    }

    FilesResult<ObjectStored> Repeat(ObjectCatalog catalog)
        => ObjectOf(catalog, _file) is { } file && request.Describes(file.Body)
            ? new ObjectStored(ObjectInfos.Of(file, catalog.RulesOf(file.Body.Bucket)))
            : SharedUpload.NotOpen;

    sealed record Draft(UploadRow Row, FileBody Body, Bytes32[] Blocks);
}
