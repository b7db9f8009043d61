using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Running totals over the stripes that are not simply complete, in use and of the current code.</summary>
sealed class StripeCensus
{
    readonly Dictionary<Bytes32, Entry> _entries = [];
    readonly Dictionary<StripeHealthView, long> _health = [];
    readonly Dictionary<Bytes32, long> _dependents = [];
    long _unused, _outdatingPins;

    public SortedSet<Bytes32> Unreadable { get; } = [];

    public long Degraded => _health.Where(static one => one.Key.Available < one.Key.Total).Sum(static one => one.Value);

    public long RetiredBytes { get; private set; }

    /// <summary>Deleted or rewritten data is kept only because of older recovery points, or one of those has become
    /// unreadable. Either calls for a new one.</summary>
    public bool NeedsRecoveryPoint => _outdatingPins > 0;

    /// <summary>The stripes that no object is read from.</summary>
    public IEnumerable<Bytes32> Unused => _entries.Where(static one => one.Value.Health is null).Select(one => one.Key);

    public long InUse(CatalogSummary catalog) => Math.Max(0, catalog.Stripes - _unused);

    /// <summary>How many stripes still rely on a holder that is draining or unreachable.</summary>
    public long DependentsOf(Bytes32 holder) => _dependents.GetValueOrDefault(holder);

    public StripeHealthView? Weakest(CatalogSummary catalog)
    {
        var present = _health.Where(static one => one.Value > 0).Select(static one => one.Key);
        if (catalog.Stripes > _entries.Count && catalog.Code is { } code)
            present = present.Append(new StripeHealthView(code.N, code.K, code.N));
        return present.MinBy(static health => health.Available - health.Needed);
    }

    /// <param name="holders">The draining or unreachable holders that it relies on.</param>
    public void Add(StripeUse use, int available, ErasureCode? code, Bytes32[] holders)
    {
        var stripe = use.Stripe;
        if (use.IsInUse && stripe.Code == code && available == stripe.Code.N && holders.Length == 0)
            return;
        if (use.IsInUse && available < stripe.K)
            Unreadable.Add(stripe.Id);
        var isRetiredData = stripe is { Retired: not null, Order: > 0 };
        var outdatesPins = use.IsPinned && (isRetiredData || (use.IsMaintained && available < stripe.K));
        Count(_entries[stripe.Id] = new Entry(use.IsInUse ? new(available, stripe.K, stripe.Code.N) : null,
            isRetiredData ? stripe.PieceLength * stripe.Code.N : 0, outdatesPins, holders), 1);
    }

    public void Remove(Bytes32 id)
    {
        Unreadable.Remove(id);
        if (_entries.Remove(id, out var entry))
            Count(entry, -1);
    }

    void Count(Entry entry, int sign)
    {
        if (entry.Health is { } health) _health[health] = _health.GetValueOrDefault(health) + sign;
        else _unused += sign;
        RetiredBytes += sign * entry.RetiredBytes;
        _outdatingPins += entry.OutdatesPins ? sign : 0;
        foreach (var holder in entry.Holders)
            _dependents[holder] = DependentsOf(holder) + sign;
    }

    readonly record struct Entry(StripeHealthView? Health, int RetiredBytes, bool OutdatesPins, Bytes32[] Holders);
}
