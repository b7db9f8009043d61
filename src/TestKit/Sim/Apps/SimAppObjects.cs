using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>The objects of a simulated node's object store. Rights are not checked, because gateways do that.
/// </summary>
sealed class SimAppObjects(Func<IActorRef> os) : IAppObjects
{
    public async Task<AppObject?> GetAsync(
        AccessKeyOwner user, string bucket, string key, int bytesMax, CancellationToken cancel,
        Func<int, byte[]>? allocate = null)
    {
        try
        {
            var (info, content) = (await AskAsync<ObjectInfo>(new HeadObject(bucket, key)), new List<byte>());
            if (info.Size > (ulong)bytesMax)
                throw new Refusal(IAppObjects.TooLarge, $"{key} has more than {bytesMax} bytes");
            for (var number = 0u; number < info.BlockCount; number++)
                content.AddRange((await AskAsync<BlockRead>(new ReadBlock(info, number))).Plaintext.Span);
            var buffer = allocate?.Invoke(content.Count) ?? new byte[content.Count];
            content.CopyTo(buffer);
            return new(InfoOf(info), buffer.AsMemory(0, content.Count));
        }
        catch (Refusal refusal) when (refusal.Code == nameof(FilesError.NoSuchKey))
        {
            return null;
        }
    }

    public async Task<ReadOnlyMemory<byte>> GetRangeAsync(
        AccessKeyOwner user, string bucket, string key, int from, int length, CancellationToken cancel)
    {
        const int block = FilesLimits.BlockBytes;
        try
        {
            var (info, content) = (await AskAsync<ObjectInfo>(new HeadObject(bucket, key)), new List<byte>());
            if ((long)info.Size < from + length)
                return default;
            for (var number = from / block; number * block < from + length; number++)
                content.AddRange((await AskAsync<BlockRead>(new ReadBlock(info, (uint)number))).Plaintext.Span);
            return content.ToArray().AsMemory(from % block, length);
        }
        catch (Refusal refusal) when (refusal.Code == nameof(FilesError.NoSuchKey))
        {
            return default;
        }
    }

    public async Task<bool> PutAsync(
        AccessKeyOwner user, string bucket, string key, ReadOnlyMemory<byte> content, bool onlyIfAbsent,
        CancellationToken cancel)
    {
        var condition = onlyIfAbsent ? new() { NoneMatch = [ObjectCondition.Any] } : ObjectCondition.None;
        try
        {
            await UploadAsync(new BeginUpload(bucket, key, "", FilesLimits.NoNotes) { Condition = condition }, content);
            return true;
        }
        catch (Refusal refusal) when (refusal.Code == nameof(FilesError.ConditionFailed))
        {
            return false;
        }
    }

    public async Task<IReadOnlyList<AppObjectInfo>> ListAsync(
        AccessKeyOwner user, string bucket, string prefix, string? after, CancellationToken cancel)
        => [.. (await AskAsync<ObjectPage>(new ListObjects(bucket, prefix, "", after ?? "", FilesLimits.ListItemsMax)))
            .Items.Select(InfoOf)];

    public Task DeleteAsync(AccessKeyOwner user, string bucket, string key, CancellationToken cancel)
        => AskAsync<ObjectDeleted>(new DeleteObject(bucket, key));

    public async Task UploadAsync(BeginUpload begin, ReadOnlyMemory<byte> content)
    {
        var upload = (await AskAsync<UploadBegun>(begin)).UploadId;
        try
        {
            foreach (var (number, block) in content.ToArray().Chunk(FilesLimits.BlockBytes).Index())
                await AskAsync<BlockStored>(new StoreBlock(upload, (uint)number, block));
            await AskAsync<ObjectStored>(new CompleteUpload(upload, MD5.HashData(content.Span), (ulong)content.Length));
        }
        catch (Refusal)
        {
            // As the gateways do. It would otherwise count against the limit of open uploads until its idle timeout.
            os().Tell(new AbortUpload(upload), ActorRefs.Nobody);
            throw;
        }
    }

    static AppObjectInfo InfoOf(ObjectInfo info) => new(info.Key, info.ETag, (long)info.Size);

    async Task<T> AskAsync<T>(object request)
    {
        try
        {
            return await Asking.Ask<object>(os(), request, Deadlines.Files) switch
            {
                T expected => expected,
                FilesFailed { Error: FilesError.NoSuchKey or FilesError.NoSuchBucket or FilesError.ConditionFailed } no
                    => throw new Refusal($"{no.Error}", no.Message),
                FilesFailed { Error: FilesError.Integrity } lost
                    => throw new Refusal(IAppObjects.Unreadable, lost.Message) { Reason = lost.Code },
                FilesFailed { Error: FilesError.DiskFull } full => throw new Refusal(Refusal.DiskFull, full.Message),
                FilesFailed { Error: FilesError.OverQuota } over => throw new Refusal(Refusal.OverQuota, over.Message),
                FilesFailed busy => throw new Refusal(Refusal.Unavailable, busy.Message) { Reason = busy.Code },
                var other => throw new Refusal(Refusal.Unavailable, $"{other}"),
            };
        }
        catch (AskTimeoutException late)
        {
            throw new Refusal(Refusal.Unavailable, late.Message);
        }
    }
}
