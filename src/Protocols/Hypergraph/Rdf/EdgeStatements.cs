using System.Globalization;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>One occurrence of a member in a role of a user's hyperedge.</summary>
readonly record struct Incidence(Term Role, long Position, Term Target);

/// <summary>Maps users' hyperedges to statements, which all have the edge as their subject. <c>edge role target</c>
/// alone decides membership; position statements only add order and repetition. Any set of statements therefore reads
/// as a valid edge, whatever a SPARQL update has done to it.</summary>
static class EdgeStatements
{
    public const string PositionFunction = Names.Prefix + "position";

    /// <summary>The predicate of a position statement is this, the position, a colon and the role's IRI.</summary>
    public const string PositionPrefix = "urn:quilactors:hg:at:";

    public static Term Class { get; } = Term.Iri(Names.Prefix + "Hyperedge");

    /// <summary>Declares a property to be a role of one edge.</summary>
    public static Term HasRole { get; } = Term.Iri(Names.Prefix + "hasRole");

    /// <summary>Declares a property to be a role of every subject in the graph, as a schema does.</summary>
    public static Term SchemaRole { get; } = Term.Iri(Names.Prefix + "role");

    /// <summary>Adds the statements that make a hyperedge of each subject that has a member.</summary>
    /// <param name="quads">Their order and repetitions become those of the members.</param>
    /// <param name="isRole">Tests a predicate.</param>
    public static IReadOnlyList<Quad> Declare(IReadOnlyList<Quad> quads, Func<Term, bool> isRole)
    {
        var all = new List<Quad>(quads);
        foreach (var members in quads.Where(quad => IsMember(quad, isRole))
            .GroupBy(static quad => (quad.Subject, quad.Predicate, quad.Graph)))
        {
            var (edge, role, graph) = members.Key;
            all.Add(new Quad(edge, RdfNames.Type, Class, graph));
            all.Add(new Quad(edge, HasRole, role, graph));
            if (members.Skip(1).Any())
                all.AddRange(members.Select((quad, position) => quad with { Predicate = At(position, role) }));
        }
        return [.. all.Distinct()];
    }

    /// <summary>The members of an edge, by role and position. Those without a position statement follow the others of
    /// their role, sorted by name.</summary>
    /// <param name="about">The distinct statements about the edge.</param>
    /// <param name="isRole">Tests a predicate.</param>
    public static List<Incidence> Members(IReadOnlyList<Quad> about, Func<Term, bool> isRole)
    {
        var positions = about.Select(PositionOf).OfType<Incidence>().ToLookup(static one => (one.Role, one.Target));
        var members = new List<Incidence>();
        foreach (var role in about.Where(quad => IsMember(quad, isRole))
            .OrderBy(static quad => quad.Predicate.Text, StringComparer.Ordinal)
            .ThenBy(static quad => quad.Object.Text, StringComparer.Ordinal)
            .GroupBy(static quad => quad.Predicate, static quad => quad.Object))
        {
            var placed = role.SelectMany(target => positions[(role.Key, target)])
                .OrderBy(static one => one.Position).ToList();
            var next = placed.Count == 0 ? 0 : placed[^1].Position + 1;
            members.AddRange(placed);
            members.AddRange(role.Where(target => !positions.Contains((role.Key, target)))
                .Select((target, index) => new Incidence(role.Key, next + index, target)));
        }
        return members;
    }

    public static bool IsMember(Quad quad, Func<Term, bool> isRole)
        => quad.Object.Kind != TermKind.Literal && isRole(quad.Predicate);

    /// <summary>Whether it is one of the statements that <see cref="Declare"/> adds.</summary>
    public static bool IsDeclaration(Quad quad)
        => quad.Predicate.Equals(RdfNames.Type) ? quad.Object.Equals(Class) : IsReserved(quad.Predicate);

    /// <summary>Whether the mapping itself uses this predicate, so that it cannot be a role.</summary>
    public static bool IsReserved(Term predicate) => predicate.Equals(RdfNames.Type) || predicate.Equals(HasRole)
        || predicate.Text.StartsWith(PositionPrefix, StringComparison.Ordinal);

    /// <summary>Null unless it is a position statement.</summary>
    public static Incidence? PositionOf(Quad quad)
        => quad.Predicate.Text.StartsWith(PositionPrefix, StringComparison.Ordinal)
            && quad.Predicate.Text[PositionPrefix.Length..].Split(':', 2) is [var digits, var role]
            && uint.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var position)
                ? new Incidence(Term.Iri(role), position, quad.Object)
                : null;

    static Term At(int position, Term role) => Term.Iri($"{PositionPrefix}{position}:{role.Text}");
}
