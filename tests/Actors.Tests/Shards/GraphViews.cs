using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Actors.Tests.Shards;

static class GraphViews
{
    /// <summary>The statements of users with this subject, in all shards.</summary>
    public static int CountAbout(this GraphView view, string subject)
        => Enumerable.Range(0, (int)view.Placement.ShardCount).SelectMany(view.All)
            .Count(body => Statements.Read(body.Span)?.Subject.Text == subject);
}
