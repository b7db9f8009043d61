using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Looks for proof that the account has a newer state than these members, and sets and lifts their
/// <see cref="AccountFence"/>.</summary>
sealed class FenceGuard(IStewardPorts ports, StripeSurvey survey, DealSchedule deals)
{
    readonly AmendmentLog _amendments = new(ports);

    /// <summary>The stored fence, or the one that the next check stores.</summary>
    public AccountFence? Fence => survey.Catalog.Fence is { IsSuperseded: true } final ? final
        : Find(FenceCause.Epoch, static holder => holder.HasNewerEpoch)
            ?? (deals.IsSuperseded ? AccountFence.OfMarket : survey.Catalog.Fence)
            ?? Find(FenceCause.RecoveryPoint, static holder => holder.UncheckedHeader is not null)
            ?? Find(FenceCause.PieceList, static holder => holder.Checked.Origin == ListOrigin.Foreign);

    IReadOnlyList<HolderMonitor> Holders => survey.Roster.All;

    /// <summary>Must directly follow a survey.</summary>
    public async Task CheckAsync()
    {
        if (survey.Catalog.Fence is null)
        {
            await Task.WhenAll(Holders.Select(_amendments.CheckAsync));
            await CheckHeadersAsync();
        }
        if (Fence is { } fence && fence != survey.Catalog.Fence)
            await ports.WriteAsync([StorageAtoms.SetFence(fence)]);
    }

    /// <summary>Continues with the members' data. It deletes nothing: the newer pieces remain as unknown ones.
    /// </summary>
    public async Task LiftAsync()
    {
        if (Fence is not { IsSuperseded: false })
            return;
        await Task.WhenAll(Holders.Select(_amendments.AdoptAsync));
        await CheckHeadersAsync();
        // The newer recovery point then looks like an unfinished attempt of these members.
        if (Holders.Max(static holder => holder.UncheckedHeader?.Point.Number) is { } number)
            await ports.WriteAsync([StorageAtoms.AddPin(new StoragePin(ports.RandomId(), number))]);
        // Last, so that a steward which sees no fence also finds no proof.
        await ports.WriteAsync([StorageAtoms.SetFence(null)]);
    }

    async Task CheckHeadersAsync()
    {
        if (Holders.All(static holder => holder.UncheckedHeader is null))
            return;
        await ports.SyncAsync();
        var pins = await ports.QueryAsync(static catalog => catalog.Pins);
        foreach (var holder in Holders)
        {
            if (holder.UncheckedHeader is { } header && !RecoveryPins.IsAhead(header, ports.AccountEpoch, pins))
                holder.UncheckedHeader = null;
        }
    }

    AccountFence? Find(FenceCause cause, Func<HolderMonitor, bool> hasProof)
        => Holders.FirstOrDefault(hasProof) is { } holder ? new(cause, $"holder {holder.Record.Name}") : null;
}
