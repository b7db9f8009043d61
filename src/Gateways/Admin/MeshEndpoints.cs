using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Topics;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Topics, meshes and scores of the gossip network.</summary>
sealed class MeshEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "mesh";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        NodeRoutes.ListMeshes.Handle(_ => MeshAsync()),
        NodeRoutes.ListScores.Handle(_ => ScoresAsync()),
        NodeRoutes.ListTopics.Handle(_ => TopicsAsync()),
    ];

    public async Task<ItemList<ScoreView>> ScoresAsync()
    {
        var list = await AskAsync<ScoreList>(new GetScores());
        var views = list.Items.Select(score => context.Views.Mesh.ScoreOf(score, list.Thresholds));
        return new ItemList<ScoreView>([.. views]);
    }

    public async Task<ItemList<TopicView>> TopicsAsync()
    {
        var list = await AskAsync<TopicList>(new GetTopics());
        return new ItemList<TopicView>([.. list.Items.Select(AdminViews.TopicOf)]);
    }

    public async Task<ItemList<MeshView>> MeshAsync()
    {
        var topics = await AskAsync<TopicList>(new GetTopics());
        var scores = await AskAsync<ScoreList>(new GetScores());
        var byPeer = scores.Items.ToDictionary(score => score.Peer, score => score.Report.Score);
        return new ItemList<MeshView>([.. topics.Items.Select(t => context.Views.Mesh.MeshOf(t, byPeer))]);
    }

    Task<T> AskAsync<T>(object question) => context.Actors.Topics.Ask<T>(question, context.AskTimeout);
}
