using QuilActors.Protocols.Spaces;

namespace QuilActors.Client.Private;

/// <summary>Uploads the entries that a relay has lost in a restore from a backup.</summary>
static class RestoreHealer
{
    /// <summary>Returns early if another device writes meanwhile. The next page shows whether that was a fork.
    /// </summary>
    /// <param name="page">A page that ends before the device's state.</param>
    public static async Task UploadAsync(Space space, StoredSpace stored, RelayPage page, CancellationToken cancel)
    {
        var next = page.End;
        foreach (var (entry, writer) in space.Folder.Recent(stored, page.End))
        {
            if (entry.Position != next)
                break;
            if (next == page.End && entry.Header.Previous != page.Hash)
                throw SpaceErrors.Of(space, new SpaceFault(SpaceFaultKind.Forked, next));
            try
            {
                foreach (var hash in entry.Header.Parts)
                {
                    if (space.Folder.ReadPart(hash) is { } part)
                        await space.Relay.StorePartAsync(new EpochKeys([], [], writer), hash, part, cancel);
                }
                await space.Relay.AppendAsync(entry, null, isRepair: true, cancel);
            }
            catch (PrivateException e) when (e.RelayCode is RelayCodes.Conflict or RelayCodes.StaleKey)
            {
                return;
            }
            catch (PrivateException e) when (e.RelayCode == RelayCodes.MissingPart)
            {
                break;
            }
            next++;
        }
        if (next < stored.State.Next)
            throw SpaceErrors.Behind(space, next);
        space.Notice($"the relay had lost the entries of {space.Title} from position {page.End} on; "
            + "this device has uploaded them again");
    }
}
