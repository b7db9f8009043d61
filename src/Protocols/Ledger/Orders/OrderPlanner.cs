using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>Chooses the requests for the orders that are due in one view, oldest order first. Orders take different
/// coins, and payments that are due together share a request.</summary>
/// <param name="steps">The book's, which grow as requests are signed.</param>
sealed class OrderPlanner(BranchView view, IReadOnlyList<OrderStep> steps)
{
    const string Busy = "waiting for the coins of earlier orders";

    IEnumerable<OrderStep> InFlight => steps.Where(static step => step.IsInFlight);

    /// <summary>The money that no request has reserved.</summary>
    Funds Free => view.Funds.Without(InFlight.SelectMany(static step => step.Effect.Inputs)) with
    {
        Claimable = InFlight.Any(static step => step.Kind == RequestKind.WithdrawEscrow) ? 0 : view.Funds.Claimable,
    };

    /// <summary>Plans for the first order. Without requests, it has failed or must wait.</summary>
    /// <returns>The orders that are dealt with, and their requests.</returns>
    public (IReadOnlyList<TrackedOrder> Orders, IReadOnlyList<PricedRequest> Requests) Plan(List<TrackedOrder> due)
    {
        var (order, free) = (due[0], Free);
        if (order.Goal!.Kind == GoalKind.Pay && free.CanPay && Combine(due, free) is ({ } orders, { } pay))
            return (orders, [pay]);
        if (order.Goal.Kind == GoalKind.PayAll)
            return ([order], Everything(order, free));
        var request = order.Goal.Kind switch
        {
            GoalKind.Pay => Step(order, free, due),
            GoalKind.Claim => free.Escrow is null ? Mint(order) : Withdrawal(order, free),
            _ => Single(order, free),
        };
        return ([order], request is null ? [] : [request]);
    }

    static (List<TrackedOrder>? Orders, PricedRequest? Pay) Combine(List<TrackedOrder> due, Funds free)
    {
        var (orders, left) = (new List<TrackedOrder>(), free.CoinUnits);
        PricedRequest? pay = null;
        foreach (var order in due.Where(static one => one.Goal!.Kind == GoalKind.Pay).Take(Coin.AtOnceMax - 1))
        {
            if (order.Units > left || free.Paying(
                [.. orders.Append(order).Select(static one => new PayOutput(one.Goal!.To, one.Units))]) is not { } more)
                break;
            (pay, left) = (more, left - order.Units);
            orders.Add(order);
        }
        return (orders, pay);
    }

    PricedRequest? Step(TrackedOrder order, Funds free, List<TrackedOrder> due)
    {
        var most = free.CoinUnits + view.Funds.Claimable
            + Funds.Sum(InFlight.SelectMany(static step => step.Effect.Inputs));
        var others = due.Skip(1).Where(one => one.Goal!.Kind == GoalKind.Pay && one.Units <= most)
            .Aggregate(UInt128.Zero, static (sum, one) => sum + one.Units);
        if (order.Goal!.Quote(free) is not null)
            return free.Next(order.Goal.To, order.Units, others);
        return Lacks(order, free.Shortage(order.Goal),
            mayArrive: order.Units <= most || InFlight.Any(static step => step.Kind == RequestKind.MintClaim));
    }

    IReadOnlyList<PricedRequest> Everything(TrackedOrder order, Funds free)
    {
        // An escrow may earn all the time, so it is emptied only once.
        if (order.Steps.Any(static step => step is { Kind: RequestKind.WithdrawEscrow, IsApplied: true }))
            free = free with { Claimable = 0 };
        var (to, most) = (order.Goal!.To, order.Goal.Units);
        // Money that has arrived since the user agreed to the amount stays.
        IReadOnlyList<PricedRequest> requests = InFlight.Any() ? []
            : most == 0 || !(order.Goal.Quote(free)?.Units > most) ? free.NextOfAll(to)
            : free.Next(to, most) is { } next ? [next] : [];
        if (requests.Count > 0)
            return requests;
        Lacks(order, free.Shortage(order.Goal));
        return [];
    }

    PricedRequest? Single(TrackedOrder order, Funds free)
    {
        var asked = order.Goal!.Request!;
        var taken = CoinEffect.SpentBy(asked.Body).Append(asked.FeeCoin).ToHashSet();
        if (InFlight.SelectMany(static step => step.Effect.Inputs).Any(coin => taken.Contains(coin.Id)))
            return Lacks(order, "another order is spending one of its coins", mayArrive: false);
        return asked.Fee > 0 || asked.Body is not ICoinRequest ? asked
            : Payment.Priced(asked.Body, free.Coins, free.Fees) ?? Lacks(order, free.Shortage(order.Goal));
    }

    PricedRequest? Withdrawal(TrackedOrder order, Funds free)
        => free.Claim() ?? Lacks(order, "there is nothing to claim", mayArrive: view.Funds.Claimable > 0);

    PricedRequest? Mint(TrackedOrder order)
    {
        if (view.Proof is not { } proof)
        {
            order.Fail("no frame is final yet: a new network needs a few checkpoints, with more than two thirds of the "
                + "members online; try again when `quil status` shows a final frame");
        }
        else if (order.Reverts > 0 && proof.Target.Number + (BranchView.ExpiryFrames / 2) < view.ExecutedUpTo)
            order.Await("waiting for a recent final frame to claim with");
        else
            return new(new Claim(proof));
        return null;
    }

    /// <param name="mayArrive">Requests in flight could bring or release enough.</param>
    PricedRequest? Lacks(TrackedOrder order, string reason, bool mayArrive = true)
    {
        if (mayArrive && InFlight.Any())
            order.Await(Busy);
        else
            order.Fail(reason);
        return null;
    }
}
