using System.Text.Json.Serialization;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>What a payment would cost if it were made now and alone. Payments that wait share a request and its fee.
/// </summary>
/// <param name="Units">What the payee would get.</param>
/// <param name="FeeUnits">What its requests would burn.</param>
sealed record QuoteView(UInt128 Units, UInt128 FeeUnits);

/// <summary>A final change of a wallet's money.</summary>
/// <param name="Kind">One of: received (from somebody else), sent, claimed (earnings or escrow became a coin), fee (of
/// an order that paid nobody), funded (coins went into the escrow), spent (by a request that is no traced order of this
/// wallet), change (of such a request), found (a payment or change), summed (small receipts).</param>
/// <param name="Frame">The frame that made it, or else the one in which it was noticed.</param>
/// <param name="Seen">When the wallet noticed it.</param>
/// <param name="To">The payee's address with its chain's id.</param>
/// <param name="Order">The order that caused it.</param>
sealed record HistoryView(
    string Kind, UInt128 Units, UInt128 FeeUnits, ulong Frame, Instant Seen, string? To, long? Order)
{
    /// <summary>The id of the coin in hex, by which payer and payee know a payment.</summary>
    public string? Coin { get; init; }

    public static HistoryView Of(HistoryEntry entry, ChainId chain) => new(
        $"{entry.Kind}".ToLowerInvariant(), entry.Units, entry.Fee, entry.Frame, entry.Seen,
        entry.To is { } to ? CoinAddress.Format(to, chain) : null, entry.Order == 0 ? null : entry.Order)
    { Coin = entry.Coin?.ToString() };
}

/// <summary>A wallet's history.</summary>
/// <param name="Items">At most 1,000 entries, newest first.</param>
/// <param name="Dropped">The number of older entries that are no longer kept.</param>
/// <param name="Warning">Why it may be incomplete.</param>
sealed record HistoryList(IReadOnlyList<HistoryView> Items, long Dropped, string? Warning = null)
{
    public static HistoryList Of(History history, ChainId chain, string? warning = null)
        => new([.. history.Entries.Reverse().Select(entry => HistoryView.Of(entry, chain))], history.Dropped, warning);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(UnitsConverter), typeof(InstantConverter)])]
[JsonSerializable(typeof(QuoteView))]
[JsonSerializable(typeof(HistoryList))]
sealed partial class PaymentJson : JsonSerializerContext;
