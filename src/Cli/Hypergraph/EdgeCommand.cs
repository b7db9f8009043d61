using QuilActors.Client;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg edge</c>: users' hyperedges.</summary>
sealed class EdgeCommand(CliContext context)
{
    const int MembersShown = 4;

    readonly Argument<string> _edge = new("edge") { Description = "IRI of the hyperedge, such as data:sale:1" };

    public Command Build()
        => Verb.Group("edge", "Create, change and find hyperedges", Put(), Get(), Change(), Remove(), List());

    public static async Task ListAsync(
        CliContext cli, ParseResult parsed, Hyperedges edges, EdgeFilter filter, CancellationToken cancel)
    {
        var page = await edges.ListAsync(filter, cancel);
        Print(cli.Printer(parsed), page);
        if (page.Count == filter.Limit)
            cli.Say(parsed, $"there may be more; `quil hg edge ls` continues with --skip {filter.Offset + page.Count}");
    }

    static void Print(Printer print, List<Hyperedge> edges) => print.List(
        edges.ConvertAll(EdgeView.Of), EdgeJson.Default.EdgeView,
        new("EDGE", edge => EdgeText.Short(edge.Iri)), new("CLASS", edge => EdgeText.Short(edge.Class)),
        new("COUNT", edge => $"{edge.Members.Count}", Right: true), new("MEMBERS", edge => Summary(edge.Members)));

    static string Summary(IReadOnlyList<EdgeMember> members) => string.Join(' ', members.Take(MembersShown)
        .Select(static one => $"{EdgeText.Short(one.Role)}={EdgeText.Short(one.Target)}"))
        + (members.Count > MembersShown ? " .." : "");

    static Option<string?> IriOption(string name, string description)
        => new(name) { Description = description, HelpName = "iri" };

    Command Put()
    {
        var members = new Argument<string[]>("member")
        { Description = "ROLE=MEMBER; repeat a role to give it several members", Arity = ArgumentArity.OneOrMore };
        var type = IriOption("--class", "class of the edge");
        var texts = new Option<string[]>("--text")
        { Description = "a text property of the edge; repeatable", HelpName = "property=text" };
        return NodeGraph.VerbOf(context, "put", "Create or replace a hyperedge", (parsed, graph, cancel) =>
        {
            var edge = new Hyperedge(IriOf(parsed), EdgeText.Members(parsed.GetValue(members)))
            {
                Class = EdgeText.OptionalIri(parsed.GetValue(type)),
                Properties = EdgeText.Properties(parsed.GetValue(texts)),
            };
            return graph.Edges.PutAsync(edge, cancel);
        }, _edge, members, type, texts);
    }

    Command Get() => NodeGraph.VerbOf(context, "get", "Show a hyperedge", async (parsed, graph, cancel) =>
    {
        var edge = await graph.Edges.GetAsync(IriOf(parsed), cancel) ?? throw EdgeText.Missing(IriOf(parsed));
        (string, string)[] lines =
        [
            ("edge", EdgeText.Short(edge.Iri)), ("class", EdgeText.Short(edge.Class)),
            .. edge.Members.Select(static (one, index)
                => ($"member {index}", $"{EdgeText.Short(one.Role)}={EdgeText.Short(one.Target)}")),
            .. edge.Properties.Select(static one
                => ("property", $"{EdgeText.Short(one.Iri)}={TermText.Prefixed(one.Value)}")),
        ];
        context.Printer(parsed).One(EdgeView.Of(edge), EdgeJson.Default.EdgeView, lines);
    }, _edge);

    Command Change()
    {
        var add = new Option<string[]>("--add")
        { Description = "append a member to a role; repeatable", HelpName = "role=member" };
        var remove = new Option<string[]>("--remove")
        { Description = "first remove a member from a role; repeatable", HelpName = "role=member" };
        return NodeGraph.VerbOf(context, "change", "Add and remove members atomically", async (parsed, graph, cancel) =>
        {
            var (added, removed) = (EdgeText.Members(parsed.GetValue(add)), EdgeText.Members(parsed.GetValue(remove)));
            if (added.Length + removed.Length == 0)
                throw new CliException(ExitCode.Usage, "Usage", "no change is given", "use --add or --remove");
            if (!await graph.Edges.ChangeAsync(IriOf(parsed), added, removed, cancel))
                throw EdgeText.Missing(IriOf(parsed));
        }, _edge, add, remove);
    }

    Command Remove()
    {
        var force = new Option<bool>("--force") { Description = "delete it even if it is a member of other edges" };
        return NodeGraph.VerbOf(context, "rm", "Delete a hyperedge", async (parsed, graph, cancel) =>
        {
            var iri = IriOf(parsed);
            if (await graph.Edges.RemoveAsync(iri, parsed.GetValue(force), cancel))
                return;
            throw await graph.Edges.GetAsync(iri, cancel) is null ? EdgeText.Missing(iri) : new CliException(
                ExitCode.Conflict, AdminErrors.Conflict, $"{EdgeText.Short(iri)} is a member of other hyperedges",
                "`quil hg edge ls --member` lists them; remove it from them, or use --force");
        }, _edge, force);
    }

    Command List()
    {
        var type = IriOption("--class", "list only edges of this class");
        var member = IriOption("--member", "list only edges with this member");
        var role = IriOption("--role", "list only edges that have a member, or --member, in this role");
        var limit = NumberOption.Of("--limit", "maximum number of edges, 1 to 10000", 1, 10_000, 100);
        var skip = NumberOption.Of("--skip", "number of edges to skip", 0, int.MaxValue, 0);
        return NodeGraph.VerbOf(context, "ls", "List hyperedges by IRI", async (parsed, graph, cancel) =>
        {
            var filter = new EdgeFilter
            {
                Class = EdgeText.OptionalIri(parsed.GetValue(type)),
                Member = EdgeText.OptionalIri(parsed.GetValue(member)),
                Role = EdgeText.OptionalIri(parsed.GetValue(role)),
                Limit = parsed.GetValue(limit),
                Offset = parsed.GetValue(skip),
            };
            await ListAsync(context, parsed, graph.Edges, filter, cancel);
        }, type, member, role, limit, skip);
    }

    string IriOf(ParseResult parsed) => EdgeText.Iri(parsed.GetValue(_edge)!);
}
