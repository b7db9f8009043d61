using QuilActors.Cli.Hypergraph;
using QuilActors.Client;
using QuilActors.Protocols.Files.Oblivious;

namespace QuilActors.Cli.Oblivious;

/// <summary>Prints one member of a hyperedge, without telling the node its index.</summary>
sealed class MemberLookup(CliContext context, ParseResult parsed, uint index, CancellationToken cancel)
{
    /// <summary>The user may read the whole edge, so it is downloaded and the member is chosen here.</summary>
    /// <param name="asAdmin">Ignore the access key, whose default graph differs from the admin's.</param>
    public async Task OfUserEdgeAsync(EdgeLocation location, bool asAdmin)
    {
        var admin = context.Admin(parsed);
        using var graph = new Graph(new NodeGraph(admin));
        if (asAdmin)
            admin.GraphKey = null;
        var edge = await EdgeLocation.EdgesOf(graph, location.GraphIri).GetAsync(location.Iri, cancel)
            ?? throw EdgeText.Missing(location.Iri);
        var member = index < edge.Members.Count ? edge.Members[(int)index]
            : throw Missing($"it has {edge.Members.Count}");
        context.Printer(parsed).One(member, EdgeJson.Default.EdgeMember,
            ("role", EdgeText.Short(member.Role)), ("target", EdgeText.Short(member.Target)));
    }

    public async Task OfAtomAsync(ObliviousReader reader, AddressDigits address)
    {
        var member = await reader.MemberAsync(address, index)
            ?? throw Missing("`quil hg ls -o wide` shows the member count");
        context.Printer(parsed).One(member, LookupJson.Default.MemberSheet, ("address", member.Address),
            ("kind", member.Kind), ("role", $"{member.Role}"), ("position", $"{member.Position}"));
    }

    CliException Missing(string count) => new(ExitCode.NotFound, AdminErrors.NotFound,
        $"the hyperedge has no member {index}", $"indexes start at 0; {count}");
}
