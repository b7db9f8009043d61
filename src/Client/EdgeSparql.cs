using QuilActors.Client.Linq;
using QuilActors.Protocols.Hypergraph.Rdf;
using static QuilActors.Protocols.Hypergraph.Rdf.EdgeStatements;

namespace QuilActors.Client;

/// <summary>The SPARQL patterns and update operations of <see cref="Hyperedges"/>.</summary>
static class EdgeSparql
{
    /// <summary>What follows the prefix in the predicate <c>?p</c> of a position statement.</summary>
    const string PositionAndRole = $"STRAFTER(STR(?p), '{PositionPrefix}')";

    /// <summary>A pattern that binds <c>?e</c> to one page of the matching edges.</summary>
    public static string Page(EdgeFilter filter)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(filter.Limit);
        ArgumentOutOfRangeException.ThrowIfNegative(filter.Offset);
        var ofClass = filter.Class is null ? "" : $"?e a {RecordShape.IriOf(filter.Class)} .";
        var role = filter.Role is null ? "?role" : $"{RecordShape.IriOf(filter.Role)}";
        var member = filter.Member is null ? "?member" : $"{RecordShape.IriOf(filter.Member)}";
        var pattern = filter is not { Member: null, Role: null } ? $"{ofClass} {Holds("?e", role, member)}"
            : filter.Class is null ? IsEdge("?e")
            : $"{ofClass} FILTER EXISTS {{ {IsEdge("?e")} }}";
        return $"{{ SELECT DISTINCT ?e {{ {pattern} }} ORDER BY ?e LIMIT {filter.Limit} OFFSET {filter.Offset} }}";
    }

    /// <summary>Marks an existing edge, also one that only a schema declares. It writes nothing for another
    /// resource, which <see cref="Append"/> and <see cref="Remove"/> then leave alone.</summary>
    public static string Mark(Term edge)
        => $"INSERT {{ {edge} a {Class} }} WHERE {{ FILTER EXISTS {{ {IsEdge($"{edge}")} }} }}";

    /// <summary>The operations that append members. They first store the positions of the role's current members,
    /// which would otherwise follow the new ones.</summary>
    public static string[] Append(Term edge, Term role, IEnumerable<Term> members) =>
    [
        $"INSERT {{ {edge} {HasRole} {role} }} WHERE {{ {edge} a {Class} }}",
        DeleteUnusedPositions(edge, role),
        $$"""
        INSERT { {{edge}} ?p ?x } WHERE {
          {{edge}} {{role}} ?x .
          BIND({{PredicateAt($"<{PositionFunction}>({edge}, {role}, ?x)", role)}} AS ?p)
          FILTER NOT EXISTS { {{edge}} ?p ?x }
        }
        """,
        $$"""
        INSERT { {{edge}} {{role}} ?member . {{edge}} ?next ?member } WHERE {
          { SELECT (MAX(?position) AS ?last) {
            {{edge}} ?p ?x .
            BIND(<{{Xsd.Integer}}>(STRBEFORE({{PositionAndRole}}, ':')) AS ?position)
            FILTER(BOUND(?position) && {{IsPositionIn(role)}})
          } }
          {{edge}} a {{Class}} .
          { VALUES (?index ?member) { {{string.Join(' ', members.Select(static (one, at) => $"({at} {one})"))}} } }
          BIND({{PredicateAt("COALESCE(?last + 1, 0) + ?index", role)}} AS ?next)
        }
        """,
    ];

    /// <summary>The operations that remove every occurrence of these members from a role.</summary>
    public static string[] Remove(Term edge, Term role, IEnumerable<Term> members) =>
    [
        $"DELETE {{ {edge} {role} ?x }} WHERE {{ VALUES ?x {{ {string.Join(' ', members)} }} "
            + $"{Holds($"{edge}", $"{role}", "?x")} }}",
        DeleteUnusedPositions(edge, role),
    ];

    /// <summary>Deletes an edge; without <paramref name="force"/>, only if no other edge has it as a member.</summary>
    public static string Delete(Term edge, bool force)
    {
        var isUnused = $"FILTER NOT EXISTS {{ {Holds("?other", "?role", $"{edge}")} FILTER(?other != {edge}) }}";
        return $"DELETE {{ {edge} ?p ?o }} WHERE {{ {edge} ?p ?o . "
            + $"FILTER EXISTS {{ {IsEdge($"{edge}")} }} {(force ? "" : isUnused)} }}";
    }

    /// <summary>Tests whether <c>?p</c> gives a position in this role.</summary>
    public static string IsPositionIn(Term role) => $"STRAFTER({PositionAndRole}, ':') = STR({role})";

    static string IsEdge(string edge) => $"{{ {edge} a {Class} }} UNION {{ {edge} {HasRole} ?anyRole }} "
        + $"UNION {{ ?anyRole {SchemaRole} true . {edge} ?anyRole ?anyMember }}";

    static string Holds(string edge, string role, string member) => $"{edge} {role} {member} . "
        + $"FILTER EXISTS {{ {{ {edge} {HasRole} {role} }} UNION {{ {role} {SchemaRole} true }} }}";

    static string DeleteUnusedPositions(Term edge, Term role) => $"DELETE {{ {edge} ?p ?x }} WHERE {{ {edge} ?p ?x . "
        + $"FILTER({IsPositionIn(role)}) FILTER NOT EXISTS {{ {edge} {role} ?x }} }}";

    static string PredicateAt(string position, Term role)
        => $"IRI(CONCAT('{PositionPrefix}', STR({position}), ':', STR({role})))";
}
