using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>SPARQL functions over the hyperedges of the active graph.</summary>
static class EdgeFunctions
{
    /// <summary><c>qa:position(edge, role, member)</c>: the member's first position in the role, or an error.</summary>
    public static Term? Position(Arguments given)
    {
        var scope = given.Scope;
        if (given.Count != 3 || given[0] is not { } edge || given[1] is not { } role
            || given[2] is not { Kind: not TermKind.Literal } member
            || !scope.Match(edge, role, member).Any() || !IsRole(scope, edge, role))
            return null;
        // Only a member without a position statement needs the whole edge.
        return First(Read(scope, edge, member).Select(EdgeStatements.PositionOf).OfType<Incidence>())
            ?? First(EdgeStatements.Members(Read(scope, edge, null), role.Equals));

        Term? First(IEnumerable<Incidence> all) => all.Where(one => one.Role.Equals(role) && one.Target.Equals(member))
            .Min(static one => (long?)one.Position) is { } position ? Term.Of(position) : null;
    }

    static bool IsRole(Scope scope, Term edge, Term role) => scope.Match(edge, EdgeStatements.HasRole, role).Any()
        || scope.Match(role, EdgeStatements.SchemaRole, Term.True).Any();

    static List<Quad> Read(Scope scope, Term edge, Term? member)
    {
        using var memory = new MemoryReservation(scope.Run.Budget);
        var quads = new List<Quad>();
        foreach (var quad in scope.Match(edge, null, member))
        {
            scope.Run.Budget.CheckTime();
            memory.Add(quad.Bytes);
            quads.Add(quad);
        }
        return quads;
    }
}
