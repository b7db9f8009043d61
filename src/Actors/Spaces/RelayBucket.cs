using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Actors.Spaces;

/// <summary>The objects of one relay. Its methods throw a <see cref="Refusal"/> with one of <see cref="RelayCodes"/>.
/// </summary>
/// <param name="files">The files manager.</param>
sealed class RelayBucket(IActorRef files, string name)
{
    /// <summary>The reason of a refusal that the operator should hear of.</summary>
    public const string Damaged = nameof(Damaged);

    /// <summary>Requests that one task has under way.</summary>
    public const int ParallelMax = 8;

    public string Name => name;

    /// <summary>The object store's message is not for anonymous clients.</summary>
    public static Refusal RefusalOf(FilesFailed failed) => failed.Error switch
    {
        FilesError.NoSuchBucket => NotEnabled(),
        FilesError.DiskFull or FilesError.OverQuota => new(RelayCodes.Full, "the relay's storage is full"),
        FilesError.Integrity => new(RelayCodes.Unavailable, "an object of a space cannot be read") { Reason = Damaged },
        var error => new(RelayCodes.Unavailable, $"the relay's storage is unavailable ({error})"),
    };

    public static Refusal NotEnabled() => new(RelayCodes.NotEnabled, "this bucket does not relay private spaces");

    public async Task<SpaceRelaySettings> SettingsAsync()
    {
        var head = new HeadBucket(name) { MayLag = true };
        // A relay that has just been enabled through another node must not be refused.
        return (await AskAsync(head)).Rules.Relay is { IsEnabled: true } known ? known
            : (await AskAsync(head with { MayLag = false })).Rules.Relay ?? throw NotEnabled();
    }

    public Task<QuotaUse> UseAsync() => AskAsync(new GetQuotaUse(name));

    /// <returns>Null if there is no such object.</returns>
    public async Task<ObjectInfo?> FindAsync(string key)
    {
        var found = await files.AskFilesAsync(new HeadObject(name, key));
        return found.Failure is { Error: not FilesError.NoSuchKey } failed ? throw RefusalOf(failed) : found.Value;
    }

    /// <returns>Null if the object has been replaced or deleted since it was found.</returns>
    public async Task<byte[]?> ReadAsync(ObjectInfo info)
    {
        var content = new byte[info.Size];
        for (var number = 0; number < info.BlockCount; number++)
        {
            var read = await files.AskFilesAsync(new ReadBlock(info, (uint)number));
            if (!read.IsOk)
            {
                var isGone = read.Failure.Error is FilesError.NoSuchKey or FilesError.Integrity
                    && (await FindAsync(info.Key))?.FileAddress != info.FileAddress;
                return isGone ? null : throw RefusalOf(read.Failure);
            }
            read.Value.Plaintext.CopyTo(content.AsMemory(number * FilesLimits.BlockBytes));
        }
        return content;
    }

    public Task<ObjectPage> ListAsync(string prefix, string after = "", int max = FilesLimits.ListItemsMax)
        => AskAsync(new ListObjects(name, prefix, "", after, max));

    /// <summary>Passes the pages of a listing to a visitor, for as long as that returns true.</summary>
    public async Task ScanAsync(string prefix, Func<IReadOnlyList<ObjectInfo>, Task<bool>> visit)
    {
        var page = await ListAsync(prefix);
        while (page.Items.Count > 0 && await visit(page.Items) && page.IsTruncated)
            page = await ListAsync(prefix, page.NextStartAfter);
    }

    public async Task PutAsync(string key, byte[] content, IReadOnlyDictionary<string, string>? metadata = null)
    {
        if (await TryPutAsync(key, content, metadata ?? FilesLimits.NoNotes, ObjectCondition.None) is { } failed)
            throw RefusalOf(failed);
    }

    /// <returns>Null if the object is stored.</returns>
    public async Task<FilesFailed?> TryPutAsync(
        string key, byte[] content, IReadOnlyDictionary<string, string> metadata, ObjectCondition condition)
    {
        var begin = new BeginUpload(name, key, "", metadata) { Condition = condition, Cause = Cause.Relay };
        var md5 = MD5.HashData(content);
        if (content.Length <= PutSmallObject.BytesMax)
        {
            var small = await files.AskFilesAsync(new PutSmallObject(begin, content, md5, FilesLimits.NoNotes));
            if (small.Value is not { Stored: null })
                return small.Failure;
        }
        var begun = await files.AskFilesAsync(begin);
        if (!begun.IsOk)
            return begun.Failure;
        var failed = await UploadAsync(new CompleteUpload(begun.Value.UploadId, md5, (ulong)content.Length), content);
        if (failed is not null)
            files.Tell(new AbortUpload(begun.Value.UploadId), ActorRefs.Nobody);
        return failed;
    }

    public async Task DeleteAsync(IEnumerable<string> keys)
    {
        foreach (var some in keys.Chunk(ParallelMax))
            await Task.WhenAll(some.Select(key => AskAsync(new DeleteObject(name, key) { Cause = Cause.Relay })));
    }

    async Task<FilesFailed?> UploadAsync(CompleteUpload complete, byte[] content)
    {
        for (var at = 0; at < content.Length; at += FilesLimits.BlockBytes)
        {
            var block = content.AsMemory(at, Math.Min(FilesLimits.BlockBytes, content.Length - at));
            var store = new StoreBlock(complete.UploadId, (uint)(at / FilesLimits.BlockBytes), block);
            if (await files.AskFilesAsync(store) is { Failure: { } failed })
                return failed;
        }
        return (await files.AskFilesAsync(complete)).Failure;
    }

    async Task<T> AskAsync<T>(IFilesRequest<T> request)
        where T : notnull
    {
        var result = await files.AskFilesAsync(request);
        return result.IsOk ? result.Value : throw RefusalOf(result.Failure);
    }
}
