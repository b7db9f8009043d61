using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Files;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Uploads an object block by block, as the S3 gateway does.</summary>
static class SimUpload
{
    /// <param name="files">The receiving node's files actor.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">Its name.</param>
    /// <param name="data">Its content.</param>
    /// <param name="within">How long each answer may take.</param>
    /// <param name="isGivenUp">Abandon the upload before completing it.</param>
    /// <returns>Null when it was not acknowledged.</returns>
    public static async Task<ObjectStored?> StoreAsync(
        IActorRef files, string bucket, string key, byte[] data, TimeSpan within, bool isGivenUp = false)
    {
        if (await files.Ask<object>(new BeginUpload(bucket, key, "", new Dictionary<string, string>()), within)
            is not UploadBegun begun)
            return null;
        foreach (var (number, block) in data.Chunk(FilesLimits.BlockBytes).Index())
        {
            if (await files.Ask<object>(new StoreBlock(begun.UploadId, (uint)number, block), within) is not BlockStored)
                return Abort();
        }
        return isGivenUp ? null : await files.Ask<object>(
            new CompleteUpload(begun.UploadId, MD5.HashData(data), (ulong)data.Length), within) as ObjectStored
            ?? Abort();

        ObjectStored? Abort()
        {
            files.Tell(new AbortUpload(begun.UploadId), ActorRefs.Nobody);
            return null;
        }
    }
}
