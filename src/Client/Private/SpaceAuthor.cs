using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client.Private;

/// <summary>Writes as the device's member during one visit. It makes the changes that are due first, and builds an
/// entry again whenever another has taken its position.</summary>
sealed class SpaceAuthor(Space space, SpaceVisit visit)
{
    public SpaceState State => visit.State;

    TwoClocks Now => space.Clock.Now;

    /// <summary>Null unless the user's other devices share this member.</summary>
    PersonalSpace? SharedThrough => visit.Stored.RecordedAt is null ? null : space.Personal;

    bool HasUnfinishedWrite => visit.Stored.Pending is not null || visit.Stored.Draft is not null;

    /// <summary>Reads to the end, and finishes an interrupted write, join or removal of a device.</summary>
    public async Task SyncAsync(RelayPage? page, CancellationToken cancel)
    {
        await visit.ReadToEndAsync(page, cancel);
        if (HasUnfinishedWrite)
            await ResumeAsync(cancel);
        if (State.Me?.Standing == Standing.Invited || await ExposureAsync(cancel) == Exposure.ToFormerDevice)
            await ChangeAsync(static _ => null, cancel);
        await DeleteWelcomesAsync(cancel);
    }

    /// <summary>Lets the relay delete a chat's messages once all have expired, since nobody may ever write again. The
    /// next synchronization repeats an attempt that has failed.</summary>
    public async Task TrimAsync(CancellationToken cancel)
    {
        visit.Save(visit.Stored);
        if (visit.Stored.HasEnded || visit.Stored.DataEnd <= State.Floor || FloorOfChat() < visit.Stored.DataEnd)
            return;
        try
        {
            await PrepareAsync(hasJustRead: true, cancel);
            await AppendAsync(new SpaceDraft(ContentType.Trim, []) { Floor = FloorOfChat() }, cancel);
        }
        catch (PrivateException e)
        {
            space.Notice($"the relay still has the expired messages of {space.Title}: {e.Message}");
        }
    }

    public async Task PrepareAsync(bool hasJustRead, CancellationToken cancel)
    {
        visit.RequireMember();
        if (SharedThrough is { } personal)
            await personal.RefreshAsync(cancel);
        if (!hasJustRead || HasUnfinishedWrite)
            await SyncAsync(null, cancel);
    }

    /// <returns>The entry's position; null if the draft's condition no longer holds.</returns>
    public async Task<long?> AppendAsync(SpaceDraft draft, CancellationToken cancel)
    {
        var isUploaded = draft.Parts.Count == 0;
        for (var attempt = 0; !(visit.Stored.DataEnd > draft.After || draft.Floor <= State.Floor); attempt++)
        {
            var now = Now;
            if (await DoDutyAsync(now, cancel))
                continue;
            if (!isUploaded)
            {
                await visit.UploadPartsAsync(draft.Parts, cancel);
                isUploaded = true;
                continue;
            }
            var entry = SpaceWriter.Data(
                State, draft.Type, draft.Content, now, space.Entropy, draft.Floor ?? FloorOfChat(), draft.Parts);
            if (await visit.WriteAsync(entry, draft, cancel))
                return entry.Position;
            if (draft.After is null)
                await space.BackOffAsync(attempt, cancel);
        }
        return null;
    }

    /// <summary>Adds a member, in place of an unused invitation with the same name.</summary>
    /// <param name="secret">The secret of its welcome; null if this device hands the state over itself.</param>
    /// <returns>The new member's state.</returns>
    public async Task<SpaceState> AddAsync(
        string name, Standing standing, bool isAdmin, WelcomeSecret? secret, CancellationToken cancel)
    {
        await RemoveAsync(one => one.Name == name && one.Standing == Standing.Invited, cancel);
        var seed = space.Entropy(MemberKeys.SeedBytes);
        var add = new EpochChange.Add(standing, isAdmin, name, MemberKeys.Of(seed), secret?.Name ?? default);
        return WelcomeSecret.StateOfGuest((await ChangeAsync(_ => add, cancel))!, seed);
    }

    public Task StoreWelcomeAsync(Bytes32 name, byte[] box, bool isPermanent, CancellationToken cancel)
        => visit.SignedAsync(
            state => space.Relay.StoreWelcomeAsync(state.Keys, name, box, isPermanent, cancel), cancel);

    /// <summary>Adds an invited member, stores its welcome, and forgets its seed.</summary>
    public async Task<WelcomeSecret> InviteAsync(
        string typed, bool isAdmin, WelcomePurpose purpose, CancellationToken cancel)
    {
        // Another spelling may mean another person, whose link must not be cancelled.
        var name = SpaceErrors.RequireName(typed);
        if (name != typed && State.Members.Any(one => one.Name == name))
            throw SpaceErrors.Of(space, ChangeRefusal.NameTaken);
        var secret = WelcomeSecret.Create(purpose, space.Entropy);
        var guest = await AddAsync(name, Standing.Invited, isAdmin, secret, cancel);
        await StoreWelcomeAsync(secret.Name, secret.Close(guest, space.Entropy), isPermanent: false, cancel);
        return secret;
    }

    /// <summary>Removes the member that a user means by a name or a fingerprint.</summary>
    /// <returns>Its name; null if there is none.</returns>
    public async Task<string?> RemoveAsync(string typed, CancellationToken cancel)
    {
        var member = SpaceNames.Find(
            State.Members, typed, () => space.Folder.History(visit.Stored, 0).Any(item => item.Author == typed));
        await RemoveAsync(one => one.Number == member?.Number, cancel);
        return member?.Name;
    }

