using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ledger;

/// <summary>An index of coins by owner. It is rebuilt only when the coins have changed, not for each query.</summary>
sealed class CoinIndex(ConsensusProfile profile)
{
    MerkleMap<Coin>? _coins;
    ILookup<Bytes32, Coin> _byOwner = Array.Empty<Coin>().ToLookup(static coin => coin.Owner);
    UInt128 _circulating;

    public CoinList Of(Bytes32 owner, ChainState state)
    {
        if (!ReferenceEquals(_coins, state.Coins))
        {
            _coins = state.Coins;
            _byOwner = _coins.ToLookup(static coin => coin.Owner);
            _circulating = _coins.Aggregate(UInt128.Zero, static (sum, coin) => checked(sum + coin.Amount));
        }
        return new CoinList(state.ExecutedUpTo, [.. _byOwner[owner]],
            state.Scores.GetValueOrDefault(owner)?.Confirmed ?? 0, _circulating)
        {
            Fees = profile.FeesAt(state),
            IsKnown = _byOwner.Contains(owner) || state.Scores.ContainsKey(owner)
                || state.Ring.Find(Bytes32.Zero, owner) is not null,
        };
    }
}
