using System.Collections.Concurrent;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client.Private;

/// <summary>The chats and graphs of a device: those that the personal space records, and its forgetful chats.</summary>
sealed class SpaceCatalog(DeviceFolder device, PersonalSpace personal, PrivateOptions options) : IDisposable
{
    readonly string _path = Path.Combine(device.Root, DeviceFolder.Spaces);
    readonly ConcurrentDictionary<SpaceId, Lazy<Space>> _spaces = [];

    /// <summary>Names each space uniquely, and erases those that another device of the user has left.</summary>
    public async Task<List<Space>> ListAsync(CancellationToken cancel)
    {
        var (next, index) = (personal.Next, personal.Index);
        var labels = new List<(SpaceId Id, string Label)>();
        foreach (var id in StoredIds().Where(id => !index.Spaces.ContainsKey(id)))
        {
            try
            {
                var stored = await Of(id).LoadAsync(cancel);
                if (stored.RecordedAt < next)
                    await Of(id).Folder.EraseAsync(cancel);
                else if (stored.State.Settings is { IsForgetful: true } && stored.Label != "")
                    labels.Add((id, stored.Label));
            }
            catch (PrivateException e) when (e.Error is PrivateError.Damaged or PrivateError.NotFound)
            {
                options.OnNotice?.Invoke(e.Message);
            }
        }
        labels.AddRange(
            index.Spaces.Values.OrderBy(static one => one.Position).Select(one => (one.Start.Id, one.Label)));
        var taken = new HashSet<string>();
        foreach (var (id, label) in labels)
            Of(id).Label = taken.Add(label) ? label : $"{label}-{id.ToString()[..6]}";
        return [.. labels.Select(one => Of(one.Id))];
    }

    /// <summary>Gives a listed space its folder, if this device has not used it before.</summary>
    public async Task<StoredSpace> OpenAsync(Space space, CancellationToken cancel)
    {
        if (personal.Index.Spaces.GetValueOrDefault(space.Id) is { } record)
        {
            using var held = await space.Folder.LockAsync(cancel);
            var stored = space.Folder.Load();
            // A false link can give another device this id, and no record may replace the only copy of these keys.
            if (stored?.State.Settings is { IsForgetful: true })
                return stored;
            // Another number means that the user has left and joined again.
            if (stored?.State.Self != record.Start.Self)
                space.Folder.Save(
                    new(record.Label, record.WithSeeds(record.Start)) { RecordedAt = record.Position }, null);
            else if (stored.RecordedAt is null)
                space.Folder.Save(stored with { RecordedAt = record.Position }, stored);
        }
        return await space.LoadAsync(cancel);
    }

    /// <summary>Takes in a space that was just created or joined. Repeating it finishes an interrupted call.</summary>
    /// <param name="label">Null for the name that its creator gave it.</param>
    public async Task<Space> AddAsync(SpaceState start, string? label, CancellationToken cancel)
    {
        var (space, listed) = (Of(start.Id), await ListAsync(cancel));
        if (!listed.Contains(space))
            await InstallAsync(space, start, label, listed, cancel);
        else if ((await OpenAsync(space, cancel)).State.Self != start.Self)
        {
            // A removal and a welcome can both be forged, so only the user may give up the copy.
            throw new PrivateException(PrivateError.Conflict, $"you already have a copy of this space: {space.Title}",
                "to join it again, as after a removal, save the copy with `quil private export NAME`, "
                + "run `quil private leave NAME`, and use the same link again");
        }
        await space.SyncAsync(cancel);
        return space;
    }

    /// <summary>A claim uses a link up, so a member who only tries it must not make one.</summary>
    public async Task RequireNoInviterAsync(Bytes32 welcome, CancellationToken cancel)
    {
        foreach (var space in await ListAsync(cancel))
        {
            try
            {
                var state = (await OpenAsync(space, cancel)).State;
                if (!state.Members.Any(one => one.Welcome == welcome && one.Number != state.Self))
                    continue;
            }
            catch (PrivateException)
            {
                // A space that cannot be opened must not keep the user from joining another.
                continue;
            }
            throw new PrivateException(PrivateError.Conflict,
                $"this link invites somebody else to a space that you already have: {space.Title}",
                "it still works, so pass it on");
        }
    }

    /// <summary>Erases a space from all of the user's devices.</summary>
    public async Task DropAsync(Space space, CancellationToken cancel)
    {
        if (personal.Index.Spaces.ContainsKey(space.Id))
            await personal.RecordAsync(new PersonalRecord.SpaceDropped(space.Id), cancel);
        await space.Folder.EraseAsync(cancel);
    }

    public void Dispose()
    {
        foreach (var space in _spaces.Values.Where(static one => one.IsValueCreated))
            space.Value.Dispose();
    }

    async Task InstallAsync(Space space, SpaceState start, string? label, List<Space> listed, CancellationToken cancel)
    {
        var settings = await Newcomer.ReadAsync(space, start, isPersonal: false, cancel);
        label ??= Newcomer.FreeName(
            settings.Name.Trim() is [_, ..] name ? name : "space", listed.Select(static one => one.Label));
        using (var visit = await space.VisitAsync(cancel))
            visit.Save(visit.Stored with { Label = label });
        if (!settings.IsForgetful)
            await personal.RecordAsync(new PersonalRecord.SpaceAdded(label, start, personal.Next), cancel);
        await ListAsync(cancel);
        await OpenAsync(space, cancel);
    }

    IEnumerable<SpaceId> StoredIds()
    {
        foreach (var folder in Directory.Exists(_path) ? Directory.GetDirectories(_path).Order().ToList() : [])
        {
            if (SpaceId.TryParse(Path.GetFileName(folder), out var id) && FolderOf(id).Exists)
                yield return id;
        }
    }

    Space Of(SpaceId id)
        => _spaces.GetOrAdd(id, _ => new(() => new Space(id, device, FolderOf(id), personal, options))).Value;

    SpaceFolder FolderOf(SpaceId id) => new(device, Path.Combine(_path, id.ToString()));
}
