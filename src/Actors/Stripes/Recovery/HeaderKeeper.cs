using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Keeps the newest header on all holders, and its list of holders up to date. This reads no metadata, so it
/// is quick for any account, and is safe beside a writer because holders refuse lower numbers.</summary>
sealed class HeaderKeeper(StorageScope scope)
{
    readonly RecoveryCipher _cipher = RecoveryState.CipherOf(scope.Ports);

    /// <returns>The state afterwards.</returns>
    public async Task<RecoveryState> RenewAsync()
    {
        var state = await RecoveryState.ReadAsync(scope);
        if (state.Renewal is not { } header
            || state.Survey.HoldersWhere(one => one.Failure is null && one.Header?.Rank != header.Rank).ToList()
                is not [_, ..] behind)
            return state;
        var kept = RecoveryPins.Kept(state.Pins);
        // The earlier one comes first. A holder that has the newest refuses it.
        if ((await state.Survey.HistoryAsync(scope.Holders, _cipher)).Skip(1)
            .FirstOrDefault(one => kept.Contains(one.Point.Number)) is { } earlier)
            await PutAsync(earlier, behind);
        await PutAsync(header, behind);
        return await RecoveryState.ReadAsync(scope);
    }

    /// <returns>Those of the holders that have this header or a newer one.</returns>
    public async Task<List<HolderRecord>> PutAsync(RecoveryHeader header, IReadOnlyList<HolderRecord> holders)
    {
        var box = _cipher.Encrypt(header);
        var failures = await Task.WhenAll(
            holders.Select(holder => scope.Holders.PutHeaderAsync(holder, header.Point.Number, box)));
        return [.. holders.Where((_, at) => failures[at] is null or { Fault: HolderFault.Conflict })];
    }
}
