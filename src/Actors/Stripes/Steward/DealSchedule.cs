using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Brings an account's deals in line with a steward's survey, or only funds them if the catalog has a
/// fence. Calls do not overlap.</summary>
delegate Task<StorageSupply> DealRound(StorageDemand demand);

/// <summary>Runs a steward's <see cref="DealRound"/> in the background, so that a slow market delays no repair.
/// </summary>
sealed class DealSchedule(IStewardPorts ports, HolderRoster roster, DealRound? round)
{
    StorageSupply _supply = StorageSupply.None;
    Task<StorageSupply>? _running;
    (Instant Time, MarketChoice? Market, ErasureCode? Code) _started;

    /// <inheritdoc cref="StorageSupply.IsSuperseded"/>
    public bool IsSuperseded => _supply.IsSuperseded;

    /// <summary>Applies the newest quotas to the holders, and adds the market to a status.</summary>
    public async Task<StorageStatusView> ApplyAsync(Func<StorageStatusView> build)
    {
        if (_running is { IsCompleted: true } ended)
        {
            _running = null;
            _supply = await ended;
        }
        foreach (var holder in roster.All)
            holder.Quota = _supply.Quotas.TryGetValue(holder.Key, out var quota) ? quota : null;
        var status = build();
        return _supply.View is not { } view ? status
            : status with { Market = view, Problems = [.. view.Problems, .. status.Problems] };
    }

    /// <summary>Must directly follow a survey.</summary>
    public void StartIfDue(StripeSurvey survey, AccountFence? fence, bool isFull)
    {
        var catalog = survey.Catalog with { Fence = fence };
        if (round is null || _running is not null || fence is { IsSuperseded: true }
            || (ports.Steady < _started.Time + ports.Tuning.PollInterval
                && _started.Market == catalog.Market && _started.Code == catalog.Code))
            return;
        _started = (ports.Steady, catalog.Market, catalog.Code);
        var demand = StorageDemand.Of(catalog, roster, survey.Backlog, isFull);
        _running = Background.RunAsync(() => round(demand));
    }
}
