using QuilActors.Host.Setup;

namespace QuilActors.Cli.Market;

/// <summary>Asks before a market opens on servers that are not fit for one, since that cannot be undone.</summary>
static class OpeningQuestion
{
    /// <summary>With fewer, finality needs every member.</summary>
    const int MembersMin = 4;

    const string Lasting = "It cannot be closed, and `quil server invite` and `remove` stop working.";

    /// <exception cref="CliException">The user has not agreed.</exception>
    public static async Task AskAsync(
        CliContext context, ParseResult parsed, AdminClient admin, bool isAgreed, CancellationToken cancel)
    {
        if (await StatusOfServerAsync(context, parsed, admin, cancel) is not { } status
            || WarningOf(status) is not { } warning)
            return;
        context.Complain($"warning: {warning}");
        if (!isAgreed && !context.IsInteractive)
            throw new CliException(ExitCode.Usage, "Declined", "nothing was changed", "add --yes to open it anyway");
        if (!isAgreed && !await context.AgreesAsync("Vote to open it all the same?", cancel))
            throw new CliException(ExitCode.Failed, "Declined", "nothing was changed");
    }

    internal static string? WarningOf(NodeStatus status) => status switch
    {
        { Vdf.IsMarketOpen: true } => null,
        not { Vdf.Secure: true } => "these servers have the profile devnet. Its market has terms of ten minutes, "
            + $"checkpoints that last 400 s, no fees, and a delay function that is not secure. {Lasting} For a real "
            + "market, make a network of its own with `quil server init --profile mainnet`.",
        { Redundancy.Members: < MembersMin } => $"with fewer than {MembersMin} servers, the market's payments stop "
            + $"whenever one is down. {Lasting} Add the other servers first.",
        _ => null,
    };

    /// <returns>Null unless the node is a server's.</returns>
    static async Task<NodeStatus?> StatusOfServerAsync(
        CliContext context, ParseResult parsed, AdminClient admin, CancellationToken cancel)
    {
        try
        {
            var isServer = !context.IsRemote(parsed) ? ServerHome.Is(context.HomeOf(parsed))
                : (await admin.CallAsync(ServerRoutes.List, cancel)).Items
                    .Any(static one => one.Usage?.Settings is not null);
            return isServer ? await admin.CallAsync(NodeRoutes.GetStatus, cancel) : null;
        }
        catch (CliException e) when (e.ExitCode == ExitCode.NotFound)
        {
            // A holder has no such routes.
            return null;
        }
    }
}
