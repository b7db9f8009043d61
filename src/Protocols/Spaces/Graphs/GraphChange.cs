using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Spaces.Graphs;

/// <summary>What an update does to a private graph. The deletions apply first.</summary>
sealed record GraphChange(QuadSet Deleted, QuadSet Inserted)
{
    public bool IsEmpty => Deleted.Count + Inserted.Count == 0;

    public bool Shrinks => Inserted.Bytes < Deleted.Bytes;

    /// <summary>Leaves out what would not change the graph.</summary>
    /// <param name="deleted">None of them is also inserted.</param>
    /// <exception cref="GraphException">The graph would exceed a limit.</exception>
    public static GraphChange Of(
        QuadSet graph, IEnumerable<Quad> deleted, IEnumerable<Quad> inserted, GraphLimits limits)
    {
        var change = new GraphChange(new QuadSet(), new QuadSet());
        foreach (var quad in deleted.Where(graph.Contains))
            change.Deleted.Add(quad);
        foreach (var quad in inserted.Where(quad => !graph.Contains(quad)))
            change.Inserted.Add(quad);
        if (change.Inserted.Count > 0)
        {
            limits.Require(graph.Count - change.Deleted.Count + change.Inserted.Count,
                graph.Bytes - change.Deleted.Bytes + change.Inserted.Bytes);
        }
        return change;
    }

    public bool IsSameAs(GraphChange other) => IsSame(Deleted, other.Deleted) && IsSame(Inserted, other.Inserted);

    static bool IsSame(QuadSet one, QuadSet other) => one.Count == other.Count && one.Quads.All(other.Contains);
}
