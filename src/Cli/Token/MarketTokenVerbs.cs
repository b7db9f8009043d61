using System.CommandLine.Invocation;

namespace QuilActors.Cli.Token;

/// <summary><c>quil token</c> with <c>--market</c>: the money of an account or holder on a storage market.</summary>
sealed class MarketTokenVerbs(CliContext context, ParseResult parsed, AdminClient admin, CancellationToken cancel)
{
    /// <summary>A withdrawal, merges, a split and the transfer.</summary>
    const int StepsMax = 6;

    /// <summary>A request is executed some frames after the one that includes it.</summary>
    const ulong ExecutionFrames = 16;

    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>Adds --market to a verb. A holder has no other coins, so the option is implied there.</summary>
    public static Command AddTo(Command verb, CliContext context, Func<ParseResult, MarketTokenVerbs, Task> run)
    {
        var market = new Option<bool>("--market")
        { Description = "use the account's money on the market that it has joined; implied at a holder" };
        var onOwnChain = (AsynchronousCommandLineAction)verb.Action!;
        verb.Add(market);
        verb.SetAction(async (line, stop) =>
        {
            using var node = context.Admin(line);
            try
            {
                if (!line.GetValue(market))
                    return await onOwnChain.InvokeAsync(line, stop);
            }
            catch (CliException e) when (e.ExitCode == ExitCode.NotFound)
            {
                if (!await IsHolderAsync(node, stop))
                    throw;
            }
            await run(line, new MarketTokenVerbs(context, line, node, stop));
            return ExitCode.Ok;
        });
        return verb;
    }

    public async Task BalanceAsync(string? address) => Print(address is null
        ? await ReadAsync()
        : throw new CliException(ExitCode.Usage, "Usage", "on a market, only the own balance is shown",
            "leave out the address"));

    public async Task ClaimAsync() => Print(await FollowAsync(await admin.CallAsync(MarketRoutes.Claim, cancel)));

    public async Task TransferAsync(string to, UInt128 units)
    {
        var request = new TransferRequest(await AddressInput.OnMarketAsync(admin, to, cancel), units);
        for (var count = 0; count < StepsMax; count++)
        {
            var step = await admin.CallAsync(MarketRoutes.Transfer, request, cancel);
            var after = await FollowAsync(step);
            if (step.Kind != "transfer")
                continue;
            if (after.FundedUnits != step.Before.FundedUnits)
            {
                throw new CliException(ExitCode.Conflict, "Uncertain",
                    "the escrow was funded meanwhile, so the coin may have gone there instead",
                    "check the recipient's balance before you repeat the transfer");
            }
            Print(after);
            return;
        }
        throw new CliException(ExitCode.Failed, "Failed", "no coin of this amount could be made; nothing was sent",
            "see `quil token balance --market`");
    }

    static async Task<bool> IsHolderAsync(AdminClient node, CancellationToken stop)
    {
        try
        {
            await node.DoAsync(HolderRoutes.GetStatus, null, stop);
            return true;
        }
        catch (CliException e) when (e.ExitCode == ExitCode.NotFound)
        {
            return false;
        }
    }

    async Task<MarketBalanceView> FollowAsync(MarketStepView step)
    {
        context.Say(parsed, $"the {step.Kind} was submitted; waiting until it is final ...");
        var now = step.Before;
        while (step.Coin is { } coin ? now.Coins.Contains(coin) : now.WithdrawnUnits == step.Before.WithdrawnUnits)
        {
            if (now.Frame > step.Expires + ExecutionFrames)
                throw new CliException(ExitCode.Failed, "Expired", $"the {step.Kind} expired", "repeat the command");
            await Task.Delay(PollInterval, cancel);
            try
            {
                now = await ReadAsync();
            }
            catch (CliException e) when (e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout)
            {
                // Failing here would invite a second payment.
                context.Say(parsed, $"{e.Message}; the {step.Kind} may still take effect ...");
            }
        }
        return now;
    }

    Task<MarketBalanceView> ReadAsync() => admin.CallAsync(MarketRoutes.GetBalance, cancel);

    void Print(MarketBalanceView view) => context.Printer(parsed).One(view, MarketJson.Default.MarketBalanceView,
        ("address", view.ShownAddress),
        ("coins", $"{Units.FineQuil(view.CoinUnits)}  ({Units.Count(view.Coins.Count, "coin")})"),
        ("escrow", Units.FineQuil(view.EscrowUnits)),
        ("to claim", Units.FineQuil(view.ClaimableUnits)),
        ("bond", Units.FineQuil(view.BondUnits)),
        ("frame", $"{view.Frame} of the market, final"));
}
