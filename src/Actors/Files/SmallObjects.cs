using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager: a whole upload in one request.</summary>
/// <param name="Plaintext">At most <see cref="BytesMax"/> bytes.</param>
/// <param name="Notes">See <see cref="CompleteUpload.Notes"/>.</param>
/// <remarks>Handled by <see cref="SmallObjects.PutAsync"/>.</remarks>
sealed record PutSmallObject(
    BeginUpload Begin, ReadOnlyMemory<byte> Plaintext, byte[] Md5, IReadOnlyDictionary<string, string> Notes)
    : IFilesRequest<SmallObjectPut>
{
    public const int BytesMax = SmallBlob.BytesMax;
}

/// <param name="Stored">Null if the object needs an upload, which can reserve a quota and wait for disk space.</param>
sealed record SmallObjectPut(ObjectStored? Stored)
{
    public static readonly SmallObjectPut Declined = new(Stored: null);
}

/// <summary>Stores a small object without an <see cref="UploadActor"/>.</summary>
sealed class SmallObjects(ActorSystem system, ShardClient shards, IActorRef manager)
{
    public async Task<FilesResult<SmallObjectPut>> PutAsync(
        PutSmallObject put, UploadGoal.Whole goal, byte[] objectKey, UInt128 attempt)
    {
        if (!ObjectRules.IsMetadata(put.Notes))
            return new FilesFailed(FilesError.TooLarge, "the object's system metadata is too large");
        // A conditional write is fenced, and does its own reads.
        TimeSpan? readAt = goal.Condition.IsNone ? system.Scheduler.HighResMonotonicClock : null;
        var read = readAt is null ? null : Background.RunAsync(() => shards.AskAsync(new SyncShards()));
        var block = put.Plaintext.IsEmpty ? null : Seal(put.Plaintext.Span, objectKey, attempt);
        if (block is not null
            && await shards.AskAsync(new StoreBlob(block.Hash, block.Blob) { MayStage = true }) is { IsOk: false } kept)
            return kept.Failure == FilesFailed.AwaitsRoom ? SmallObjectPut.Declined : kept.Failure;
        if (read is not null && await read is { Failure: { } unread })
            return unread;
        Attempt[] attempts = block is null ? [] : [new Attempt(attempt, (ulong)put.Plaintext.Length)];
        var body = ObjectInfos.BodyOf(
            goal.Target, Clock.Now(system), ETags.Number(put.Md5), false, attempts, put.Notes);
        var stored = await FileCommit.RunAsync(
            shards, manager, goal.Target, body with { OnlyBlock = block?.Hash }, [], goal.Condition, goal.Seen, readAt);
        return stored.Map(static one => new SmallObjectPut(one));
    }

    static SealedBlock Seal(ReadOnlySpan<byte> plaintext, byte[] objectKey, UInt128 attempt)
    {
        using var cipher = new BlockCipher(objectKey, attempt);
        return cipher.Seal(0, plaintext);
    }
}
