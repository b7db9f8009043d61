using QuilActors.Client.Linq;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client;

/// <summary>The hyperedges of a graph. Each change is one SPARQL update, and therefore one transaction.</summary>
public sealed class Hyperedges
{
    /// <summary>Leaves room for the role inside the predicate of a position statement.</summary>
    const int RoleCharsMax = 1024;

    readonly Graph _graph;

    internal Hyperedges(Graph graph) => _graph = graph;

    /// <summary>Creates an edge, replacing all statements about its IRI.</summary>
    public async Task PutAsync(Hyperedge edge, CancellationToken cancel = default)
    {
        var subject = RecordShape.IriOf(edge.Iri);
        List<Quad> quads =
        [
            new(subject, RdfNames.Type, EdgeStatements.Class),
            .. EdgeStatements.Declare(NewMembers(subject, edge.Members), static _ => true),
            .. edge.Properties.Select(property => QuadOf(subject, property)),
        ];
        if (edge.Class is not null)
            quads.Add(new Quad(subject, RdfNames.Type, RecordShape.IriOf(edge.Class)));
        await RunAsync([$"DELETE {{ {subject} ?p ?o }} WHERE {{ {subject} ?p ?o }}",
            $"INSERT {{\n{Graph.TextOf(quads)}}} WHERE {{}}"], cancel);
    }

    /// <summary>Removes every occurrence of some members, then appends others to their roles. Concurrent changes of one
    /// edge all take effect.</summary>
    /// <returns>Whether the edge exists.</returns>
    public async Task<bool> ChangeAsync(
        string iri, IEnumerable<EdgeMember>? add = null, IEnumerable<EdgeMember>? remove = null,
        CancellationToken cancel = default)
    {
        var edge = RecordShape.IriOf(iri);
        var removals = ByRole((remove ?? []).Select(member => QuadOf(edge, member)))
            .SelectMany(role => EdgeSparql.Remove(edge, role.Key, role));
        var additions = ByRole(NewMembers(edge, add ?? [])).SelectMany(role => EdgeSparql.Append(edge, role.Key, role));
        return (await RunAsync([EdgeSparql.Mark(edge), .. removals, .. additions], cancel)).Inserted > 0;
    }

    /// <summary>Deletes an edge with its properties. Its members remain.</summary>
    /// <param name="force">Delete it even if other edges of the graph have it as a member. They keep its IRI.</param>
    /// <returns>False if it does not exist, or was kept because it is a member.</returns>
    public async Task<bool> RemoveAsync(string iri, bool force = false, CancellationToken cancel = default)
        => (await RunAsync([EdgeSparql.Delete(RecordShape.IriOf(iri), force)], cancel)).Deleted > 0;

    /// <summary>Returns null if the IRI is not that of a hyperedge.</summary>
    public async Task<Hyperedge?> GetAsync(string iri, CancellationToken cancel = default)
        => (await GetAllAsync([iri], cancel)).FirstOrDefault();

    /// <summary>Lists edges by IRI. A filter with a member is an incidence query, which uses the index.</summary>
    public Task<List<Hyperedge>> ListAsync(EdgeFilter filter, CancellationToken cancel = default)
        => ReadAsync(EdgeSparql.Page(filter), cancel);

    internal Task<List<Hyperedge>> GetAllAsync(IEnumerable<string> iris, CancellationToken cancel)
        => ReadAsync($"{{ VALUES ?e {{ {string.Join(' ', iris.Select(RecordShape.IriOf))} }} }}", cancel);

    static ILookup<Term, Term> ByRole(IEnumerable<Quad> members)
        => members.ToLookup(static quad => quad.Predicate, static quad => quad.Object);

    static List<Quad> NewMembers(Term edge, IEnumerable<EdgeMember> members)
        => [.. members.Select(member => member.Target != edge.Text ? QuadOf(edge, member)
            : throw new GraphException(GraphFault.Syntax,
                $"the hyperedge {GraphException.Excerpt($"{edge}")} cannot be its own member", "give it another IRI"))];

    static Quad QuadOf(Term edge, EdgeMember member)
    {
        var role = RecordShape.IriOf(member.Role);
        return !EdgeStatements.IsReserved(role) && role.Text.Length <= RoleCharsMax
            ? new Quad(edge, role, RecordShape.IriOf(member.Target))
            : throw new GraphException(GraphFault.Syntax, $"{GraphException.Excerpt($"{role}")} cannot be a role",
                $"use a property of your own, of up to {RoleCharsMax} characters");
    }

    // A blank node is rejected, because an update would replace it with a new one.
    static Quad QuadOf(Term edge, EdgeProperty property) => new(edge, RecordShape.IriOf(property.Iri),
        property.Value.Kind == TermKind.Literal
            ? property.Value
            : RecordShape.IriOf(RecordShape.NameOf(property.Value)));

    /// <summary>Null if the statements do not describe a hyperedge.</summary>
    static Hyperedge? EdgeOf(List<Quad> about, HashSet<Term> schemaRoles)
    {
        var edge = about[0].Subject;
        var roles = about.Where(static quad => quad.Predicate.Equals(EdgeStatements.HasRole))
            .Select(static quad => quad.Object)
            .Concat(about.Select(static quad => quad.Predicate).Where(schemaRoles.Contains)).ToHashSet();
        if (roles.Count == 0 && !about.Contains(new Quad(edge, RdfNames.Type, EdgeStatements.Class)))
            return null;
        var properties = about
            .Where(quad => !EdgeStatements.IsDeclaration(quad) && !EdgeStatements.IsMember(quad, roles.Contains))
            .OrderBy(static quad => quad.ToString(), StringComparer.Ordinal)
            .Select(static quad => new EdgeProperty(quad.Predicate.Text, quad.Object)).ToList();
        var type = properties.Find(static one => one.Iri == RdfNames.Type.Text && one.Value.Kind == TermKind.Iri);
        var members = EdgeStatements.Members(about, roles.Contains)
            .ConvertAll(static one => new EdgeMember(one.Role.Text, RecordShape.NameOf(one.Target)));
        return new Hyperedge(RecordShape.NameOf(edge), members)
        { Class = type?.Value.Text, Properties = properties.FindAll(one => one != type) };
    }

    /// <summary>Reads the edges that a pattern binds to <c>?e</c>, all from one snapshot.</summary>
    async Task<List<Hyperedge>> ReadAsync(string pattern, CancellationToken cancel)
    {
        var rows = await _graph.SelectAsync($"SELECT ?e ?p ?o ?isRole {_graph.From}WHERE {{ {pattern} ?e ?p ?o . "
            + $"OPTIONAL {{ ?p {EdgeStatements.SchemaRole} ?isRole }} }}", cancel);
        var schemaRoles = rows.Where(static row => Term.True.Equals(row[3])).Select(static row => row[1]!).ToHashSet();
        return [.. rows.Select(static row => new Quad(row[0]!, row[1]!, row[2]!)).Distinct()
            .GroupBy(static quad => quad.Subject).Select(about => EdgeOf([.. about], schemaRoles)).OfType<Hyperedge>()
            .OrderBy(static edge => edge.Iri, StringComparer.Ordinal)];
    }

    Task<(long Inserted, long Deleted)> RunAsync(string[] operations, CancellationToken cancel)
        => _graph.UpdateAsync(string.Join(" ;\n", operations.Select(operation => _graph.With + operation)), cancel);
}
