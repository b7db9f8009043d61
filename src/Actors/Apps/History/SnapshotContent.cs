using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>What was uploaded for a snapshot.</summary>
/// <param name="Image">It is exact only if nothing changed meanwhile.</param>
sealed record SnapshotContent(DatabaseImage Image, ChunkObjects Objects, SharedContent? Shared = null)
{
    public static async Task<SnapshotContent> UploadAsync(DatabaseStore store, string prefix, IPageReader? pages)
    {
        var objects = pages is null ? new(prefix, 0, 0) : await store.UploadAsync(prefix, pages);
        return new(pages?.Image ?? default, objects);
    }

    /// <summary>Completes a row that has only its position, or is a link.</summary>
    public SnapshotRow Into(SnapshotRow row) => row with { Objects = Objects, Shared = Shared, Source = null };

    /// <summary>Uploads a snapshot without a lease. It is deleted unless the call commits it.</summary>
    public static async Task<T> StoreAsync<T>(
        DatabaseStore store, string app, Func<DatabaseDeletion, Task<SnapshotContent>> upload,
        Func<DatabaseDeletion, SnapshotContent, Call> commit)
    {
        var import = await store.CallToolAsync<DatabaseDeletion>(DatabaseToolCalls.BeginImport(app));
        try
        {
            return await store.CallToolAsync<T>(commit(import, await upload(import)));
        }
        catch
        {
            await store.AbandonAsync(import);
            throw;
        }
    }
}
