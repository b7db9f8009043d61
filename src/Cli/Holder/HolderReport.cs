using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Holder;

/// <summary>The output of <c>quil holder status</c>.</summary>
static class HolderReport
{
    public static void Print(Printer print, HolderProcessView view)
    {
        print.One(view, HolderProcessJson.Default.HolderProcessView, [.. Lines(view)]);
        if (!print.IsTable || view.Market is not { State: not OfferStates.Own, Deals.Count: > 0 } market)
            return;
        print.Table(market.Deals,
            new("ACCOUNT", deal => deal.Account.ToShortString()),
            new("STORED", deal => Units.Bytes(deal.StoredBytes), Right: true),
            new("PAID FOR", deal => Units.Bytes(deal.PaidBytes), Right: true),
            new("LIMIT", deal => Units.Bytes(deal.LimitBytes), Right: true),
            new("STATE", deal => deal.IsInTrash ? "in the trash"
                : deal.IsUnknown ? "unknown to the market; kept until `quil holder prune`"
                : deal.KeptUntil is { } end ? $"{deal.Notice}; deleted {When(market, end)}"
                : deal.LastPeriod is { HasFailed: true } ? "cannot prove its pieces" : "active"));
    }

    static IEnumerable<(string, string)> Lines(HolderProcessView view)
    {
        var isOwn = view.Market is null or { State: OfferStates.Own };
        yield return ("holder", $"{view.Name}  {view.Key}");
        foreach (var address in view.Addresses)
            yield return ("address", address);
        if (view.PortMapping is { Report: var mapping } && mapping != view.Problem)
            yield return ("port mapping", mapping);
        if (isOwn)
        {
            yield return ("account", view.Account is { } account ? $"{account}, epoch {view.AccountEpoch}"
                : "none yet; run `quil storage add ADDRESS` at a member");
        }
        yield return ("last request", view.LastRequest is { } last ? Units.Time(last) : "none since the start");
        yield return ("pieces",
            $"{view.Pieces}, {view.DamagedPieces} of them damaged{(isOwn ? $"; revision {view.Revision}" : "")}");
        yield return ("space",
            $"{Units.Bytes(view.UsedBytes)} of {Units.Bytes(view.SizeBytes)} used, {Units.Bytes(view.FreeBytes)} free");
        yield return ("trash", view.TrashSeconds == 0 ? "off"
            : $"{Units.Count(view.TrashPieces, "piece")}, {Units.Bytes(view.TrashBytes)}; kept for "
                + $"{Units.Duration(TimeSpan.FromSeconds(view.TrashSeconds))}, or until the space is needed");
        if (view.UnlistedPieces > 0)
        {
            yield return ("unlisted", $"{Units.Count(view.UnlistedPieces, "piece")}, {Units.Bytes(view.UnlistedBytes)};"
                + " the account lists those that it needs, and `quil holder prune` moves the rest to the trash");
        }
        foreach (var line in view.Market is { } market ? Lines(market) : [])
            yield return line;
        if (view.Worker is { } worker)
        {
            yield return ("tasks", $"{worker.Running} running, {worker.Finished} finished since the start; "
                + $"{Units.Bytes(worker.StagedBytes)} of their data in memory");
        }
        if (view.Problem is { } problem)
            yield return ("problem", problem);
    }

    static IEnumerable<(string, string)> Lines(HolderMarketView market)
    {
        yield return ("market", $"(experimental) {HolderViews.Describe(market)}");
        yield return ("coin address", market.ShownAddress);
        if (market.OfferedBytes > 0)
        {
            yield return ("offer", $"{Units.Bytes(market.OfferedBytes)} at {Units.Quil(market.PriceUnits)} per TiB and "
                + Duration(market, market.TermFrames));
        }
        if (market.ReadPriceUnits > 0)
            yield return ("reads", $"{Units.Quil(market.ReadPriceUnits)} per TiB, in new deals");
        if (market.Cores > 0)
            yield return ("cores", $"{market.Cores} at {Units.Quil(market.FuelPriceUnits)} per 10^12 fuel");
        if (market.BondUnits > 0)
        {
            yield return ("bond", Units.Quil(market.BondUnits)
                + (market.BondUnlocksAt is { } frame ? $"; returns {When(market, frame)} at the earliest" : ""));
        }
        foreach (var line in TicketReport.Lines(market))
            yield return line;
        if (market.Frame > 0)
            yield return ("earned", $"{Units.Quil(market.EarnedUnits)} by frame {market.Frame}");
        if (market.Deals.Sum(static deal => deal.RetainedBytes) is > 0 and var retained)
            yield return ("retained", $"{Units.Bytes(retained)} of dropped pieces, until their last proof");
        if (market.NoDeals is { } why)
            yield return ("no deals", why.Text);
        if (market.PayTo is { } payTo)
            yield return ("pays to", $"{payTo.ChainAddress}; {payTo.Report}");
        if (market.Validator is { } validator)
            yield return ("validator", $"{validator.State}; see `quil validator status`");
        if (market.Problem is { } problem)
            yield return ("problem", problem);
    }

    static string When(HolderMarketView market, ulong frame) => market.Frame == 0 || frame <= market.Frame
        ? $"after frame {frame}" : $"in {Duration(market, frame - market.Frame)}";

    static string Duration(HolderMarketView market, ulong frames)
        => Units.Duration(TimeSpan.FromMilliseconds(market.SlotMilliseconds) * frames);
}
