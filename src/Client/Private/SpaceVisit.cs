using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client.Private;

/// <summary>One use of a space under its lock. It reads the relay's log into the device's folder, and appends single
/// entries. Only settled states are saved, and an entry is saved before it is sent.</summary>
sealed class SpaceVisit(Space space, StoredSpace saved, IDisposable held) : IDisposable
{
    /// <summary>How often a request is repeated although the log has not moved.</summary>
    const int RepeatsMax = 4;

    readonly List<(SpaceItem Item, RecentEntry Entry)> _unwritten = [];
    StoredSpace _saved = saved;
    Outcome _outcome;

    /// <summary>Whether a caller still waits for the pending entry, and will build it again if need be.</summary>
    bool _isAwaited;

    /// <summary>Whether any request can have stored the pending entry without saying so.</summary>
    bool _isInDoubt = true;

    /// <summary>Whether a data entry has been read since the state was last saved.</summary>
    bool _hasUnshownData;

    enum Outcome { Stored, Displaced, Unknown }

    public StoredSpace Stored { get; private set; } = saved;

    public SpaceState State => Stored.State;

    /// <summary>The state right after the last entry that this visit has written.</summary>
    public SpaceState? AfterOwnEntry { get; private set; }

    public void Save(StoredSpace stored)
    {
        stored = space.Folder.WithoutExpired(stored);
        if (!ReferenceEquals(stored, _saved))
            space.Folder.Save(stored, _saved);
        (Stored, _saved, _hasUnshownData) = (stored, stored, false);
        space.Saw(stored);
    }

    public void RequireMember()
    {
        if (Stored.HasEnded)
            throw SpaceErrors.Ended(space);
    }

    /// <param name="page">A page from the state's next position, if the caller has one.</param>
    public async Task ReadToEndAsync(RelayPage? page, CancellationToken cancel)
    {
        RequireMember();
        try
        {
            for (var uploads = 0; ; page = null)
            {
                page ??= await space.Relay.ReadAsync(State.Next, TimeSpan.Zero, cancel)
                    ?? (State.Next > 0 ? new RelayPage(0, 0, default, 0, 0, []) : throw SpaceErrors.Missing(space));
                await ReadAsync(page.Entries, page.Floor, cancel);
                if (SpaceReader.FaultAtEnd(State, page) is { } fault)
                    throw SpaceErrors.Of(space, fault);
                space.Usage = (page.BytesUsed, page.BytesAllowed);
                if (page.End == State.Next)
                    return;
                if (page.End > State.Next)
                    continue;
                if (++uploads > RepeatsMax)
                    throw SpaceErrors.Behind(space, page.End);
                Save(Stored with { WasRestored = true });
                await RestoreHealer.UploadAsync(space, Stored, page, cancel);
            }
        }
        finally
        {
            Rollback();
        }
    }

    /// <summary>Stores an entry for the next position, and appends it.</summary>
    /// <param name="draft">What a data entry was built from.</param>
    /// <returns>False if another entry came first. The state is then at the end of the log.</returns>
    public async Task<bool> WriteAsync(SpaceEntry entry, SpaceDraft? draft, CancellationToken cancel)
    {
        var isResumed = Stored.Draft is not null;
        (_isAwaited, _isInDoubt) = (!isResumed, false);
        Save(Stored with { Pending = entry, Draft = draft ?? Stored.Draft });
        try
        {
            await SendPendingAsync(cancel);
        }
        catch (PrivateException e) when (!isResumed && Stored.Pending is not null)
        {
            if (_isInDoubt && e.Error != PrivateError.Deleted)
            {
                // A change of members or keys can safely be repeated.
                throw draft is null ? e : SpaceErrors.InDoubt(e, entry.Position);
            }
            Save(Stored with { Pending = null, Draft = null });
            throw;
        }
        catch (Exception e) when (draft is not null && e is IOException or UnauthorizedAccessException)
        {
            // The folder still has the pending entry, so the next visit settles it.
            throw SpaceErrors.InDoubt(e, entry.Position);
        }
        catch (PrivateException e) when (Stored.Pending is null && _outcome != Outcome.Displaced && !Stored.HasEnded)
        {
            // The log has passed the entry, and only reading further has failed.
            space.Notice(e.Message);
        }
        return _outcome != Outcome.Unknown ? _outcome == Outcome.Stored
            : throw SpaceErrors.TrimmedInDoubt(space, entry.Position);
    }

    /// <summary>Repeats the pending entry until the log shows what has become of it.</summary>
    public async Task SendPendingAsync(CancellationToken cancel)
    {
        for (var attempt = 1; Stored.Pending is { } entry; attempt++)
        {
            try
            {
                await space.Relay.AppendAsync(entry, () => _isInDoubt = true, Stored.Draft?.IsRepair ?? false, cancel);
            }
            catch (PrivateException e) when (attempt <= RepeatsMax && e.RelayCode == RelayCodes.MissingPart)
            {
                await UploadPartsAsync(entry.Header.Parts, cancel);
                continue;
            }
            catch (PrivateException e) when (attempt <= RepeatsMax && CallsForReading(e))
            {
                await ReadToEndAsync(null, cancel);
                continue;
            }
            await ReadAsync([entry.Bytes], 0, cancel);
        }
    }

    public async Task UploadPartsAsync(IReadOnlyList<Bytes32> parts, CancellationToken cancel)
    {
        foreach (var hash in parts)
        {
            var part = space.Folder.ReadPart(hash) ?? throw new PrivateException(
                PrivateError.Damaged, "a part of the entry is missing from the device's folder", "repeat the update");
            await SignedAsync(state => space.Relay.StorePartAsync(state.Keys, hash, part, cancel), cancel);
        }
    }

