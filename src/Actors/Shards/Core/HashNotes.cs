using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>Lists of hashes or keys, 32 bytes each, in the notes of the blob store. A note may be lost, so its user
/// must be safe without it, and errors of the store count as such a loss.</summary>
static class HashNotes
{
    public static async Task KeepAsync(IBlobStore store, string name, IEnumerable<Bytes32> hashes)
    {
        try
        {
            await store.KeepNoteAsync(name, hashes.SelectMany(static hash => hash.ToArray()).ToArray());
        }
        catch (BlobStoreException)
        {
            // The next start finds an older note, or none.
        }
    }

    /// <returns>Empty if there is no such note.</returns>
    public static async Task<Bytes32[]> ReadAsync(IBlobStore store, string name)
    {
        try
        {
            var note = await store.NoteAsync(name) ?? [];
            return [.. note.Chunk(Bytes32.Length).Select(static one => new Bytes32(one))];
        }
        catch (BlobStoreException)
        {
            return [];
        }
    }
}
