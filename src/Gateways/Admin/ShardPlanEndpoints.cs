using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Shards;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for resharding: split, merge and progress.</summary>
sealed class ShardPlanEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "shards";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        ShardingRoutes.GetPlan.Handle(_ => AnswerAsync(new GetShardChange())),
        ShardingRoutes.Split.Handle(_ => AnswerAsync(new ChangeShards(true))),
        ShardingRoutes.Merge.Handle(_ => AnswerAsync(new ChangeShards(false))),
    ];

    static string TextOf(ShardChangeStep step) => step switch
    {
        ShardChangeStep.Asked => "the request takes effect once the frame that includes it is final",
        ShardChangeStep.Closing => "the old shards are committing their last entries, which must become final too",
        ShardChangeStep.Copying => "data is being copied to the new shards; the old ones still serve requests",
        ShardChangeStep.Switching => "the new shards are ready; the members are switching to them together",
        ShardChangeStep.Settling => "the new shards serve requests and are committing their first entries",
        _ => "no split or merge is under way",
    };

    async Task<ShardPlanView> AnswerAsync(object question)
    {
        var answer = await context.Actors.Shards.Ask<object>(question, Deadlines.Shards);
        if (answer is ShardsStay stay)
            throw new AdminException(StatusCodes.Status409Conflict, AdminErrors.Conflict, stay.Reason, stay.Hint);
        var (now, goal, step) = (ShardChange)answer;
        return new ShardPlanView
        {
            Shards = now.ShardCount,
            First = now.First,
            Generation = now.Generation,
            Goal = goal.ShardCount,
            Step = step.ToString().ToLowerInvariant(),
            Text = TextOf(step),
        };
    }
}
