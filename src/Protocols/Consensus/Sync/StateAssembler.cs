using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Collects a sequence of <see cref="StatePage"/>, and hashes only the records that remain.</summary>
sealed class StateAssembler
{
    readonly Dictionary<Bytes32, Coin> _coins = [];
    readonly Dictionary<Bytes32, ChainDeal> _deals = [];
    readonly Dictionary<Bytes32, Escrow> _escrows = [];
    readonly Dictionary<Bytes32, StorageOffer> _offers = [];
    readonly Dictionary<Bytes32, Validator> _validators = [];
    readonly Dictionary<Bytes32, SigningKey> _keys = [];
    MarketTotals? _totals;

    /// <summary>What is stored of a node besides its pages.</summary>
    public static FrameNode WithoutRecords(FrameNode node)
        => WithRecords(node, CoinRules.None, MarketState.None, node.State.Validators.WithRecords([], []));

    public void Add(StatePage page)
    {
        _totals = page.Totals;
        Apply<Coin>(_coins, page.Coins);
        Apply<ChainDeal>(_deals, page.Deals);
        Apply<Escrow>(_escrows, page.Escrows);
        Apply<StorageOffer>(_offers, page.Offers);
        Apply<Validator>(_validators, page.Validators);
        Apply<SigningKey>(_keys, page.SigningKeys);
    }

    /// <summary>Moves the collected records into the node. Without pages, the node is complete already.</summary>
    public FrameNode Complete(FrameNode node)
    {
        if (_totals is not { } totals)
            return node;
        _totals = null;
        var market = MarketState.Of(totals, Take(_deals), Take(_escrows), Take(_offers));
        var validators = node.State.Validators.WithRecords(Take(_validators), Take(_keys));
        return WithRecords(node, CoinRules.None.WithAll(Take(_coins), static coin => coin.Id), market, validators);
    }

    public ChainStart Complete(ChainStart start) => start with { Root = Complete(start.Root) };

    static FrameNode WithRecords(FrameNode node, MerkleMap<Coin> coins, MarketState market, ValidatorState validators)
    {
        var state = node.State.With(market).With(validators);
        return node.With(state.With(state.ExecutedUpTo, state.Shards, state.Ring, state.Scores, state.Seen, coins));
    }

    static void Apply<T>(Dictionary<Bytes32, T> records, IReadOnlyList<(Bytes32 Key, T? Value)> changes)
        where T : class
    {
        foreach (var (key, value) in changes)
        {
            if (value is null)
                records.Remove(key);
            else
                records[key] = value;
        }
    }

    static T[] Take<T>(Dictionary<Bytes32, T> records)
    {
        var values = records.Values.ToArray();
        Array.Sort(records.Keys.ToArray(), values);
        records.Clear();
        records.TrimExcess();
        return values;
    }
}
