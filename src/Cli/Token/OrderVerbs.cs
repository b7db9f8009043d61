namespace QuilActors.Cli.Token;

/// <summary>The verbs that place an order with a node's wallet, follow one, or list them.</summary>
static class OrderVerbs
{
    static readonly TimeSpan PollEvery = TimeSpan.FromMilliseconds(500);

    /// <summary>A verb that places an order and waits until it is included, or final.</summary>
    public static Command Placing(
        CliContext context, string name, string description,
        Func<ParseResult, AdminClient, CancellationToken, Task<OrderView>> place, params Symbol[] parameters)
    {
        var wait = new Option<bool>("--wait")
        { Description = "wait until the order is final, not just included in a frame" };
        return Verb.Ask(context, name, description, async (parsed, admin, _, cancel) =>
        {
            var order = await place(parsed, admin, cancel);
            await FollowAsync(context, parsed, admin, order, parsed.GetValue(wait), cancel);
        }, [.. parameters, wait]);
    }

    public static Command Wait(CliContext context)
    {
        var id = new Argument<long>("order") { Description = "order number from `quil token orders`" };
        return Verb.Ask(context, "wait", "Wait until an order is final", async (parsed, admin, _, cancel)
            => await FollowAsync(
                context, parsed, admin, await GetAsync(admin, parsed.GetValue(id), cancel), untilFinal: true, cancel),
            id);
    }

    public static Command List(CliContext context)
        => Verb.Ask(context, "orders", "List recent orders and their state", async (_, admin, print, cancel)
            => print.List(
                (await admin.CallAsync(TokenRoutes.ListOrders, cancel)).Items,
                AdminJson.Default.OrderView,
                new("ORDER", order => $"{order.Id}", Right: true),
                new("STATE", StateOf),
                new("FRAME", order => order.Frame == 0 ? "-" : $"{order.Frame}", Right: true),
                new("WHAT", order => order.Description + (order.Reason.Length > 0 ? $": {order.Reason}" : ""))));

    static async Task FollowAsync(
        CliContext context, ParseResult parsed, AdminClient admin, OrderView order, bool untilFinal,
        CancellationToken cancel)
    {
        for (var said = ""; order.Phase == "Waiting" || untilFinal && order is { Phase: "Done", IsFinal: false };)
        {
            var progress = order.Phase == "Done"
                ? $"included in frame {order.Frame}; waiting until it is final (see `quil status`)"
                : order.Reason.Length > 0 ? order.Reason : "accepted; waiting for a frame";
            if (progress != said)
                context.Say(parsed, $"order {order.Id}: {said = progress} ...");
            await Task.Delay(PollEvery, cancel);
            order = await GetAsync(admin, order.Id, cancel);
        }
        if (order.Phase != "Done")
        {
            throw new CliException(ExitCode.Failed, order.Phase,
                order.Reason.Length > 0 ? order.Reason : $"the node has no record of order {order.Id}",
                "see `quil token orders` and `quil token balance`");
        }
        context.Printer(parsed).One(order, AdminJson.Default.OrderView, (StateOf(order),
            $"in frame {order.Frame}{(order.IsFinal ? "" : ", not final yet")}"
                + (order.FeeUnits is { } fee ? $", for a fee of {fee} units" : "")));
        if (!order.IsFinal)
        {
            var node = parsed.GetValue(context.Options.Node) is { } name ? $" --node {name}" : "";
            context.Say(parsed, $"to wait until it is final: `quil token wait {order.Id}{node}`, or --wait next time");
        }
    }

    static Task<OrderView> GetAsync(AdminClient admin, long id, CancellationToken cancel)
        => admin.CallAsync(TokenRoutes.GetOrder.With(TokenRoutes.Id, id), cancel);

    static string StateOf(OrderView order)
        => order.Phase != "Done" ? order.Phase.ToLowerInvariant() : order.IsFinal ? "final" : "included";
}
