using QuilActors.Host.Wallets;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;

namespace QuilActors.Cli.Wallet;

/// <summary>An order that this command follows, and whose outcome it reports.</summary>
sealed record FollowedOrder(TrackedOrder Order, SendMark Mark, bool WasInterrupted) : IDisposable
{
    public void Dispose() => Mark.Dispose();
}

/// <summary>The orders whose command ended before it could report their outcome.</summary>
sealed class InterruptedSends(WalletSession session)
{
    /// <summary>For so long, the same command counts as a repetition of an interrupted one.</summary>
    static readonly TimeSpan RepeatWindow = TimeSpan.FromDays(1);

    readonly InterruptedOrders _marks = new(session.Wallet);

    /// <summary>Whether an earlier command has placed this payment, and has reported neither outcome.</summary>
    public static async Task<bool> HasUnreportedAsync(WalletFolder wallet, OrderGoal goal)
        => (await WalletLink.ReadAsync(wallet)).Orders
            .Any(order => Repeats(goal, order) && !new InterruptedOrders(wallet).IsReported(order.Id));

    public static bool IsRecent(TrackedOrder order) => MarketVisit.Now - order.Placed < RepeatWindow;

    public string Describe(TrackedOrder order) => $"the payment of {AmountOf(order)} to "
        + $"{CoinAddress.Format(order.Goal!.To, session.Wallet.Chain)} from {Units.Time(order.Placed)}";

    /// <summary>Tells the user what has become of each.</summary>
    /// <param name="repeated">The goal of a command that may be the repetition of one of them.</param>
    /// <returns>The order that it repeats, which is then not reported.</returns>
    public async Task<FollowedOrder?> ReportAsync(CancellationToken cancel, OrderGoal? repeated = null)
    {
        using var entered = await _marks.EnterAsync(cancel);
        var orders = (await session.Link.ReadAsync()).Orders;
        _marks.Prune(orders);
        FollowedOrder? adopted = null;
        foreach (var order in orders)
        {
            if (_marks.TryTake(order.Id) is not { } mark)
                continue;
            if (adopted is null && Repeats(repeated, order))
            {
                _marks.SetContinued(order.Id);
                adopted = new FollowedOrder(order, mark, WasInterrupted: true);
                continue;
            }
            using (mark)
                Report(order, mark);
        }
        if (adopted is null && orders.FirstOrDefault(
            order => Repeats(repeated, order) && _marks.IsContinued(order.Id)) is { } taken)
        {
            throw new CliException(ExitCode.Timeout, "Continued", $"another command is continuing {Describe(taken)}",
                "let it finish; a further payment needs --again");
        }
        return adopted;
    }

    /// <summary>No other command can take the new order for an interrupted one.</summary>
    public async Task<FollowedOrder> PlaceAsync(OrderGoal goal, CancellationToken cancel)
    {
        using var entered = await _marks.EnterAsync(cancel);
        var placed = await session.Link.PlaceAsync(goal);
        var order = placed.Order ?? throw SendVerb.NotSent(placed.Failure!);
        return new FollowedOrder(order, _marks.TakeNew(order.Id), WasInterrupted: false);
    }

    static bool Repeats(OrderGoal? goal, TrackedOrder order)
        => order.Status != OrderStatus.Failed
            && goal == (order.Goal!.Kind == GoalKind.PayAll ? OrderGoal.PayAll(order.Goal.To) : order.Goal);

    static string AmountOf(TrackedOrder order)
        => order.Units == 0 && order.Goal!.Kind == GoalKind.PayAll ? "all money" : Units.Quil(order.Units);

    void Report(TrackedOrder order, SendMark mark)
    {
        session.Warn($"{Describe(order)} was interrupted, and " + order.Status switch
        {
            OrderStatus.Final => $"has been made (final in frame {order.Frame})",
            OrderStatus.Failed => $"has not been made: {order.Reason}",
            OrderStatus.Unknown => $"may have been made: {order.Reason}",
            _ => "may still be made; the same `quil wallet send` waits for it",
        });
        if (order.Status == OrderStatus.Failed || !(order.IsOpen || IsRecent(order)))
            mark.SetReported();
    }
}
