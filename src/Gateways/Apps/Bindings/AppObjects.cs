using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <inheritdoc cref="IAppObjects"/>
sealed class AppObjects(ObjectAccess objects) : IAppObjects
{
    public Task<AppObject?> GetAsync(
        AccessKeyOwner user, string bucket, string key, int bytesMax, CancellationToken cancel,
        Func<int, byte[]>? allocate = null)
        => ObjectAccess.RefusingAsync(async () =>
        {
            if (await objects.FindAsync(user, bucket, key, cancel) is not { } info)
                return null;
            if (info.Size > (ulong)bytesMax)
                throw new Refusal(IAppObjects.TooLarge, $"{bucket}/{key} has {info.Size} bytes, over {bytesMax}");
            var buffer = allocate?.Invoke((int)info.Size) ?? new byte[info.Size];
            await objects.CopyAsync(user, info, new(0, info.Size), new MemoryStream(buffer), cancel);
            return new AppObject(InfoOf(info), buffer.AsMemory(0, (int)info.Size));
        });

    public Task<ReadOnlyMemory<byte>> GetRangeAsync(
        AccessKeyOwner user, string bucket, string key, int from, int length, CancellationToken cancel)
        => ObjectAccess.RefusingAsync(async () =>
        {
            if (await objects.FindAsync(user, bucket, key, cancel) is not { } info || (long)info.Size < from + length)
                return ReadOnlyMemory<byte>.Empty;
            var buffer = new byte[length];
            await objects.CopyAsync(user, info, new((ulong)from, (ulong)length), new MemoryStream(buffer), cancel);
            return new ReadOnlyMemory<byte>(buffer);
        });

    public async Task<bool> PutAsync(
        AccessKeyOwner user, string bucket, string key, ReadOnlyMemory<byte> content, bool onlyIfAbsent,
        CancellationToken cancel)
    {
        var begin = new BeginUpload(bucket, key, ContentTypes.Of(key), FilesLimits.NoNotes)
        {
            Condition = new() { NoneMatch = onlyIfAbsent ? [ObjectCondition.Any] : [] },
            Cause = ObjectAccess.CauseOf(user),
        };
        return await ObjectAccess.RefusingAsync(() => objects.PutAsync(user, begin, content, cancel)) is not null;
    }

    public async Task<IReadOnlyList<AppObjectInfo>> ListAsync(
        AccessKeyOwner user, string bucket, string prefix, string? after, CancellationToken cancel)
    {
        var list = new ListObjects(bucket, prefix, "", after ?? "", FilesLimits.ListItemsMax);
        while (true)
        {
            var page = await ObjectAccess.RefusingAsync(() => objects.ListAsync(user, list, cancel));
            if (page.Items.Count > 0 || !page.IsTruncated)
                return [.. page.Items.Select(InfoOf)];
            list = list with { StartAfter = page.NextStartAfter };
        }
    }

    public Task DeleteAsync(AccessKeyOwner user, string bucket, string key, CancellationToken cancel)
        => ObjectAccess.RefusingAsync(() => objects.DeleteAsync(
            user, new DeleteObject(bucket, key) { Cause = ObjectAccess.CauseOf(user) }, cancel));

    static AppObjectInfo InfoOf(ObjectInfo info) => new(info.Key, info.ETag, (long)info.Size);
}
