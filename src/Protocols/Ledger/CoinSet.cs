using System.Collections;
using System.Collections.Immutable;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>The coins of one owner in a <see cref="CoinIndex"/>: the largest first, and equal ones by id.</summary>
sealed class CoinSet : IReadOnlyList<Coin>
{
    readonly ImmutableSortedSet<Coin> _coins;

    CoinSet(ImmutableSortedSet<Coin> coins, UInt128 units) => (_coins, Units) = (coins, units);

    public static CoinSet None { get; } = new(ImmutableSortedSet.Create<Coin>(Comparer<Coin>.Create(
        static (left, right) => left.Amount == right.Amount
            ? left.Id.CompareTo(right.Id) : right.Amount.CompareTo(left.Amount))), 0);

    public int Count => _coins.Count;

    /// <summary>Their total value.</summary>
    public UInt128 Units { get; }

    /// <summary>The same coins by id. They are sorted when the first one is read.</summary>
    public IReadOnlyList<Coin> ById => new Sorted(this);

    public Coin this[int index] => _coins[index];

    /// <summary>The coins that follow one with this amount and id, which need not exist any more.</summary>
    public IEnumerable<Coin> After(UInt128 amount, Bytes32 id)
    {
        var index = _coins.IndexOf(new Coin(id, amount, Bytes32.Zero, 0, 0));
        for (index = index < 0 ? ~index : index + 1; index < Count; index++)
            yield return _coins[index];
    }

    public CoinSet With(List<(Coin Coin, bool IsNew)> changes)
    {
        var (coins, units) = (_coins.ToBuilder(), Units);
        // A coin that is replaced must leave first.
        foreach (var (coin, isNew) in changes)
        {
            if (!isNew && coins.Remove(coin))
                units -= coin.Amount;
        }
        foreach (var (coin, isNew) in changes)
        {
            if (isNew && coins.Add(coin))
                units = checked(units + coin.Amount);
        }
        return new CoinSet(coins.ToImmutable(), units);
    }

    public IEnumerator<Coin> GetEnumerator() => _coins.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    sealed class Sorted(CoinSet coins) : IReadOnlyList<Coin>
    {
        public int Count => coins.Count;

        IReadOnlyList<Coin> Items => field ??= [.. coins.OrderBy(static coin => coin.Id)];

        public Coin this[int index] => Items[index];

        public IEnumerator<Coin> GetEnumerator() => Items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
