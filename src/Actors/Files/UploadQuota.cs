using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Quotas;

namespace QuilActors.Actors.Files;

/// <summary>An upload's client for the <see cref="QuotaActor"/>. Its tasks return null if the bytes fit.</summary>
sealed class UploadQuota(IActorRef quotas, QuotaReservation reservation, ShardClient shards, IActorRef upload)
{
    /// <summary>Refuses only after a quorum read, since space may just have been freed through another node.</summary>
    /// <param name="bytes">The size of the upload so far.</param>
    public async Task<FilesFailed?> ReserveAsync(long bytes)
        => await AskAsync(bytes) is var failed && failed is { Error: FilesError.OverQuota }
            ? await ConfirmAsync(bytes) : failed;

    /// <summary>Counts every upload that any node has acknowledged.</summary>
    public async Task<FilesFailed?> ConfirmAsync(long bytes)
        => (await shards.AskAsync(new SyncShards())).Failure ?? await AskAsync(bytes);

    public void Release() => quotas.Tell(new ReleaseQuota(upload));

    async Task<FilesFailed?> AskAsync(long bytes)
        => (await quotas.AskFilesAsync(new ReserveQuota(upload, reservation with { Bytes = bytes }))).Failure;
}
