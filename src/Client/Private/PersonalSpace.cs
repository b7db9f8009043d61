using QuilActors.Protocols.Spaces;

namespace QuilActors.Client.Private;

/// <summary>The space that a user's devices share, with the user's seeds for all others. Its lock is taken after
/// theirs.
/// </summary>
sealed class PersonalSpace(Space space)
{
    /// <summary>The name of the member whose secret the recovery words encode.</summary>
    public const string Words = "words";

    /// <summary>How old a writer's knowledge of removed devices may be.</summary>
    static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);

    readonly Lock _gate = new();
    DateTimeOffset _synchronized;

    public Space Space => space;

    /// <summary>The position up to which <see cref="Index"/> is complete.</summary>
    public long Next { get; private set; }

    public PersonalIndex Index { get; private set; } = PersonalIndex.Empty;

    public async Task SyncAsync(CancellationToken cancel)
    {
        var now = space.Time.GetUtcNow();
        await space.SyncAsync(cancel);
        await LoadAsync(cancel);
        _synchronized = now;
    }

    public Task RefreshAsync(CancellationToken cancel)
        => (space.Time.GetUtcNow() - _synchronized).Duration() < RefreshInterval ? Task.CompletedTask
            : SyncAsync(cancel);

    /// <summary>Adds the seeds that the user's other devices have made.</summary>
    public async Task<SpaceState> WithSeedsAsync(SpaceState state, CancellationToken cancel)
    {
        await SyncAsync(cancel);
        return Index.Spaces.GetValueOrDefault(state.Id)?.WithSeeds(state) ?? state;
    }

    public async Task RecordAsync(PersonalRecord record, CancellationToken cancel)
    {
        try
        {
            await space.TryAppendAsync(new SpaceDraft(record.Type, record.Encode()), cancel);
        }
        catch (PrivateException e) when (e.Error == PrivateError.OutcomeUnknown)
        {
            // A record does no harm twice, and the caller's own entry has not been written.
            throw new PrivateException(PrivateError.Unavailable, $"{space.Title}: {e.Message}", "try again");
        }
        await LoadAsync(cancel);
    }

    /// <summary>Who else may know the user's current seed for a space.</summary>
    public async Task<Exposure> ExposureOfAsync(SpaceState state, CancellationToken cancel)
    {
        // Another process may have recorded that seed.
        if (Index.ExposureOf(state) != Exposure.None)
            await CatchUpAsync(cancel);
        return Index.ExposureOf(state);
    }

    /// <summary>Also uploads the welcome of the words, which that device may have deleted.</summary>
    /// <returns>Whether the user had such a device.</returns>
    public async Task<bool> RemoveDeviceAsync(string name, CancellationToken cancel)
    {
        var isFound = false;
        await SyncAsync(cancel);
        await space.ChangeAsync(async author =>
        {
            isFound = await author.RemoveAsync(name, cancel) is not null;
            await StoreWordsAsync(author, cancel);
        }, cancel);
        return isFound;
    }

    /// <summary>Removes the old words, and returns the secret of new ones.</summary>
    public async Task<byte[]> ReplaceWordsAsync(CancellationToken cancel)
    {
        var secret = WelcomeSecret.Create(WelcomePurpose.Words, space.Entropy);
        await space.ChangeAsync(async author =>
        {
            await author.RemoveAsync(static one => one.Standing == Standing.Permanent, cancel);
            var state = await author.AddAsync(Words, Standing.Permanent, isAdmin: true, secret, cancel);
            var record = new PersonalRecord.WordsWelcome(secret.Name, secret.Close(state, space.Entropy));
            await author.StoreWelcomeAsync(record.Name, record.Box, isPermanent: true, cancel);
            await author.AppendAsync(new SpaceDraft(record.Type, record.Encode()), cancel);
        }, cancel);
        await LoadAsync(cancel);
        return secret.Secret;
    }

    /// <summary>Brings the index up to date with the device's folder.</summary>
    public async Task CatchUpAsync(CancellationToken cancel)
    {
        await foreach (var item in space.ReadAsync(Next, cancel))
        {
            lock (_gate)
            {
                if (item.Position >= Next)
                    (Index, Next) = (After(item), item.Next);
            }
        }
    }

    /// <summary>After a restore of the servers, this also uploads the welcome of the words again.</summary>
    async Task LoadAsync(CancellationToken cancel)
    {
        await CatchUpAsync(cancel);
        using var visit = await space.VisitAsync(cancel);
        if (!visit.Stored.WasRestored)
            return;
        await StoreWordsAsync(new SpaceAuthor(space, visit), cancel);
        visit.Save(visit.Stored with { WasRestored = false });
    }

    async Task StoreWordsAsync(SpaceAuthor author, CancellationToken cancel)
    {
        foreach (var member in author.State.Members.Where(static one => one.Standing == Standing.Permanent))
        {
            if (Index.Words.TryGetValue(member.Welcome, out var box))
                await author.StoreWelcomeAsync(member.Welcome, box, isPermanent: true, cancel);
        }
    }

    PersonalIndex After(SpaceItem item)
    {
        if (item.Kind != ItemKind.Data)
            return Index.AfterChange(item.Position, item.Exposure);
        if (Index.AfterRecord(item.Position, item.Type, item.Content) is { } index)
            return index;
        space.Notice($"skipped the entry at position {item.Position} of {space.Title}, which this version cannot read");
        return Index;
    }
}
