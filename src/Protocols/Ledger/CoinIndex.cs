using System.Collections.Immutable;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>The coins of one state by owner. It is immutable, and shares what has not changed with the index from which
/// it was derived.</summary>
sealed class CoinIndex
{
    readonly MerkleMap<Coin>? _coins;

    // Sorted, because a payer could choose owners that collide in a hash table.
    readonly ImmutableSortedDictionary<Bytes32, CoinSet> _byOwner;

    CoinIndex(MerkleMap<Coin>? coins, ImmutableSortedDictionary<Bytes32, CoinSet> byOwner, UInt128 circulating)
        => (_coins, _byOwner, Circulating) = (coins, byOwner, circulating);

    public static CoinIndex Empty { get; } = new(null, ImmutableSortedDictionary<Bytes32, CoinSet>.Empty, 0);

    /// <summary>The value of all coins.</summary>
    public UInt128 Circulating { get; }

    public CoinSet Of(Bytes32 owner) => _byOwner.GetValueOrDefault(owner, CoinSet.None);

    /// <summary>The index of another state, which may be older or on another branch. The time depends on the number of
    /// coins that differ.</summary>
    public CoinIndex At(MerkleMap<Coin> coins)
    {
        if (_coins?.Root == coins.Root)
            return this;
        var changes = Changes(coins);
        changes.Sort(static (left, right) => left.Coin.Owner.CompareTo(right.Coin.Owner));
        var (byOwner, circulating) = (_byOwner.ToBuilder(), Circulating);
        for (int from = 0, to = 0; from < changes.Count; from = to)
        {
            var owner = changes[from].Coin.Owner;
            while (to < changes.Count && changes[to].Coin.Owner == owner)
                to++;
            var before = Of(owner);
            var after = before.With(changes[from..to]);
            circulating = checked(circulating - before.Units + after.Units);
            if (after.Count == 0)
                byOwner.Remove(owner);
            else
                byOwner[owner] = after;
        }
        return new CoinIndex(coins, byOwner.ToImmutable(), circulating);
    }

    List<(Coin Coin, bool IsNew)> Changes(MerkleMap<Coin> coins)
    {
        if (_coins is null)
            return [.. coins.Select(static coin => (coin, true))];
        List<(Coin, bool)> changes = [];
        foreach (var (id, coin) in coins.ChangesSince(_coins))
        {
            // Another branch can have made the same coin in another frame.
            if (_coins.Find(id) is { } old)
                changes.Add((old, false));
            if (coin is not null)
                changes.Add((coin, true));
        }
        return changes;
    }
}
