using System.Text.Json.Serialization;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>What an account rents on a storage market (experimental).</summary>
/// <param name="Filter">Identifies the market.</param>
/// <param name="Address">Coins that are sent to it on the market pay the account's rent.</param>
/// <param name="BudgetUnits">The most for rent and reads in one term.</param>
/// <param name="TermSeconds">The length of a term.</param>
sealed record PurchaseView(Bytes32 Filter, string Address, UInt128 BudgetUnits, long TermSeconds)
{
    /// <summary>The address with the market's id, which is the one to give to payers.</summary>
    public string ChainAddress => CoinAddress.TryParse(Address, out var owner, out _)
        ? CoinAddress.Format(owner, ChainId.Of(Filter)) : Address;

    /// <summary>The time of the final frame that the figures are from; null if the market was not read yet.</summary>
    public Instant? AsOf { get; init; }

    /// <summary>The escrow balance.</summary>
    public UInt128 BalanceUnits { get; init; }

    /// <summary>The rent for one term at the present sizes.</summary>
    public UInt128 CostUnits { get; init; }

    /// <summary>All rent paid so far.</summary>
    public UInt128 PaidUnits { get; init; }

    /// <summary>Rent that the escrow could not pay.</summary>
    public UInt128 ArrearsUnits { get; init; }

    /// <summary>When the money is used up; null if it lasts for over 100 years.</summary>
    public Instant? MoneyEnds { get; init; }

    /// <summary>Absent while no deal has a read price, and no job has reserved money.</summary>
    public VoucherView? Vouchers { get; init; }

    public IReadOnlyList<RentedDealView> Deals { get; init; } = [];

    /// <summary>What needs an operator's attention, each with its remedy.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];
}

/// <summary>One of an account's deals on a market.</summary>
/// <param name="Name">The holder's name in the storage status.</param>
/// <param name="PriceUnits">For one TiB and one term.</param>
/// <param name="PaidBytes">What the holder has committed, up to the limit.</param>
/// <param name="LimitBytes">The most that the account pays for; 0 once the deal has ended.</param>
/// <param name="CostUnits">The rent for one term.</param>
/// <param name="ReadPriceUnits">For reading one TiB.</param>
sealed record RentedDealView(
    string Name, Bytes32 Holder, UInt128 PriceUnits, long PaidBytes, long LimitBytes, UInt128 CostUnits,
    UInt128 ReadPriceUnits);

/// <summary>What an account pays for reads and jobs (experimental).</summary>
/// <param name="TermReadUnits">Paid for reads in the current term.</param>
/// <param name="TermReadBudgetUnits">What the rent leaves of the budget for them.</param>
/// <param name="ReadUnits">Paid for reads so far, including vouchers that are not redeemed yet.</param>
/// <param name="WorkUnits">The same for jobs.</param>
/// <param name="LockedUnits">The part of the escrow balance that only vouchers can take.</param>
/// <param name="LeavesReadsUnpaid">The budget or the money is used up, so holders slow reads down.</param>
sealed record VoucherView(
    UInt128 TermReadUnits, UInt128 TermReadBudgetUnits, UInt128 ReadUnits, UInt128 WorkUnits, UInt128 LockedUnits,
    bool LeavesReadsUnpaid);

/// <summary>Joins a market, or changes the budget.</summary>
/// <param name="Market">The text of the market's file. Default: that of the joined market.</param>
/// <param name="BudgetUnits">The most for rent and reads in one term. With 0 the account drains its rented holders.
/// </param>
sealed record JoinMarketRequest(string? Market, [property: JsonRequired] UInt128 BudgetUnits);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(HexConverter), typeof(InstantConverter), typeof(UnitsConverter)])]
[JsonSerializable(typeof(PurchaseView))]
[JsonSerializable(typeof(JoinMarketRequest))]
sealed partial class PurchaseJson : JsonSerializerContext;
