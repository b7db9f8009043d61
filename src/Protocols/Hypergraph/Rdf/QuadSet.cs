namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>An in-memory dataset, for querying files without a node and for an update's pending inserts.</summary>
public sealed class QuadSet : IQuadSource
{
    readonly HashSet<Quad> _quads = [];

    // By subject, predicate, object and graph; each is made when it is first needed.
    readonly ILookup<Term, Quad>?[] _by = new ILookup<Term, Quad>?[4];

    public IReadOnlyCollection<Quad> Quads => _quads;

    public bool Contains(Quad quad) => _quads.Count > 0 && _quads.Contains(quad);

    public void Add(Quad quad)
    {
        if (_quads.Add(quad))
            Array.Clear(_by);
    }

    public void Remove(Quad quad)
    {
        if (_quads.Remove(quad))
            Array.Clear(_by);
    }

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph)
        => Find(subject, predicate, value, graph);

    public IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null)
        => Find(subject, predicate, value, null).Select(static quad => quad.Graph)
            .Where(static graph => !graph.IsDefaultGraph).Distinct();

    public long Estimate(Term? subject, Term? predicate, Term? value, Term? graph, int enough)
        => Find(subject, predicate, value, graph).Take(enough).Count();

    static Term At(Quad quad, int place)
        => place switch { 0 => quad.Subject, 1 => quad.Predicate, 2 => quad.Object, _ => quad.Graph };

    IEnumerable<Quad> Find(params Term?[] terms)
    {
        if (_quads.Count == 0)
            return [];
        int[] given = [.. Enumerable.Range(0, terms.Length).Where(place => terms[place] is not null)];
        var fewest = given.Select(place => (_by[place] ??= _quads.ToLookup(quad => At(quad, place)))[terms[place]!])
            .MinBy(static quads => quads.Count()) ?? _quads;
        return fewest.Where(quad => given.All(place => At(quad, place).Equals(terms[place])));
    }
}