    public async Task RemoveAsync(Func<SpaceMember, bool> matches, CancellationToken cancel)
    {
        var numbers = State.Members.Where(matches).Select(static one => one.Number).ToList();
        foreach (var number in numbers)
        {
            await ChangeAsync(
                state => state.Member(number) is { } one && matches(one) ? new EpochChange.Remove(number) : null,
                cancel);
        }
    }

    public async Task HealAsync(CancellationToken cancel)
    {
        for (var attempt = 0; !await TryReplaceKeysAsync(cancel); attempt++)
            await space.BackOffAsync(attempt, cancel);
        await ChangeAsync(static _ => null, cancel);
    }

    /// <summary>Ends with <see cref="PrivateError.Removed"/>, as the reading of that entry does on every device.
    /// </summary>
    public async Task LeaveAsync(CancellationToken cancel)
    {
        // Afterwards, this member could not delete their welcomes.
        if (State.Me!.IsAdmin && SpaceWriter.Refusal(State, new EpochChange.Leave()) is null)
            await RemoveAsync(one => one.Standing == Standing.Invited && one.Inviter == State.Self, cancel);
        await ChangeAsync(static _ => new EpochChange.Leave(), cancel);
    }

    public Task DeleteSpaceAsync(CancellationToken cancel) => State.Me!.IsAdmin
        ? visit.SignedAsync(state => space.Relay.DeleteAsync(state, cancel), cancel)
        : throw SpaceErrors.Of(space, ChangeRefusal.NotAdmin);

    /// <param name="choose">Returns null if nothing is left to change.</param>
    /// <returns>The state right after the chosen change.</returns>
    async Task<SpaceState?> ChangeAsync(Func<SpaceState, EpochChange?> choose, CancellationToken cancel)
    {
        for (var attempt = 0; ; attempt++)
        {
            if (await DoDutyAsync(Now, cancel))
                continue;
            if (choose(State) is not { } change)
                return null;
            if (await TryWriteAsync(change, cancel) is { } after)
                return after;
            await space.BackOffAsync(attempt, cancel);
        }
    }

    /// <summary>Tries the first change that is due. Returns false if there is none.</summary>
    async Task<bool> DoDutyAsync(TwoClocks now, CancellationToken cancel)
    {
        var duty = await ExposureAsync(cancel) != Exposure.None ? new Duty.ReplaceKeys()
            : SpaceWriter.NextDuty(State, now);
        if (duty is Duty.Write(var change))
            await TryWriteAsync(change, cancel);
        else if (duty is not null)
            await TryReplaceKeysAsync(cancel);
        return duty is not null;
    }

    /// <summary>Each attempt has a new seed, because the entry that came first may have exposed the last one.</summary>
    async Task<bool> TryReplaceKeysAsync(CancellationToken cancel)
    {
        var seed = space.Entropy(MemberKeys.SeedBytes);
        if (SharedThrough is { } personal)
            await personal.RecordAsync(new PersonalRecord.SeedAdded(space.Id, seed, personal.Next), cancel);
        visit.Save(visit.Stored with { State = State.WithSeed(seed) });
        var cancels = await ExposureAsync(cancel) == Exposure.ToFormerDevice;
        return await TryWriteAsync(new EpochChange.Replace(MemberKeys.Of(seed), cancels), cancel) is not null;
    }

    async Task<Exposure> ExposureAsync(CancellationToken cancel)
        => SharedThrough is { } personal ? await personal.ExposureOfAsync(State, cancel) : Exposure.None;

    /// <returns>The state right after the entry; null if another came first.</returns>
    async Task<SpaceState?> TryWriteAsync(EpochChange change, CancellationToken cancel)
    {
        if (SpaceWriter.Refusal(State, change) is { } refusal)
            throw SpaceErrors.Of(space, refusal);
        if (!await visit.WriteAsync(SpaceWriter.Change(State, change, Now.Latest, space.Entropy), null, cancel))
            return null;
        await DeleteWelcomesAsync(cancel);
        return visit.AfterOwnEntry;
    }

    async Task DeleteWelcomesAsync(CancellationToken cancel)
    {
        while (visit.Stored.SpentWelcomes is [var name, ..])
        {
            await visit.SignedAsync(state => space.Relay.DeleteWelcomeAsync(state.Keys, name, cancel), cancel);
            visit.Save(visit.Stored with { SpentWelcomes = [.. visit.Stored.SpentWelcomes.Skip(1)] });
        }
    }

    /// <summary>Completes the write of a call that was killed, or whose outcome was unknown.</summary>
    async Task ResumeAsync(CancellationToken cancel)
    {
        if (SharedThrough is { } personal)
            await personal.RefreshAsync(cancel);
        try
        {
            await visit.SendPendingAsync(cancel);
            if (visit.Stored.Draft is { } draft && await AppendAsync(draft, cancel) is null
                && draft.Type != ContentType.Trim)
                space.Notice($"an interrupted update of {space.Title} was dropped, because another came first");
        }
        catch (PrivateException e) when (e.Error is PrivateError.Full or PrivateError.TooLarge or PrivateError.Damaged
            or PrivateError.OutcomeUnknown)
        {
            space.Notice($"an interrupted write to {space.Title} was given up: {e.Message}");
        }
        if (HasUnfinishedWrite)
            visit.Save(visit.Stored with { Pending = null, Draft = null });
    }

    /// <summary>The position after a chat's expired entries; 0 in other spaces.</summary>
    long FloorOfChat() => space.Folder.ExpiredEnd(visit.Stored, State.Floor);
}
