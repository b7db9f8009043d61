namespace QuilActors.Protocols.Stripes;

/// <summary>An immutable copy of the parts of a <see cref="StripeCatalog"/> that do not grow with the data.</summary>
sealed record CatalogSummary(
    object? Identity, ErasureCode? Code, IReadOnlyList<HolderRecord> Holders, IReadOnlyList<StoragePin> Pins,
    long Stripes, long StripedBytes, long UnstripedBytes, MarketChoice? Market = null, AccountFence? Fence = null)
{
    public static CatalogSummary Empty { get; } = new(null, null, [], [], 0, 0, 0);

    /// <summary>Whether the steward rents the holders that the code lacks.</summary>
    public bool Rents => Market is not null && Market.Budget > 0;

    public ulong? LowestPin => Pins is [var first, ..] ? first.Number : null;

    /// <summary>Takes the place of <see cref="LowestPin"/> for the stripes of segments.</summary>
    public ulong? LowestBase => Pins.Min(static pin => (ulong?)pin.Oldest);

    public ulong HighestPin => Pins is [.., var last] ? last.Number : 0;

    public static CatalogSummary Of(StripeCatalog catalog) => new(catalog.Identity, catalog.Code, catalog.Holders,
        catalog.Pins, catalog.StripeCount, catalog.StripedBytes, catalog.UnstripedBytes, catalog.Market, catalog.Fence);
}
