using QuilActors.Actors.Market;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>The offers that an account has read. It follows those of its present holders, and reads the whole
/// list only to draw, so its usual traffic does not grow with the market.</summary>
sealed class OfferCache(IStewardPorts ports, IMarketClient client)
{
    const int AuditsPerRead = 4;

    /// <summary>A list is kept for one more poll interval for each this many offers.</summary>
    const int OffersPerPoll = 100;

    readonly Dictionary<Bytes32, (StorageOffer Offer, Instant Read)> _offers = [];
    (IReadOnlyList<StorageOffer> Offers, Instant Until)? _all;

    public StorageOffer? Find(Bytes32 holder) => _offers.TryGetValue(holder, out var known) ? known.Offer : null;

    public void Add(StorageOffer offer) => _offers[offer.Holder] = (offer, ports.Steady);

    /// <summary>Reads the offers that are due. A silent holder may have a new address, so it is read sooner.</summary>
    public async Task RefreshAsync(IReadOnlyList<Rental> rentals)
    {
        _offers.Keys.Except(rentals.Select(static one => one.Key)).ToList().ForEach(key => _offers.Remove(key));
        if (ports.Steady >= _all?.Until)
            _all = null;
        var due = rentals.Where(one => DueOf(one) <= ports.Steady).Select(static one => one.Key)
            .Take(MarketQuery.RangesMax).ToList();
        if (due.Count == 0 || await client.OffersAsync(due) is not { Value.Offers: { } offers })
            return;
        foreach (var key in due)
            Add(offers.FirstOrDefault(offer => offer.Holder == key) ?? new StorageOffer(key, [], 0, 0, UInt128.Zero));
    }

    /// <returns>The offers, or why they could not be read.</returns>
    public async Task<(IReadOnlyList<StorageOffer> Offers, string? Failure)> AllAsync()
    {
        if (_all is { } known)
            return (known.Offers, null);
        var answer = await client.OffersAsync();
        if (answer is not { IsOk: true, Value.Offers: { } offers })
            return ([], answer.Failure);
        _all = (offers, ports.Steady + ((1 + (offers.Count / OffersPerPoll)) * ports.Tuning.PollInterval));
        return (offers, null);
    }

    Instant DueOf(Rental rental) => !_offers.TryGetValue(rental.Key, out var known) ? default : known.Read
        + (AuditsPerRead * (rental.Use is { Answers: true } ? ports.Tuning.AuditInterval : ports.Tuning.PollInterval));
}
