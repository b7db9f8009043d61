using QuilActors.Protocols.Os.Services;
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

/// <summary>Stores a snapshot that shares objects: the dirty content, the manifest and the list.</summary>
/// <param name="Base">That of the copy when the snapshot began.</param>
sealed record ManifestUpload(ExtentUpkeep Upkeep, ISharedSnapshot Snapshot, long? Base)
{
    /// <summary>Whether all shared objects are read first, since one is damaged.</summary>
    public bool IsRepair { get; init; }

    /// <summary>How much content of mostly unused objects is stored again, so that they can be deleted.</summary>
    public long RepackBytes { get; init; }

    public static async Task<ManifestUpload> BeginAsync(ExtentUpkeep upkeep)
        => new(upkeep, await upkeep.Extents.BeginSnapshotAsync(), upkeep.Base?.Snapshot);

    /// <param name="id">Of the volume.</param>
    public async Task<SnapshotContent> RunAsync(DatabaseStore store, long id, string prefix)
    {
        await Upkeep.CheckAsync(store, IsRepair ? ObjectChoice.All : ObjectChoice.Lost);
        await Upkeep.DissolveSparseAsync(store, RepackBytes);
        var data = (await UploadAsync(SnapshotPart.Data, prefix + SharedContent.DataFolder)).Objects;
        var manifest = await UploadAsync(SnapshotPart.Manifest, prefix);
        var list = (await UploadAsync(SnapshotPart.List, prefix + SharedContent.ListFolder)).Objects;
        var lost = await Snapshot.EndAsync();
        var listed = await ReadBackAsync(store, data.Keys().Concat(manifest.Objects.Keys()), list);
        return manifest with
        {
            Shared = new(Base, list, data.Bytes, listed.Sum(static one => one.Bytes) - data.Bytes)
            {
                UsesOrigin = listed.Exists(one => !DatabaseObjects.IsOf(id, one.Key)),
                IsRepair = IsRepair,
                LostFiles = lost,
            },
        };

        Task<SnapshotContent> UploadAsync(SnapshotPart part, string under)
            => SnapshotContent.UploadAsync(store, under, Snapshot.Read(part, under));
    }

    /// <summary>The commit lets copies give up this content, and the log that has it expire.</summary>
    static async Task<List<ListedObject>> ReadBackAsync(
        DatabaseStore store, IEnumerable<string> keys, ChunkObjects list)
    {
        try
        {
            await SharedObjects.ReadAsync(store, keys);
            return await SharedObjects.ReadListAsync(store, list);
        }
        catch (DatabaseException)
        {
            // The history itself is intact.
            throw new Refusal(Refusal.Unavailable, "a new snapshot could not be read back; check the members' disks");
        }
    }
}
