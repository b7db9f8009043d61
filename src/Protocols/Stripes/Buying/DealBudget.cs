using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A deal that shares the budget.</summary>
/// <param name="Limit">Zero for a deal that is not open yet.</param>
/// <param name="Least">What the holder stores. A lower limit would let it delete the pieces.</param>
/// <param name="Most">What it can take.</param>
sealed record DealSlot(Bytes32 Holder, ulong Price, ulong Limit, ulong Least, ulong Most)
{
    /// <summary>For a deal that is not open yet.</summary>
    public ulong ReadPrice { get; init; }

    public static DealSlot Of(StorageOffer offer, ulong stored = 0)
        => new(offer.Holder, offer.Price, 0, stored, offer.SizeBytes) { ReadPrice = offer.ReadPrice };

    public ulong LimitAt(ulong level) => Math.Min(MarketTerms.DealBytesMax, Math.Max(Least, Math.Min(level, Most)));
}

/// <summary>Divides an account's money among its deals by water-filling: all get the same limit, as far as their
/// holders allow. The chain pays no holder beyond its limit, so the limits enforce the budget.</summary>
/// <param name="Funds">What the escrow can reserve for these deals.</param>
sealed record DealBudget(
    MarketTerms Terms, UInt128 Budget, UInt128 Funds, UInt128 Deposit, IReadOnlyList<DealSlot> Slots)
{
    /// <summary>The most that a term's rent for all limits may be.</summary>
    public UInt128 Money => UInt128.Min(Budget, Funds);

    /// <summary>Adds a deal; null if the money does not cover it.</summary>
    public DealBudget? With(DealSlot slot)
        => Funds >= Deposit && (this with { Funds = Funds - Deposit, Slots = [.. Slots, slot] }) is var next
            && next.CostAt(Terms.DealBytesMin) <= next.Money ? next : null;

    /// <summary>The size up to which holders get new data.</summary>
    /// <param name="otherRent">That of deals outside the slots.</param>
    public ulong NewDataLevel(UInt128 otherRent)
    {
        var money = UInt128.Min(Budget - UInt128.Min(Budget, otherRent), Funds);
        // Using less of a minimum deal saves no money, so the share for repairs is kept in bytes instead.
        var least = CostAt(Terms.DealBytesMin) <= money ? Terms.DealBytesMin : 0;
        return Math.Max(LevelFor(money - (money / HolderQuota.RepairShare)), least - (least / HolderQuota.RepairShare));
    }

    /// <summary>The limits to change now. A raise waits until the reductions that pay for it have taken effect, and
    /// small differences are left alone.</summary>
    /// <param name="wanted">The limit that each deal should have if the money allows.</param>
    public IEnumerable<(DealSlot Slot, ulong Limit)> Changes(ulong wanted)
    {
        var level = Math.Max(Terms.DealBytesMin, Math.Min(wanted, LevelFor(Money)));
        var raises = Slots.Where(slot => slot.Limit < slot.Least || 8 * slot.Limit < 7 * slot.LimitAt(level)).ToList();
        var total = Cost(static slot => slot.Limit);
        var isTight = total > Budget
            || (raises.Count > 0 && Cost(slot => raises.Contains(slot) ? slot.LimitAt(level) : slot.Limit) > Money);
        foreach (var slot in Slots)
        {
            var target = slot.LimitAt(level);
            if (target < slot.Limit && (isTight || 2 * slot.Limit > 3 * slot.LimitAt(Math.Max(level, wanted))))
                yield return (slot, target);
            else if (raises.Contains(slot)
                && total + RentOf(slot, target) - RentOf(slot, slot.Limit) is var raised && raised <= Money)
            {
                total = raised;
                yield return (slot, target);
            }
        }
    }

    ulong LevelFor(UInt128 money)
    {
        var (low, high) = (0UL, MarketTerms.DealBytesMax);
        while (low < high)
        {
            var level = high - ((high - low) / 2);
            (low, high) = CostAt(level) <= money ? (level, high) : (low, level - 1);
        }
        return low;
    }

    UInt128 CostAt(ulong level) => Cost(slot => slot.LimitAt(level));

    UInt128 Cost(Func<DealSlot, ulong> limit)
        => Slots.Aggregate(UInt128.Zero, (sum, slot) => sum + RentOf(slot, limit(slot)));

    UInt128 RentOf(DealSlot slot, ulong bytes) => Terms.RentPerTerm(bytes, slot.Price);
}
