using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Shards;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for resharding: split, merge and progress.</summary>
sealed class ShardPlanEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "shards";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil shard plan", "shards/plan", http => AnswerAsync(http, new GetShardChange())),
        PaletteCommand.Change("quil shard split", HttpMethods.Post, "shards/split", http => ChangeAsync(http, true)),
        PaletteCommand.Change("quil shard merge", HttpMethods.Post, "shards/merge", http => ChangeAsync(http, false)),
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

    Task ChangeAsync(HttpContext http, bool isSplit)
    {
        context.RequireWrite(isSplit ? "split the shards" : "merge the shards");
        return AnswerAsync(http, new ChangeShards(isSplit));
    }

    async Task AnswerAsync(HttpContext http, object question)
    {
        var answer = await context.Actors.Shards.Ask<object>(question, Deadlines.Shards);
        if (answer is ShardsStay stay)
            throw new AdminException(StatusCodes.Status409Conflict, AdminErrors.Conflict, stay.Reason, stay.Hint);
        var (now, goal, step) = (ShardChange)answer;
        await AdminReply.JsonAsync(http, new ShardPlanView
        {
            Shards = now.ShardCount,
            First = now.First,
            Generation = now.Generation,
            Goal = goal.ShardCount,
            Step = step.ToString().ToLowerInvariant(),
            Text = TextOf(step),
        }, AdminJson.Default.ShardPlanView);
    }
}
