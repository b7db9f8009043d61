using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A stripe, and what depends on it.</summary>
/// <param name="Needed">Its live blocks that no higher living stripe lists.</param>
/// <param name="IsPinned">It is retired, but a recovery point may need it.</param>
sealed record StripeUse(Stripe Stripe, IReadOnlyList<BlobRef> Needed, bool IsPinned)
{
    /// <summary>Objects are read from it.</summary>
    public bool IsInUse => Stripe.Holders is not null && Needed.Count > 0;

    /// <summary>Its pieces are repaired and moved.</summary>
    public bool IsMaintained => IsInUse || (Stripe.Holders is not null && IsPinned);

    public bool CanRetire => Stripe.Retired is null && Needed.Count == 0;

    /// <summary>Its pieces may be dropped. A retired stripe has needed blocks only if a deletion was undone, as by the
    /// repair of a forked log.</summary>
    public bool IsExpired => Stripe.Retired is not null && !IsPinned && Needed.Count == 0;

    /// <summary>Those of the stripes that exist.</summary>
    public static StripeUse[] Read(StripeCatalog catalog, IEnumerable<Bytes32> ids)
    {
        var summary = CatalogSummary.Of(catalog);
        return [.. ids.Select(catalog.Find).OfType<Stripe>()
            .Select(stripe => new StripeUse(stripe, catalog.NeededBlocks(stripe.Id), IsPinned(stripe)))];

        bool IsPinned(Stripe stripe)
            => (stripe.Order == 0 ? summary.LowestBase : summary.LowestPin) <= stripe.Retired?.Pin;
    }
}
