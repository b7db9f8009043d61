using QuilActors.Cli.Token;
using QuilActors.Host.Wallets;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Wallet;

/// <summary><c>quil wallet send</c>. It succeeds only on proof that the payee has been paid.</summary>
sealed class SendVerb(CliContext context, WalletChoice choice)
{
    const string Continue = "the payment may still be made; repeat this command, which continues it and does not pay "
        + "twice";

    readonly Argument<string> _to = new("address") { Description = "the payee's address" };
    readonly Argument<string?> _amount = new("amount")
    { Description = "amount in QUIL, e.g. 1.5; the fee is added", Arity = ArgumentArity.ZeroOrOne };
    readonly Option<bool> _all = Flag("--all", "send the whole balance, less the fee");
    readonly Option<bool> _yes = Flag("--yes", "do not ask after showing the fee, nor about an unknown address");
    readonly Option<bool> _dryRun = Flag("--dry-run", "only show the amount and the fee");
    readonly Option<bool> _again = Flag("--again", "pay although an interrupted command has placed the same payment");
    readonly Option<bool> _takeOver = Flag("--take-over",
        "with an owner's words: replace the key with which the account's members sign on the market");

    public static CliException NotSent(string reason)
        => new(ExitCode.Conflict, "NotSent", $"nothing was sent: {reason}", "see `quil wallet balance`");

    public Command Build() => Verb.Plain("send", "Pay an address, and wait until that is proved", RunAsync,
        _to, _amount, _all, _yes, _dryRun, _again, _takeOver, choice.Option);

