using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Hosts;

/// <summary>The histories and archives of a host's apps, through any member. The member decides what the host may
/// touch, so the user and the bucket are not sent.</summary>
sealed class RemoteContent(MemberLinks members) : IAppObjects, IAppArchives
{
    public bool IsOfHost => true;

    public Task<AppObject?> GetAsync(
        AccessKeyOwner user, string bucket, string key, int bytesMax, CancellationToken cancel,
        Func<int, byte[]>? allocate = null)
        => TransferAsync(content => content.GetAsync(key, bytesMax, allocate, cancel));

    /// <summary>A host never overwrites. Its keys have a nonce, so one that exists is from an earlier attempt.
    /// </summary>
    public Task<bool> PutAsync(
        AccessKeyOwner user, string bucket, string key, ReadOnlyMemory<byte> content, bool onlyIfAbsent,
        CancellationToken cancel)
        => TransferAsync(async to => await to.PutAsync(key, content, cancel) || !onlyIfAbsent);

    public Task<IReadOnlyList<AppObjectInfo>> ListAsync(
        AccessKeyOwner user, string bucket, string prefix, string? after, CancellationToken cancel)
        => TransferAsync(content => content.ListAsync(prefix, after, cancel));

    /// <summary>A host may delete nothing. The members collect its failed uploads with that part of the history.
    /// </summary>
    public Task DeleteAsync(AccessKeyOwner user, string bucket, string key, CancellationToken cancel)
        => Task.CompletedTask;

    public Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel)
        => members.TryOneAsync(async session =>
        {
            await session.Client.Content.ReadAsync(file, read, cancel);
            return true;
        });

    Task<T> TransferAsync<T>(Func<MemberContent, Task<T>> transfer)
        => members.TryEachAsync(prefersLeader: false, session => transfer(session.Client.Content));
}
