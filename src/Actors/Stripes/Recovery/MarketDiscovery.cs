using QuilActors.Actors.Market;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Finds the holders of an account that is to be restored, from its deals on a market.</summary>
static class MarketDiscovery
{
    /// <exception cref="RecoveryException">The market does not answer, or there is no holder to ask.</exception>
    public static async Task<RestoreRequest> CompleteAsync(RestoreRequest request, IMarketClient client)
    {
        var (addresses, found) = (OfferAddresses.Of(request.Market!), new List<HolderRecord>());
        var owned = Require(await client.AccountAsync(new OwnerKey(request.Phrase.Span).PublicKey)).Escrow.Certificate;
        var account = owned?.Account ?? new AccountKey(request.Phrase.Span).PublicKey;
        var position = Require(await client.AccountAsync(account));
        foreach (var keys in position.Deals.Select(static deal => deal.Holder).Chunk(MarketQuery.RangesMax))
        {
            found.AddRange(Require(await client.OffersAsync(keys)).Offers
                .Select(offer => addresses.RecordOf(offer, new HashSet<string>()))
                .Where(static holder => holder.Addresses.Count > 0));
        }
        return found.Count + request.Holders.Count > 0
            ? request with { Holders = [.. found, .. request.Holders], EpochMin = position.Escrow.Epoch }
            : throw new RecoveryException(RecoveryFault.NotFound, "the market names no holder for this phrase",
                "compare every word, check that this is the account's market, or name a holder with --holder")
            { HasNoDeals = position.Deals.All(static deal => deal.End != DealEnd.None) };
    }

    static T Require<T>(MarketResult<T> answer) where T : class => answer.Value
        ?? throw new RecoveryException(RecoveryFault.Unavailable, answer.Failure!,
            "try again later, or name a holder with --holder instead of --market");
}
