using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Filters a market's offers for an account, and draws among the rest.</summary>
sealed class OfferPicker(Bytes32 account, OfferAddresses addresses, Entropy random)
{
    /// <summary>The frames until which holders are passed over.</summary>
    readonly Dictionary<Bytes32, ulong> _silent = [], _dismissed = [];

    public void OnSilent(Bytes32 holder, ulong frame) => _silent[holder] = frame + (PendingRequests.Frames / 2);

    /// <summary>Remembers drained holders for a term, so that they are drawn again only if the code needs them.
    /// </summary>
    public void Update(Portfolio portfolio)
    {
        var frame = portfolio.Position.Head.Frame;
        foreach (var rental in portfolio.Rentals.Where(static one => one.IsDraining))
            _dismissed[rental.Key] = frame + portfolio.Terms.TermFrames;
        foreach (var passed in new[] { _silent, _dismissed })
            passed.Where(one => one.Value <= frame).ToList().ForEach(one => passed.Remove(one.Key));
    }

    /// <summary>The catalog's record for an offer, without addresses in the subnets of other rented holders.</summary>
    public HolderRecord RecordOf(Portfolio portfolio, StorageOffer offer)
        => addresses.RecordOf(offer, SubnetsOf(portfolio.Rentals.Where(one => one.Key != offer.Holder)));

    /// <summary>Deals to open: the renewals of expired ones, and then drawn offers.</summary>
    public IEnumerable<(HolderRecord Holder, DealSlot Slot)> Pick(Portfolio portfolio, IReadOnlyList<StorageOffer> all)
    {
        var subnets = SubnetsOf(portfolio.Rentals);
        HashSet<Bytes32> excluded = [account, .. _silent.Keys, .. portfolio.Rentals.Select(static one => one.Key),
            .. portfolio.Demand.Holders.Select(static one => one.Record.Key)];
        var others = all.Where(offer => offer.SizeBytes >= portfolio.Terms.DealBytesMin
            && !excluded.Contains(offer.Holder) && addresses.RecordOf(offer, subnets).Addresses.Count > 0).ToHashSet();
        var renewable = portfolio.Rentals.Where(static one => one.IsRenewable).Select(static one => one.Offer);
        var priceMax = Math.Max(OfferDraw.PriceMax(all), OfferDraw.PriceOfEnough(
            others.Concat(renewable.OfType<StorageOffer>()), portfolio.Needed - portfolio.Usable));
        var vacancies = portfolio.Vacancies;
        foreach (var rental in portfolio.Rentals.Where(one => one.IsRenewable && one.Offer?.ComparedPrice <= priceMax))
        {
            vacancies--;
            if (rental.Deal is null)
                yield return (rental.Use!.Record, DealSlot.Of(rental.Offer!, rental.StoredBytes));
        }
        var kept = portfolio.Rentals.Where(static one => one.IsKept).Select(static one => one.Key).ToHashSet();
        var offers = all.Where(
            offer => kept.Contains(offer.Holder) || (offer.ComparedPrice <= priceMax && others.Contains(offer)))
            .ToList();
        var fresh = offers.FindAll(offer => !_dismissed.ContainsKey(offer.Holder));
        if (portfolio.Usable + fresh.Count(offer => !kept.Contains(offer.Holder)) >= portfolio.Needed)
            offers = fresh;
        foreach (var offer in OfferDraw.Draw(offers, kept, vacancies, random))
        {
            if (addresses.RecordOf(offer, subnets) is not { Addresses.Count: > 0 } holder)
                continue;
            subnets.UnionWith(addresses.SubnetsOf([holder]));
            yield return (holder, DealSlot.Of(offer));
        }
    }

    HashSet<string> SubnetsOf(IEnumerable<Rental> rentals) => addresses.SubnetsOf(rentals
        .Select(one => one.Use?.Record
            ?? (one is { IsKept: true, Offer: { } offer } ? addresses.RecordOf(offer, new HashSet<string>()) : null))
        .OfType<HolderRecord>());
}
