using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Gives each of an account's own holders a deal without rent on its own chain, so that they earn emission.
/// </summary>
static class OwnDeals
{
    /// <summary>The requests that make the chain agree with the catalog; none once the chain is an open market.
    /// </summary>
    public static IEnumerable<IMarketRequest> Plan(
        Bytes32 account, uint epoch, StorageDemand demand, MarketPosition position)
    {
        if (position.Head.Totals.IsOpen)
            yield break;
        var own = demand.Holders.Where(static holder => !holder.Record.IsRented).ToList();
        foreach (var holder in own.Where(static holder => holder is { Answers: true, UsedBytes: > 0 }))
        {
            if (position.Deals.All(deal => deal.Holder != holder.Record.Key))
                yield return new SetDeal(account, holder.Record.Key, epoch, 0, MarketTerms.DealBytesMax);
        }
        foreach (var deal in position.Deals.Where(static deal => deal.End == DealEnd.None))
        {
            if (!own.Exists(holder => holder.Record.Key == deal.Holder))
                yield return new EndDeal(account, deal.Holder, epoch, deal.OpenedAt);
        }
    }
}
