using QuilActors.Host.Setup;

namespace QuilActors.Cli.Market;

/// <summary>Warns before a market opens on servers, whose chain has the development profile. Only a person at a
/// terminal is asked, so scripts go on.</summary>
static class OpeningQuestion
{
    /// <exception cref="CliException">The user declined.</exception>
    public static async Task AskAsync(
        CliContext context, ParseResult parsed, AdminClient admin, bool isAgreed, CancellationToken cancel)
    {
        if (!await AppliesAsync(context, parsed, admin, cancel))
            return;
        context.Complain("warning: these servers have the profile devnet. Its market has terms of ten minutes, "
            + "checkpoints that last 400 s, no fees, and a delay function that is not secure. It cannot be closed, "
            + "and `quil server invite` and `remove` stop working. For a real market, make a network of its own "
            + "with `quil init --profile mainnet`.");
        if (!isAgreed && context.IsInteractive && !await context.AgreesAsync("Vote to open it all the same?", cancel))
            throw new CliException(ExitCode.Failed, "Declined", "nothing was changed");
    }

    static async Task<bool> AppliesAsync(
        CliContext context, ParseResult parsed, AdminClient admin, CancellationToken cancel)
    {
        try
        {
            var isServer = !context.IsRemote(parsed) ? ServerHome.Is(context.HomeOf(parsed))
                : (await admin.CallAsync(ServerRoutes.List, cancel)).Items
                    .Any(static one => one.Usage?.Settings is not null);
            return isServer && (await admin.CallAsync(NodeRoutes.GetStatus, cancel)).Vdf
                is not ({ Secure: true } or { IsMarketOpen: true });
        }
        catch (CliException e) when (e.ExitCode == ExitCode.NotFound)
        {
            // A node of an earlier release, or a holder.
            return false;
        }
    }
}