    /// <summary>Makes a request that the newest write key signs, and reads on if that key has changed.</summary>
    public async Task SignedAsync(Func<SpaceState, Task> request, CancellationToken cancel)
    {
        for (var repeats = 0; ;)
        {
            try
            {
                await request(State);
                return;
            }
            catch (PrivateException e) when (repeats < RepeatsMax && CallsForReading(e))
            {
                var next = State.Next;
                await ReadToEndAsync(null, cancel);
                repeats += State.Next == next ? 1 : 0;
            }
        }
    }

    public void Dispose() => held.Dispose();

    static bool CallsForReading(PrivateException e)
        => e.RelayCode is RelayCodes.Conflict or RelayCodes.StaleKey or RelayCodes.NoSpace;

    async Task ReadAsync(IReadOnlyList<byte[]> entries, long claimedFloor, CancellationToken cancel)
    {
        PrivateException? failure = null;
        foreach (var bytes in entries)
        {
            var result = SpaceReader.Read(State, bytes, claimedFloor);
            if (result is ReadResult.NeedsSeed && space.Personal is { } personal && Stored.RecordedAt is not null)
            {
                Stored = Stored with { State = await personal.WithSeedsAsync(State, cancel) };
                result = SpaceReader.Read(State, bytes, claimedFloor);
            }
            failure = Take(result, bytes);
            if (failure is not null)
                break;
        }
        if (_unwritten.Count > 0)
            Stored = space.Folder.Append(Stored, _unwritten);
        _unwritten.Clear();
        if (State.IsSettled || Stored.HasEnded)
            Save(Stored);
        if (failure is not null)
            throw failure;
    }

    /// <summary>Null if reading goes on.</summary>
    PrivateException? Take(ReadResult result, byte[] bytes)
    {
        switch (result)
        {
            case ReadResult.Read(var state, var entry):
                Keep(entry, bytes);
                if (Stored.Pending is { } pending && entry.Position >= pending.Position)
                    Resolve(pending, entry, state);
                DropDraftIfSent(entry);
                var isData = entry is { Change: null, Type: not ContentType.Trim };
                // A chat keeps what it has shown, until its own clocks agree with the floor.
                var keepsHistory = State.Settings?.Use == SpaceUse.Chat && State.Next > State.Self && !_hasUnshownData;
                Stored = Stored with
                {
                    State = state,
                    DataEnd = isData ? state.Next : entry.FollowsGap ? entry.Position : Stored.DataEnd,
                    HistoryStart = entry.FollowsGap && !keepsHistory ? entry.Position : Stored.HistoryStart,
                };
                _hasUnshownData |= isData;
                return null;
            case ReadResult.Ended(var entry):
                if (State.IsSettled)
                    Keep(entry, bytes);
                else
                    Rollback();
                Stored = Stored with { HasEnded = true, Pending = null, Draft = null };
                return SpaceErrors.Ended(space);
            case ReadResult.NeedsSeed(var position):
                return SpaceErrors.KeysReplaced(space, position);
            default:
                return SpaceErrors.Of(space, ((ReadResult.Stopped)result).Fault);
        }
    }

    void Keep(OpenedEntry entry, byte[] bytes) => _unwritten.Add((
        SpaceItem.Of(entry, bytes.Length, space.Clock.Stamp),
        new RecentEntry(SpaceEntry.Decode(bytes)!, entry.Header.Parts.Count > 0 ? State.Keys.Writer : [])));

    /// <summary>Decides the pending entry by the first entry at or after its position.</summary>
    void Resolve(SpaceEntry pending, OpenedEntry entry, SpaceState after)
    {
        var isData = pending.Header.Kind == EntryKind.Data;
        _outcome = entry.Hash == pending.Hash || entry.Header.Previous == pending.Hash ? Outcome.Stored
            : isData && _isInDoubt && entry.Position > pending.Position + 1 ? Outcome.Unknown
            : Outcome.Displaced;
        var keepsDraft = !isData || (_outcome == Outcome.Displaced && !_isAwaited);
        Stored = Stored with { Pending = null, Draft = keepsDraft ? Stored.Draft : null };
        if (_outcome == Outcome.Unknown && !_isAwaited)
            space.Notice(SpaceErrors.TrimmedInDoubt(space, pending.Position).Message);
        if (entry.Hash != pending.Hash)
            return;
        AfterOwnEntry = after;
        var spent = State.Members.Select(WelcomeOf).Except([default, .. after.Members.Select(WelcomeOf)]);
        Stored = Stored with { SpentWelcomes = [.. Stored.SpentWelcomes, .. spent] };

        static Bytes32 WelcomeOf(SpaceMember member) => member.Welcome;
    }

    /// <summary>A folder that was restored from a backup may hold a draft that it has since sent.</summary>
    void DropDraftIfSent(OpenedEntry entry)
    {
        if (Stored.Draft is not { After: null, Floor: null } draft || Stored.Pending?.Header.Kind == EntryKind.Data)
            return;
        var isSent = entry.Author.Number == State.Self && entry.Type == draft.Type
            && entry.Content.SequenceEqual(draft.Content);
        if (isSent || entry.FollowsGap)
            Stored = Stored with { Draft = null };
        if (!isSent && entry.FollowsGap)
            space.Notice(SpaceErrors.TrimmedInDoubt(space, entry.Position - 1).Message);
    }

    void Rollback()
    {
        (Stored, _hasUnshownData) = (_saved, false);
        _unwritten.Clear();
    }
}
