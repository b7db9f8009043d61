using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>Asks for ranges of a market's three maps at the newest final frame.</summary>
/// <param name="CoinOwner">The address whose largest coins are wanted; zero for none.</param>
sealed record MarketQuery(
    IReadOnlyList<MapKeys> Escrows, IReadOnlyList<MapKeys> Offers, IReadOnlyList<MapKeys> Deals,
    Bytes32 CoinOwner = default) : ICanonical<MarketQuery>
{
    /// <summary>Ranges of each map.</summary>
    public const int RangesMax = 256, AccountsMax = RangesMax - 1;

    /// <summary>Records of each map in one answer, and thus of a page.</summary>
    public const int RecordsMax = 2_048;

    public const int CoinsMax = 16;

    /// <summary>Ranges of the validators' registry. If set, the answer also has the seats. Nodes from before open
    /// consensus refuse such a query.</summary>
    public IReadOnlyList<MapKeys>? Validators { get; init; }

    /// <summary>If set, the answer has a page of the owner's coins, and not just the largest.</summary>
    public CoinQuery? Coins { get; init; }

    public static MarketQuery OfCoins(Bytes32 owner, CoinQuery coins)
        => new([MapKeys.Only(owner)], [], [], owner) { Coins = coins };

    /// <summary>The same query for a chain with open consensus, which also asks for the owner's record as a validator.
    /// </summary>
    public MarketQuery WithSeats() => this with
    { Validators = Validators ?? (CoinOwner.IsZero || Coins is not null ? [] : [MapKeys.Only(CoinOwner)]) };

    public static MarketQuery OfValidators(IEnumerable<Bytes32> owners)
        => new([], [], []) { Validators = [.. owners.Distinct().Select(MapKeys.Only)] };

    public static MarketQuery OfAccount(Bytes32 key)
    {
        var address = ChainHashes.AddressOf(key);
        var deals = MapKeys.WithPrefix(address, ChainDeal.AccountPrefixBits / 8);
        return new([MapKeys.Only(address)], [], [deals], address);
    }

    public static MarketQuery OfHolder(Bytes32 key, IEnumerable<Bytes32> accounts)
    {
        var (address, asked) = (ChainHashes.AddressOf(key), accounts.Distinct().ToList());
        return new([.. asked.Prepend(key).Select(static one => MapKeys.Only(ChainHashes.AddressOf(one)))],
            [MapKeys.Only(address)],
            [.. asked.Select(account => MapKeys.Only(ChainDeal.KeyOf(account, key)))], address);
    }

    public static MarketQuery OfOffers(IEnumerable<Bytes32> holders)
        => new([], [.. holders.Distinct().Select(static key => MapKeys.Only(ChainHashes.AddressOf(key)))], []);

    public void Write(CanonicalWriter writer)
    {
        foreach (var ranges in (IReadOnlyList<MapKeys>[])[Escrows, Offers, Deals])
            WriteRanges(writer, ranges);
        writer.B32(CoinOwner);
        if (Validators is not null)
            WriteRanges(writer, Validators);
    }

    public static MarketQuery Read(ref CanonicalReader reader)
        => new(ReadRanges(ref reader), ReadRanges(ref reader), ReadRanges(ref reader), reader.B32())
        { Validators = reader.Remaining > 0 ? ReadRanges(ref reader) : null };

    static void WriteRanges(CanonicalWriter writer, IReadOnlyList<MapKeys> ranges)
    {
        writer.Count(ranges.Count);
        foreach (var (from, to) in ranges)
        {
            writer.B32(from);
            writer.B32(to);
        }
    }

    static MapKeys[] ReadRanges(ref CanonicalReader reader)
        => reader.List(RangesMax, 2 * Bytes32.Length, static (ref r) => new MapKeys(r.B32(), r.B32()));
}

/// <summary>Asks for the <see cref="SeatTrail"/> from the seats that a client trusts to a later frame.</summary>
sealed record TrailQuery(ulong From, IReadOnlyList<Bytes32> Keys, ulong To) : ICanonical<TrailQuery>
{
    public void Write(CanonicalWriter writer)
    {
        writer.U64(From);
        Canonical.WriteHashes(writer, Keys);
        writer.U64(To);
    }

    public static TrailQuery Read(ref CanonicalReader reader)
        => new(reader.U64(), Canonical.ReadHashes(ref reader, ValidatorTerms.SeatsMax), reader.U64());
}
