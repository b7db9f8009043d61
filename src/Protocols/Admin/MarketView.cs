using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A storage market at a final frame (experimental).</summary>
/// <param name="Filter">Identifies the market.</param>
/// <param name="IsOwn">Whether it is this network's own chain, and not a market that the account has joined.</param>
/// <param name="BondUnits">The bond for one TiB; 0 while the market is closed.</param>
/// <param name="TermSeconds">The time to which prices refer.</param>
/// <param name="PaidBytes">The size of all deals.</param>
sealed record MarketView(
    Bytes32 Filter, bool IsOwn, ulong Frame, UInt128 BondUnits, long TermSeconds, ulong PaidBytes)
{
    internal const int ItemsMax = 200;

    /// <summary>A command has read it without a node, and knows no deals.</summary>
    internal bool IsVisited { get; init; }

    public bool IsOpen => BondUnits > 0;

    /// <summary>The key of the holder whose deals are listed; absent at a member.</summary>
    public Bytes32? Holder { get; init; }

    public int OfferCount { get; init; }

    /// <summary>The 200 offers with the largest bonds.</summary>
    public IReadOnlyList<MarketOfferView> Offers { get; init; } = [];

    /// <summary>All deals of the own chain, or the account's deals on a joined market.</summary>
    public int DealCount { get; init; }

    /// <summary>The first 200 of these deals.</summary>
    public IReadOnlyList<MarketDealView> Deals { get; init; } = [];

    /// <summary>The members' votes to open the market.</summary>
    public IReadOnlyList<MarketVoteView> Votes { get; init; } = [];

    /// <summary>Absent unless the market's genesis asks for a fair launch.</summary>
    public LaunchView? Launch { get; init; }
}

/// <summary>The tickets of a fair launch.</summary>
/// <param name="Tickets">The number of all tickets that were paid.</param>
/// <param name="TicketUnits">What they were paid.</param>
/// <param name="PayUnits">What the next one gets.</param>
/// <param name="TriesPerTicket">The mean number of tries for one winner.</param>
/// <param name="BurnedUnits">The emission that no ticket has collected, or that was forfeited.</param>
/// <param name="PartyPercent">An estimate of the share of the tickets that 100 further cores would win; only with a
/// secure profile.</param>
sealed record LaunchView(
    ulong Tickets, UInt128 TicketUnits, UInt128 PayUnits, ulong TriesPerTicket, UInt128 BurnedUnits, int? PartyPercent)
{
    /// <summary>The chain is below level 9, so deals earn emission, and the members get a tenth of it.</summary>
    public bool PaysDeals { get; init; }
}

/// <summary>A holder's offer.</summary>
/// <param name="SizeBytes">0 if the holder is leaving.</param>
/// <param name="PriceUnits">For one TiB and one term.</param>
/// <param name="ReadPriceUnits">For reading one TiB.</param>
/// <param name="Cores">0 if the holder runs no jobs.</param>
/// <param name="FuelPriceUnits">For 10^12 fuel.</param>
sealed record MarketOfferView(
    Bytes32 Holder, IReadOnlyList<string> Addresses, ulong SizeBytes, UInt128 PriceUnits, UInt128 BondUnits,
    UInt128 ReadPriceUnits, int Cores, UInt128 FuelPriceUnits);

/// <summary>A deal between an account and a holder, which are named by their public keys.</summary>
/// <param name="State">One of: empty, active, unproved, arrears, ended.</param>
/// <param name="CostUnits">The rent for one term.</param>
/// <param name="ReadUnits">What the holder has redeemed for reads.</param>
/// <param name="WorkUnits">What it has redeemed for jobs.</param>
sealed record MarketDealView(
    Bytes32 Account, Bytes32 Holder, string State, ulong PaidBytes, ulong LimitBytes, UInt128 CostUnits,
    UInt128 ReadUnits, UInt128 WorkUnits);

/// <summary>A member's vote to open the market with this bond for one TiB.</summary>
/// <param name="IsOwn">Whether it is this node's.</param>
sealed record MarketVoteView(string Member, bool IsOwn, UInt128 BondUnits);

/// <summary>Votes to open the market.</summary>
/// <param name="BondUnits">The bond for one TiB.</param>
sealed record OpenMarketRequest([property: JsonRequired] UInt128 BondUnits);

/// <summary>The public description of this network's market.</summary>
/// <param name="Text">The content of market.json.</param>
sealed record MarketFileView(string Text);

/// <summary>The money of an account or holder on a market, at a final frame.</summary>
/// <param name="Coins">The ids of its coins, largest first.</param>
/// <param name="CoinUnits">Their sum.</param>
/// <param name="EscrowUnits">The escrow balance, without the bond.</param>
/// <param name="ClaimableUnits">The part of it that can be withdrawn.</param>
sealed record MarketBalanceView(
    Bytes32 Address, ulong Frame, IReadOnlyList<Bytes32> Coins, UInt128 CoinUnits, UInt128 EscrowUnits,
    UInt128 ClaimableUnits, UInt128 BondUnits, UInt128 FundedUnits, UInt128 WithdrawnUnits, UInt128 RentPaidUnits,
    UInt128 RentEarnedUnits, UInt128 VouchersPaidUnits, UInt128 VouchersEarnedUnits, UInt128 FeeUnits)
{
    /// <summary>The address with its chain's id, which is the one to give to payers.</summary>
    public string? ChainAddress { get; init; }

    /// <summary>Why not all coins are counted.</summary>
    public string? Warning { get; init; }

    /// <summary>In the output of a transfer or claim, its final order.</summary>
    public OrderView? Order { get; init; }

    internal string ShownAddress => ChainAddress ?? Ledger.CoinAddress.Format(Address);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(HexConverter), typeof(UnitsConverter)])]
[JsonSerializable(typeof(MarketView))]
[JsonSerializable(typeof(MarketBalanceView))]
[JsonSerializable(typeof(SeatsView))]
[JsonSerializable(typeof(SigningKeyView))]
[JsonSerializable(typeof(SeatRecoveryRequest))]
[JsonSerializable(typeof(OpenConsensusRequest))]
[JsonSerializable(typeof(OpenMarketRequest))]
[JsonSerializable(typeof(MarketFileView))]
sealed partial class MarketJson : JsonSerializerContext;
