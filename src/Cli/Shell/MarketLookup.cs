namespace QuilActors.Cli.Shell;

/// <summary>Reads a node's market for a check that must not keep a command from running.</summary>
static class MarketLookup
{
    /// <returns>Null if the node cannot tell.</returns>
    public static async Task<MarketView?> TryReadMarketAsync(this AdminClient admin, CancellationToken cancel)
    {
        try
        {
            return await admin.CallAsync(MarketRoutes.Get, cancel);
        }
        catch (CliException)
        {
            return null;
        }
    }
}
