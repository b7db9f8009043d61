using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Changes to the records of a chain state: the maps that grow with its users. A null value removes a record.
/// </summary>
sealed record StatePage(MarketTotals Totals) : ICanonical<StatePage>
{
    /// <summary>About 400 kB of deals.</summary>
    public const int RecordsMax = 1_024;

    /// <summary>Marks the second version, with validators, where the first has its number of coins.</summary>
    const uint SecondVersion = uint.MaxValue;

    public IReadOnlyList<(Bytes32 Key, Coin? Value)> Coins { get; init; } = [];

    public IReadOnlyList<(Bytes32 Key, ChainDeal? Value)> Deals { get; init; } = [];

    public IReadOnlyList<(Bytes32 Key, Escrow? Value)> Escrows { get; init; } = [];

    public IReadOnlyList<(Bytes32 Key, StorageOffer? Value)> Offers { get; init; } = [];

    public IReadOnlyList<(Bytes32 Key, Validator? Value)> Validators { get; init; } = [];

    public IReadOnlyList<(Bytes32 Key, SigningKey? Value)> SigningKeys { get; init; } = [];

    public int Records
        => Coins.Count + Deals.Count + Escrows.Count + Offers.Count + Validators.Count + SigningKeys.Count;

    public static int RecordsOf(ChainState state)
        => state.Coins.Count + state.Market.Deals.Count + state.Market.Escrows.Count + state.Market.Offers.Count
            + state.Validators.Registry.Count + state.Validators.Keys.Count;

    /// <summary>A state that fits into one page is stored in one piece, as every state is at lower levels.</summary>
    public static bool IsNeededFor(ChainState state, int pageRecords)
        => state.Level >= ChainLevel.Market && RecordsOf(state) > pageRecords;

    /// <summary>The pages that turn one state's records into another's; at least one.</summary>
    /// <param name="older">Null for a full copy.</param>
    public static IEnumerable<StatePage> Between(ChainState? older, ChainState state, int pageRecords)
    {
        var (before, after) = (older?.Market ?? MarketState.None, state.Market);
        var empty = new StatePage(after.Totals);
        var coins = state.Coins.ChangesSince(older?.Coins ?? CoinRules.None).Chunk(pageRecords);
        var deals = after.Deals.ChangesSince(before.Deals).Chunk(pageRecords);
        var escrows = after.Escrows.ChangesSince(before.Escrows).Chunk(pageRecords);
        var offers = after.Offers.ChangesSince(before.Offers).Chunk(pageRecords);
        var known = older?.Validators ?? ValidatorState.None;
        var validators = state.Validators.Registry.ChangesSince(known.Registry).Chunk(pageRecords);
        var keys = state.Validators.Keys.ChangesSince(known.Keys).Chunk(pageRecords);
        return coins.Select(some => empty with { Coins = some })
            .Concat(deals.Select(some => empty with { Deals = some }))
            .Concat(escrows.Select(some => empty with { Escrows = some }))
            .Concat(offers.Select(some => empty with { Offers = some }))
            .Concat(validators.Select(some => empty with { Validators = some }))
            .Concat(keys.Select(some => empty with { SigningKeys = some })).DefaultIfEmpty(empty);
    }

    public void Write(CanonicalWriter writer)
    {
        Totals.Write(writer);
        if (Validators.Count + SigningKeys.Count > 0)
        {
            writer.U32(SecondVersion);
            WriteChanges<Validator>(writer, Validators);
            WriteChanges<SigningKey>(writer, SigningKeys);
        }
        WriteChanges<Coin>(writer, Coins);
        WriteChanges<ChainDeal>(writer, Deals);
        WriteChanges<Escrow>(writer, Escrows);
        WriteChanges<StorageOffer>(writer, Offers);
    }

    public static StatePage Read(ref CanonicalReader reader)
    {
        var totals = MarketTotals.Read(ref reader);
        var ahead = reader;
        var isSecond = ahead.U32() == SecondVersion;
        if (isSecond)
            reader = ahead;
        return new StatePage(totals)
        {
            Validators = isSecond ? ReadChanges<Validator>(ref reader) : [],
            SigningKeys = isSecond ? ReadChanges<SigningKey>(ref reader) : [],
            Coins = ReadChanges<Coin>(ref reader),
            Deals = ReadChanges<ChainDeal>(ref reader),
            Escrows = ReadChanges<Escrow>(ref reader),
            Offers = ReadChanges<StorageOffer>(ref reader),
        };
    }

    static void WriteChanges<T>(CanonicalWriter writer, IReadOnlyList<(Bytes32 Key, T? Value)> changes)
        where T : class, ICanonical<T>
    {
        writer.Count(changes.Count);
        foreach (var (key, value) in changes)
        {
            writer.B32(key);
            writer.Flag(value is not null);
            value?.Write(writer);
        }
    }

    static (Bytes32 Key, T? Value)[] ReadChanges<T>(ref CanonicalReader reader) where T : class, ICanonical<T>
        => reader.List<(Bytes32, T?)>(
            RecordsMax, Bytes32.Length + 1, static (ref r) => (r.B32(), r.Flag() ? T.Read(ref r) : null));
}

/// <summary>The consecutive journal events that hold a state's records: a full copy, then the changes since.</summary>
/// <param name="Records">The records in them, including replaced ones.</param>
sealed record StatePageRange(long First, long Last, long Records)
{
    /// <summary>Whether to start over with a full copy. The changes then outnumber the live records, so copying at
    /// most doubles what is written, and recovery reads about twice the state at most. A page counts as a record.
    /// </summary>
    public bool NeedsCompaction(ChainState state) => Records + (Last - First) > 2L * StatePage.RecordsOf(state);
}
