using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>What an account rents on a storage market (experimental).</summary>
/// <param name="Filter">Identifies the market.</param>
/// <param name="Address">Coins that are sent to it on the market pay the account's rent.</param>
/// <param name="BudgetUnits">The most rent for one term.</param>
/// <param name="TermSeconds">The length of a term.</param>
sealed record PurchaseView(Bytes32 Filter, string Address, UInt128 BudgetUnits, long TermSeconds)
{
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
sealed record RentedDealView(
    string Name, Bytes32 Holder, UInt128 PriceUnits, long PaidBytes, long LimitBytes, UInt128 CostUnits);

/// <summary>Joins a market, or changes the budget.</summary>
/// <param name="Market">The text of the market's file. Default: that of the joined market.</param>
/// <param name="BudgetUnits">The most rent for one term. With 0 the account drains its rented holders.</param>
sealed record JoinMarketRequest(string? Market, [property: JsonRequired] UInt128 BudgetUnits);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(HexConverter), typeof(InstantConverter), typeof(UnitsConverter)])]
[JsonSerializable(typeof(PurchaseView))]
[JsonSerializable(typeof(JoinMarketRequest))]
sealed partial class PurchaseJson : JsonSerializerContext;
