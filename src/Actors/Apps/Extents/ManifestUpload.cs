using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Stores a snapshot that shares objects: the dirty content, the manifest and the list. It reads them
/// back, since the commit lets copies give up that content, and lets the log that has it expire.</summary>
/// <param name="Base">That of the copy when the snapshot began.</param>
sealed record ManifestUpload(ExtentState State, ISharedSnapshot Snapshot, long? Base)
{
    /// <summary>Whether all shared objects are read first, since one is damaged.</summary>
    public bool IsRepair { get; init; }

    /// <summary>How much content of mostly unused objects is stored again, so that they can be deleted.</summary>
    public long RepackBytes { get; init; }

    public static async Task<ManifestUpload> BeginAsync(ExtentState state)
        => new(state, await state.Copy.BeginSnapshotAsync(), state.Base?.Snapshot);

    /// <param name="id">Of the volume.</param>
    public async Task<SnapshotContent> RunAsync(DatabaseStore store, long id, string prefix)
    {
        var checker = new ObjectChecker(store, State);
        await checker.CheckAsync(IsRepair ? ObjectChoice.All : ObjectChoice.Lost);
        await checker.CheckAsync(ObjectChoice.Unread);
        await checker.DissolveSparseAsync(RepackBytes);
        var data = (await UploadAsync(SnapshotPart.Data, prefix + SharedContent.DataFolder)).Objects;
        var manifest = await UploadAsync(SnapshotPart.Manifest, prefix);
        var list = (await UploadAsync(SnapshotPart.List, prefix + SharedContent.ListFolder)).Objects;
        var lost = await Snapshot.EndAsync();
        var listed = await ReadBackAsync(store, data.Keys().Concat(manifest.Objects.Keys()), list);
        Invariant.Require(Base is not null
            || listed.TrueForAll(one => one.IsLost || one.Key.StartsWith(prefix, StringComparison.Ordinal)),
            "a snapshot without a base names only its own objects");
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
