namespace QuilActors.Cli.Shard;

/// <summary><c>quil shard plan|split|merge</c>: shows and changes the shard count.</summary>
static class PlanVerbs
{
    const string Steady = "steady";

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static Command Plan(CliContext context)
        => Verb.Ask(context, "plan", "Show the shard count and the progress of a split or merge",
            async (_, admin, print, cancel) => Print(print, await GetAsync(admin, cancel)));

    public static Command Split(CliContext context)
        => Change(context, "split", ShardingRoutes.Split, "Split every shard in two on all members, without downtime");

    public static Command Merge(CliContext context)
        => Change(context, "merge", ShardingRoutes.Merge, "Merge the shards in pairs on all members, without downtime");

    /// <summary>Builds a command that requests resharding and waits for it. The network continues even if the command
    /// exits.</summary>
    static Command Change(CliContext context, string name, AdminRoute<ShardPlanView> route, string description)
    {
        var noWait = new Option<bool>("--no-wait")
        { Description = "return at once; resharding continues in the background" };
        return Verb.Ask(context, name, description, async (parsed, admin, print, cancel) =>
        {
            var asked = await admin.CallAsync(route, cancel);
            var (plan, told) = (asked, "");
            while (!parsed.GetValue(noWait) && plan.Step != Steady)
            {
                if (plan.Step != told)
                    context.Say(parsed, $"{plan.Text} ...");
                told = plan.Step;
                await Task.Delay(PollInterval, cancel);
                plan = await GetAsync(admin, cancel);
            }
            if (plan.Step == Steady && plan.Shards != asked.Goal)
            {
                throw new CliException(ExitCode.Conflict, "ShardsStay", $"there are {plan.Shards} shards, not "
                    + $"{asked.Goal}: no frame included the request, or another member's came first", "try again");
            }
            Print(print, plan);
        }, noWait);
    }

    static Task<ShardPlanView> GetAsync(AdminClient admin, CancellationToken cancel)
        => admin.CallAsync(ShardingRoutes.GetPlan, cancel);

    static void Print(Printer print, ShardPlanView plan) => print.One(plan, AdminJson.Default.ShardPlanView,
        ("shards", plan.Goal == plan.Shards ? $"{plan.Shards}" : $"{plan.Shards}, soon {plan.Goal}"),
        ("numbers", plan.Shards == 1 ? $"{plan.First}" : $"{plan.First} to {plan.First + plan.Shards - 1}"),
        ("generation", $"{plan.Generation}"), ("step", $"{plan.Step}: {plan.Text}"));
}
