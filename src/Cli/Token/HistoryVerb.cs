namespace QuilActors.Cli.Token;

/// <summary>Prints a wallet's history.</summary>
static class HistoryVerb
{
    /// <summary>A payment's id as people see it. Nobody can make a coin whose id begins alike, and it cannot be taken
    /// for an address.</summary>
    public static string ShortId(string coin) => coin[..24];

    public static void Print(CliContext context, ParseResult parsed, HistoryList history)
    {
        var print = context.Printer(parsed);
        print.List(history.Items, PaymentJson.Default.HistoryView,
            new("FRAME", entry => $"{entry.Frame}", Right: true),
            new("SEEN", entry => print.Time(entry.Seen)),
            new("WHAT", entry => entry.Kind),
            new("AMOUNT", entry => entry.Units == 0 ? "-" : Units.Quil(entry.Units), Right: true),
            new("FEE", entry => entry.FeeUnits == 0 ? "-" : Units.Quil(entry.FeeUnits), Right: true),
            new("ID", entry => entry.Coin is { } coin ? ShortId(coin) : "-"),
            new("DETAIL", DetailOf));
        if (history.Dropped > 0)
            context.Say(parsed, $"{history.Dropped} small or old entries are no longer kept");
        if (history.Warning is { } warning)
            context.Complain($"warning: {warning}");
    }

    static string DetailOf(HistoryView entry) => entry switch
    {
        { To: { } to } => $"to {to}",
        { Order: { } order } => $"order {order}",
        { Kind: "funded" } => "into the escrow",
        { Kind: "spent" } => "by another copy of this key, with the fee",
        { Kind: "change" } => "of a payment by another copy of this key",
        { Kind: "found" } => "a payment or change; no node has shown who made it",
        { Kind: "summed" } => "the smallest receipts, which are no longer listed",
        _ => "",
    };
}
