using QuilActors.Host;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg schema</c>: compiles a schema and checks it against an older schema or against data.</summary>
sealed class SchemaCommand(CliContext context)
{
    const int SchemaBytesMax = 4 << 20;
    const int MisfitsShown = 100;

    readonly RdfFiles _files = new(context);

    readonly Argument<string> _file = new("file") { Description = "the schema in Turtle, or - for standard input" };

    readonly Option<string?> _space = new("--csharp")
    { Description = "print C# records in this namespace instead of JSON", HelpName = "namespace" };

    readonly Option<bool> _inverted = new("--legacy-inverted")
    { Description = "read rdfs:range as the owner of a property and rdfs:domain as its type" };

    readonly Option<string?> _older = new("--older")
    { Description = "fail unless the schema only adds to this older schema", HelpName = "file" };

    readonly Option<bool> _check = new("--check") { Description = "validate the node's graphs against the schema" };

    readonly Option<string[]> _data = new("--data")
    { Description = "validate this file instead of the node's graphs; repeatable", HelpName = "file" };

    readonly Option<string?> _graph = new("--graph")
    { Description = "validate only this graph: an IRI or 'default'", HelpName = "iri" };

    public static Command Build(CliContext context)
    {
        var verb = new SchemaCommand(context);
        return RdfFiles.VerbOf("schema", "Compile a schema to JSON or C#, or validate data against it", verb.RunAsync,
            [verb._file, verb._space, verb._inverted, verb._older, verb._check, verb._data, verb._graph,
                .. verb._files.Options]);
    }

    static CliException Refusal(string what, List<string> faults, string? hint = null)
        => new(ExitCode.Failed, "schema", $"{what}\n{string.Join('\n', faults.Select(Plain.Line))}", hint);

    async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var (file, space) = (parsed.GetValue(_file)!, parsed.GetValue(_space));
        var checks = parsed.GetValue(_check) || parsed.GetValue(_data) is { Length: > 0 };
        if (checks ? space is not null : parsed.GetValue(_graph) is not null)
        {
            throw new CliException(ExitCode.Usage, "Usage",
                checks ? "--csharp cannot be combined with --check or --data" : "--graph needs --check or --data",
                checks ? "run it once with --csharp and once without" : "add --check");
        }
        var schema = await CompileAsync(parsed, file, cancel);
        if (parsed.GetValue(_older) is { } older && SchemaEvolution
            .Faults(await CompileAsync(parsed, older, cancel), schema)
            .Select(one => $"{(one.IsInOlder ? older : file)}: {one.Fault}").ToList() is { Count: > 0 } faults)
        {
            throw Refusal($"{file} is not compatible with {older}", faults,
                "a schema may only add classes, and fields with a qa:default");
        }
        if (checks)
            Show(parsed, await CheckAsync(parsed, schema, cancel));
        else if (space is not null)
            await context.Output.WriteAsync(Plain.Lines(SchemaCode.Of(schema, space)), cancel);
        else
            context.Printer(parsed).Document(SchemaJson.Of(schema));
    }

    async Task<Schema> CompileAsync(ParseResult parsed, string file, CancellationToken cancel)
    {
        var bytes = await NamedFile.ReadAsync(
            file == "-" ? file : NamedFile.Require(file, "name a schema in Turtle"), SchemaBytesMax, cancel);
        try
        {
            var statements = await LocalGraphs.ReadPlacedAsync(bytes, _files.BaseOf(parsed, file)).WaitAsync(cancel);
            return SchemaCompiler.Compile(statements, parsed.GetValue(_inverted), out var faults) ?? throw Refusal(
                $"{file} has {Units.Count(faults.Count, "fault")}", [.. faults.Select(fault => $"{file}: {fault}")]);
        }
        catch (GraphException refused)
        {
            throw new GraphException(refused.Fault, $"{file}: {refused.Message}",
                refused.Hint is "" ? "a schema is written in Turtle" : refused.Hint);
        }
    }

    async Task<SchemaCheck> CheckAsync(ParseResult parsed, Schema schema, CancellationToken cancel)
    {
        var check = new SchemaCheck(schema);
        var graph = parsed.GetValue(_graph) switch
        {
            null => null,
            "default" or "DEFAULT" => Term.DefaultGraph,
            var iri => Iris.Named(iri),
        };
        if (parsed.GetValue(_data) is { Length: > 0 } files)
        {
            foreach (var (number, file) in files.Index())
            {
                await _files.ReadAsync(parsed, file, null, $"{number}", record =>
                {
                    foreach (var quad in record.Quads.Where(quad => graph is null || graph.Equals(quad.Graph)))
                        check.Add(quad);
                }, cancel);
            }
            _files.End(parsed);
            return check;
        }
        await using var answer = new BufferedQueryResult(context);
        var route = graph is { IsDefaultGraph: true } ? GraphRoutes.Export.With(GraphRoutes.DefaultGraph, "")
            : GraphRoutes.Export.With(GraphRoutes.Graph, graph?.Text);
        await answer.FetchAsync(parsed, route.With(GraphRoutes.Format, "nq"), null, cancel);
        await LocalGraphs.ReadAsync(answer.Rewound(), RdfFormat.NQuads, null, "",
            quad => check.Add(quad with { Graph = graph ?? quad.Graph })).WaitAsync(cancel);
        return check;
    }

    void Show(ParseResult parsed, SchemaCheck check)
    {
        var (print, misfits) = (context.Printer(parsed), check.Misfits().ToList());
        var shown = misfits.Take(MisfitsShown).ToList();
        if (print.IsTable)
        {
            shown.ForEach(one => context.Print(Plain.Line(TermText.Prefixed(one.Record)
                + (one.Graph.IsDefaultGraph ? "" : $" in {TermText.Prefixed(one.Graph)}")
                + $": {TermText.Prefixed(one.Field)} {one.Message}")));
        }
        print.One(new CheckView(check.Records, misfits.Count, shown.ConvertAll(static one => new SchemaViolationView(
                one.Graph.IsDefaultGraph ? null : Name(one.Graph), Name(one.Record), one.Field.Text, one.Message))),
            ModelJson.Default.CheckView, ("records", $"{check.Records}"), ("misfits", $"{misfits.Count}"));
        if (misfits.Count > 0)
        {
            throw new CliException(ExitCode.Failed, "misfit", "the data does not fit the schema",
                misfits.Count > shown.Count ? $"these are the first {shown.Count}" : null);
        }
        if (check.Records == 0)
            context.Say(parsed,
                "no record belongs to a schema class; for example, rows of people.csv have the class data:people");

        static string Name(Term term) => term.Kind == TermKind.Blank ? $"{term}" : term.Text;
    }
}
