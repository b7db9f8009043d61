using System.Diagnostics;
using QuilActors.Host.Setup;
using QuilActors.Host.Wallets;

namespace QuilActors.Cli.Wallet;

/// <summary>Runs the rounds of a wallet within one command.</summary>
sealed class WalletSession(CliContext context, ParseResult parsed, WalletFolder wallet, WalletLink link)
{
    static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public WalletFolder Wallet => wallet;

    public WalletLink Link => link;

    /// <param name="run">Called after the first round.</param>
    public static Task<int> RunAsync(CliContext context, ParseResult parsed, WalletFolder wallet,
        Func<WalletSession, Task> run, CancellationToken cancel)
        => WalletLink.RunAsync(wallet, () => TryRenewAsync(wallet, cancel), async link =>
        {
            var session = new WalletSession(context, parsed, wallet, link);
            if (link.StoreFailure is { } failure)
                session.Warn($"warning: the wallet may soon need a new market.json, since it cannot write: {failure}");
            // A damaged book is reported at once, and not as a market that does not answer.
            await link.ReadAsync();
            await session.AdvanceAsync(cancel);
            await run(session);
            return ExitCode.Ok;
        }, cancel);

    /// <returns>Whether the file differs from the wallet's.</returns>
    public static async Task<bool> RenewAsync(WalletFolder wallet, string source, CancellationToken cancel)
    {
        var file = await MarketSource.ReadAsync(source, cancel);
        using (await new InterruptedOrders(wallet).EnterAsync(cancel))
            return wallet.Renew(file, MarketSource.Resolve(source));
    }

    public void Say(string message) => context.Say(parsed, message);

    public void Warn(string message) => context.Complain(message);

    /// <exception cref="CliException">No round has succeeded for the time of <c>--timeout</c>.</exception>
    public async Task AdvanceUntilAsync(Func<bool> isDone, CancellationToken cancel)
    {
        await AdvanceAsync(cancel);
        while (!isDone())
        {
            await Task.Delay(Pause, cancel);
            await AdvanceAsync(cancel);
        }
    }

    /// <summary>Reads the market's file again from where the user has named it.</summary>
    static async Task<bool> TryRenewAsync(WalletFolder wallet, CancellationToken cancel)
    {
        try
        {
            return await RenewAsync(wallet, wallet.Record.Source, cancel);
        }
        catch (Exception e) when (e is CliException or SetupException)
        {
            return false;
        }
    }

    async Task AdvanceAsync(CancellationToken cancel)
    {
        var clock = Stopwatch.StartNew();
        while (await link.AdvanceAsync().WaitAsync(cancel) is { } failure)
        {
            if (clock.Elapsed >= context.TimeoutOf(parsed))
                throw new CliException(ExitCode.Timeout, "Timeout", failure, "try again, or raise --timeout");
            await Task.Delay(Pause, cancel);
        }
    }
}
