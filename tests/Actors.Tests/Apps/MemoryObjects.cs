using System.Security.Cryptography;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Tests.Apps;

sealed class MemoryObjects : IAppObjects
{
    public bool IsOfHost { get; init; }

    public SortedDictionary<string, byte[]> Contents { get; } = new(StringComparer.Ordinal);

    public Task<AppObject?> GetAsync(
        AccessKeyOwner user, string bucket, string key, int bytesMax, CancellationToken cancel,
        Func<int, byte[]>? allocate)
        => Task.FromResult(Contents.TryGetValue(key, out var content) ? new AppObject(InfoOf(key), content) : null);

    public Task<bool> PutAsync(
        AccessKeyOwner user, string bucket, string key, ReadOnlyMemory<byte> content, bool onlyIfAbsent,
        CancellationToken cancel)
    {
        if (onlyIfAbsent && Contents.ContainsKey(key))
            return Task.FromResult(false);
        Contents[key] = content.ToArray();
        return Task.FromResult(true);
    }

    public Task<IReadOnlyList<AppObjectInfo>> ListAsync(
        AccessKeyOwner user, string bucket, string prefix, string? after, CancellationToken cancel)
        => Task.FromResult<IReadOnlyList<AppObjectInfo>>([.. Contents.Keys.Where(key
            => key.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(key, after) > 0)
            .Select(InfoOf)]);

    public Task DeleteAsync(AccessKeyOwner user, string bucket, string key, CancellationToken cancel)
        => Task.FromResult(Contents.Remove(key));

    AppObjectInfo InfoOf(string key)
        => new(key, Convert.ToHexStringLower(MD5.HashData(Contents[key])), Contents[key].Length);
}
