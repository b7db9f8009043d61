using System.Collections;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>An in-memory dataset, for files that are queried without a node, private graphs, and an update's pending
/// inserts. Any number of threads may read it while none writes. A match is not affected by later changes.</summary>
sealed class QuadSet : IQuadSource
{
    /// <summary>In the order of their insertion.</summary>
    public IReadOnlyCollection<Quad> Quads => field ??= new View(this);

    internal QuadStore Store { get; private set; } = new();

    internal int Count => Store.Rows.Count;

    internal long Bytes => Store.Bytes;

    public bool Contains(Quad quad) => Count > 0 && Store.Rows.Contains(NumbersOf(quad));

    public void Add(Quad quad)
    {
        var terms = Store.Terms;
        Store.Add(new NumberedQuad(
            terms.Add(quad.Subject), terms.Add(quad.Predicate), terms.Add(quad.Object), terms.Add(quad.Graph)));
    }

    public void Remove(Quad quad)
    {
        if (Count == 0)
            return;
        Store.Remove(NumbersOf(quad));
        CompactIfWasteful();
    }

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph)
        => Find(subject, predicate, value, graph).Select(Store.QuadOf);

    public IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null)
    {
        var terms = Store.Terms;
        var graphs = (subject ?? predicate ?? value) is null || !Store.HasNamedGraphs
            ? Store.Graphs
            : Find(subject, predicate, value, null).Select(static quad => quad.Graph).Distinct();
        return graphs.Where(static graph => graph != TermTable.DefaultGraph).Select(graph => terms[graph]);
    }

    public long Estimate(Term? subject, Term? predicate, Term? value, Term? graph, int enough)
        => Find(subject, predicate, value, graph).Take(enough).Count();

    internal void AddAll(QuadSet other)
    {
        foreach (var quad in Store.Translate(other.Store, adds: true))
            Store.Add(quad);
    }

    internal void RemoveAll(QuadSet other)
    {
        foreach (var quad in Store.Translate(other.Store, adds: false))
            Store.Remove(quad);
        CompactIfWasteful();
    }

    NumberedQuad NumbersOf(Quad quad) => Store.PatternOf(quad.Subject, quad.Predicate, quad.Object, quad.Graph);

    IEnumerable<NumberedQuad> Find(Term? subject, Term? predicate, Term? value, Term? graph)
        => Count == 0 ? [] : Store.Match(Store.PatternOf(subject, predicate, value, graph));

    /// <summary>Drops the removed rows and the terms that only they used.</summary>
    void CompactIfWasteful()
    {
        if (!Store.IsWasteful)
            return;
        var copy = new QuadSet();
        copy.AddAll(this);
        Store = copy.Store;
    }

    sealed class View(QuadSet set) : IReadOnlyCollection<Quad>
    {
        public int Count => set.Count;

        public IEnumerator<Quad> GetEnumerator() => set.Store.Rows.All().Select(set.Store.QuadOf).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
