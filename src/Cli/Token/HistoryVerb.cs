namespace QuilActors.Cli.Token;

/// <summary>Prints a wallet's history.</summary>
static class HistoryVerb
{
    public static void Print(CliContext context, ParseResult parsed, HistoryList history)
    {
        var print = context.Printer(parsed);
        print.List(history.Items, PaymentJson.Default.HistoryView,
            new("FRAME", entry => $"{entry.Frame}", Right: true),
            new("SEEN", entry => print.Time(entry.Seen)),
            new("WHAT", entry => entry.Kind),
            new("AMOUNT", entry => entry.Units == 0 ? "-" : Units.ExactQuil(entry.Units), Right: true),
            new("FEE", entry => entry.FeeUnits == 0 ? "-" : Units.ExactQuil(entry.FeeUnits), Right: true),
            new("DETAIL", DetailOf));
        if (history.Dropped > 0)
            context.Say(parsed, $"{history.Dropped} older entries are no longer kept");
        if (history.Warning is { } warning)
            context.Complain($"warning: {warning}");
    }

    static string DetailOf(HistoryView entry) => entry switch
    {
        { To: { } to } => $"to {to}",
        { Order: { } order } => $"order {order}",
        { Kind: "funded" } => "into the escrow",
        { Kind: "spent" } => "as by another copy of this key, whose change is listed as received",
        _ => "",
    };
}