    async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var wallet = choice.Existing(parsed);
        var to = AddressInput.Parse(parsed.GetValue(_to)!, wallet.Chain);
        var goal = (parsed.GetValue(_amount), parsed.GetValue(_all)) switch
        {
            (null, true) => OrderGoal.PayAll(to),
            ({ } amount, false) => OrderGoal.Pay(to, TokenCommand.Amount(amount)),
            _ => throw new CliException(ExitCode.Usage, "Usage", "give either an amount or --all"),
        };
        MarketVisit.RequireSodium();
        var key = wallet.ReadKey();
        try
        {
            return await WalletSession.RunAsync(
                context, parsed, wallet, session => SendAsync(parsed, session, key, goal, cancel), cancel);
        }
        catch (MarketUnavailableException e)
        {
            // Its usual exit code tells a script that it may pay in another way.
            if (await InterruptedSends.HasUnreportedAsync(wallet, goal))
                throw new CliException(ExitCode.Timeout, "Timeout", e.Message, Continue);
            throw;
        }
    }

    static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    static async Task<TrackedOrder> FollowAsync(WalletSession session, TrackedOrder order, CancellationToken cancel)
    {
        try
        {
            if (order.IsOpen)
                await session.AdvanceUntilAsync(() => session.Link.Book.Find(order.Id)?.IsOpen != true, cancel);
            return !order.IsOpen ? order : session.Link.Book.Find(order.Id) ?? throw new CliException(
                ExitCode.Conflict, "Uncertain", "the wallet's orders were lost meanwhile", "see `quil wallet history`");
        }
        catch (CliException e) when (e.ExitCode == ExitCode.Timeout)
        {
            throw new CliException(e.ExitCode, e.Code, e.Message, Continue);
        }
        catch (OperationCanceledException)
        {
            session.Warn(Continue);
            throw;
        }
    }

    async Task SendAsync(
        ParseResult parsed, WalletSession session, WalletKey key, OrderGoal goal, CancellationToken cancel)
    {
        var (sends, isDryRun) = (new InterruptedSends(session), parsed.GetValue(_dryRun));
        using (var earlier = await sends.ReportAsync(cancel, isDryRun || parsed.GetValue(_again) ? null : goal))
        {
            if (earlier is not null && await ContinueAsync(parsed, session, earlier, cancel))
                return;
        }
        await PayeeCheck.RequireAsync(context, await session.Link.PayeeAsync(goal.To).WaitAsync(cancel),
            parsed.GetValue(_to)!, session.Wallet.Chain, isDryRun || parsed.GetValue(_yes), cancel);
        var quoted = await session.Link.QuoteAsync(goal).WaitAsync(cancel);
        var (units, fee) = quoted.Quote ?? throw NotSent(
            $"{quoted.Failure}; the wallet has {Units.Quil(session.Link.Coins.Units)} in coins");
        var to = CoinAddress.Format(goal.To, session.Wallet.Chain);
        if (isDryRun)
        {
            Print(parsed, new PaymentView(to, units, fee, IsFinal: false, null, null, false));
            return;
        }
        var replacement = ReplacementOf(parsed, key, session.Link.Coins.Escrow);
        var payee = goal.To == ChainHashes.AddressOf(session.Wallet.Record.Owner) ? "this wallet itself" : to;
        await ConfirmAsync(
            parsed, $"{Units.Quil(units)} to {payee}, for a fee of {Units.Quil(fee)}", cancel);
        if (replacement is not null)
            await TakeOverAsync(session, key, replacement, cancel);
        using var placed = await sends.PlaceAsync(goal with { Units = units }, cancel);
        session.Say("waiting until the payment is final ...");
        Report(parsed, session, placed with { Order = await FollowAsync(session, placed.Order, cancel) });
    }

    /// <returns>False if the earlier order has failed, so that the payment must still be made.</returns>
    async Task<bool> ContinueAsync(
        ParseResult parsed, WalletSession session, FollowedOrder earlier, CancellationToken cancel)
    {
        var what = new InterruptedSends(session).Describe(earlier.Order);
        session.Warn($"continuing {what}, which was interrupted; a further payment needs --again");
        var order = await FollowAsync(session, earlier.Order, cancel);
        if (order.Status == OrderStatus.Failed)
        {
            session.Warn("it has not been made, so it is placed anew");
            earlier.Mark.SetReported();
            return false;
        }
        // After so long, the user may mean either that payment or the next one.
        if (order.Status == OrderStatus.Final && !InterruptedSends.IsRecent(order))
        {
            earlier.Mark.SetReported();
            throw new CliException(ExitCode.Conflict, "PaidBefore", $"{what} has been made, and nothing was sent now",
                "repeat this command to pay once more");
        }
        Report(parsed, session, earlier with { Order = order });
        return true;
    }

    async Task ConfirmAsync(ParseResult parsed, string payment, CancellationToken cancel)
    {
        if (!context.IsInteractive || parsed.GetValue(_yes))
            context.Say(parsed, $"sending {payment}");
        else if (!await context.AgreesAsync($"Send {payment}? It cannot be undone.", cancel))
            throw new CliException(ExitCode.Failed, "Declined", "nothing was sent");
    }

    /// <returns>Null if the market takes the key's signature already.</returns>
    ReplaceKey? ReplacementOf(ParseResult parsed, WalletKey key, Escrow escrow)
    {
        if (key.SignsFor(escrow))
            return null;
        var request = key.TakeOver(escrow) ?? throw new CliException(ExitCode.Denied, "OtherKey",
            "nothing was sent, because the account has got another key since this wallet was restored",
            "run `quil wallet restore --name NEW --market FILE` with the owner's present words");
        if (!parsed.GetValue(_takeOver))
        {
            throw new CliException(ExitCode.Conflict, "NeedsTakeOver",
                "nothing was sent, because the market knows only the key of the account's members",
                "if they are lost and no holder has the account's data, add --take-over; otherwise pay at a member, "
                + "or use `quil account restore`");
        }
        return request;
    }

    static async Task TakeOverAsync(WalletSession session, WalletKey key, ReplaceKey request, CancellationToken cancel)
    {
        var (link, coins) = (session.Link, session.Link.Coins);
        if (await link.SubmitAsync(request, key).WaitAsync(cancel) is { } refusal)
            throw NotSent(refusal);
        session.Say("waiting until the market has this wallet's key ...");
        var last = coins.Head.Frame + MarketHead.RequestFrames;
        await session.AdvanceUntilAsync(() => key.SignsFor(link.Coins.Escrow) || link.Coins.Head.Frame > last, cancel);
        if (!key.SignsFor(session.Link.Coins.Escrow))
            throw NotSent("the market has not taken this wallet's key; repeat the command");
    }

    void Report(ParseResult parsed, WalletSession session, FollowedOrder followed)
    {
        var order = followed.Order;
        if (order.Status == OrderStatus.Final)
        {
            Print(parsed, new PaymentView(CoinAddress.Format(order.Goal!.To, session.Wallet.Chain), order.Units,
                order.Burned, IsFinal: true, order.Id, order.Frame, followed.WasInterrupted)
            { Coin = order.Coin });
        }
        followed.Mark.SetReported();
        if (order.Status == OrderStatus.Failed)
            throw new CliException(ExitCode.Failed, "Failed", $"the payment was not made: {order.Reason}");
        if (order.Status != OrderStatus.Final)
        {
            throw new CliException(ExitCode.Conflict, "Uncertain", $"the payment may have been made: {order.Reason}",
                "ask the payee, or see `quil token verify ADDRESS --market FILE`, before you repeat it");
        }
    }

    void Print(ParseResult parsed, PaymentView view) => context.Printer(parsed).One(
        view, WalletJson.Default.PaymentView,
    [
        (view.IsFinal ? "paid" : "amount", Units.Quil(view.Units)), ("to", view.To),
        ("fee", Units.Quil(view.FeeUnits)),
        view.IsFinal ? ("final", $"in frame {view.Frame}") : ("dry run", "nothing was sent"),
        .. view.Coin is { } coin ? [("id", HistoryVerb.ShortId($"{coin}"))] : ((string, string)[])[],
    ]);
}
