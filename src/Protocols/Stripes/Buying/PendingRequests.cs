using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>An account's requests that were pooled but are not final. A leader may drop one, so it is forgotten after a
/// while and then planned again.</summary>
sealed class PendingRequests
{
    /// <summary>Well above the time from a request to its finality.</summary>
    public const ulong Frames = 64;

    readonly List<(IMarketRequest Request, ulong Frame)> _sent = [];

    public IEnumerable<SetDeal> Deals => _sent.Select(static one => one.Request).OfType<SetDeal>();

    public SetDeal? DealWith(Bytes32 holder) => Deals.FirstOrDefault(set => set.Holder == holder);

    public bool Contains(IMarketRequest request)
        => request.Subject is var subject && _sent.Exists(one => one.Request.Subject == subject);

    public void Add(IMarketRequest request, MarketHead head) => _sent.Add((request, head.Frame));

    public void Update(MarketPosition position) => _sent.RemoveAll(one => position.Head.Frame >= one.Frame + Frames
        || (one.Request is SetDeal set && (position.Escrow.Epoch >= set.Epoch || !position.Head.Totals.IsOpen)
            && position.Deals.Any(deal => (deal.Holder, deal.LimitBytes) == (set.Holder, set.LimitBytes)
                && deal.Vouchers.Allowance >= set.Allowance)));
}
