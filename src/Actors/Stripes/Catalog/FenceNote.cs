using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>Caches the fence beside the blobs, because the service table may start before the shards are loaded.
/// </summary>
sealed record FenceNote(AccountFence? Fence)
{
    const string Name = "fence";

    public static async Task<FenceNote> ReadAsync(IBlobStore blobs)
    {
        var bytes = await blobs.NoteAsync(Name);
        var reader = new CanonicalReader(bytes);
        var fence = AccountFence.Read(ref reader);
        return new FenceNote(reader.Complete ? fence : null);
    }

    public async Task KeepAsync(IBlobStore blobs)
    {
        try
        {
            await blobs.KeepNoteAsync(Name, Fields.Join(writer => Fence?.Write(writer)));
        }
        catch (BlobStoreException)
        {
            // The shards have the fence.
        }
    }
}
