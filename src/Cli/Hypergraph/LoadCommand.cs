using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Client.Private;
using QuilActors.Host;
using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Spaces.Graphs;

namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg load</c>: validates all files, then uploads them in parts. Blank node names derive from a hash
/// of the whole input, so resending a part is idempotent. A private graph takes all files in one update.</summary>
sealed class LoadCommand(CliContext context, ParseResult parsed)
{
    const int PartCharsMax = 256 << 10;
    const int BarWidth = 30;

    /// <summary>Prefixes of buffered lines: a plain insert, the first line of a replacing record, and a later line of
    /// one.</summary>
    const char Added = '+', Begins = '=', Continues = '.';

    static readonly TimeSpan OnTerminal = TimeSpan.FromMilliseconds(200);
    static readonly TimeSpan InFile = TimeSpan.FromSeconds(5);

    readonly bool _isTerminal = ReferenceEquals(context.Error, Console.Error) && !Console.IsErrorRedirected;
    readonly Stopwatch _sinceSaid = Stopwatch.StartNew();
    int _drawn;
    long _total;

    public static Command Build(CliContext context)
    {
        var files = new RdfFiles(context);
        var names = new Argument<string[]>("file")
        {
            Description = "RDF, CSV or JSON files, optionally .gz; - for standard input",
            Arity = ArgumentArity.OneOrMore,
        };
        var graph = new Option<string?>("--graph")
        { Description = "load into this named graph instead of the default graph", HelpName = "iri" };
        var skip = NumberOption.Of("--skip", "number of statements to skip, to resume an interrupted load",
            0, long.MaxValue, 0L);
        var privately = new PrivateOption(context);
        return RdfFiles.VerbOf("load", "Load RDF, CSV, JSON or a property graph", (parsed, cancel)
            => privately.IsGiven(parsed)
                ? privately.RunAsync(parsed, [skip], target => RunAsync(parsed, target, cancel), cancel)
                : RunAsync(parsed, null, cancel),
            [names, graph, .. files.Options, skip, .. privately.Options]);

        async Task RunAsync(ParseResult parsed, PrivateGraph? target, CancellationToken cancel)
        {
            var load = new LoadCommand(context, parsed);
            await using var lines = new StreamWriter(RdfFiles.Scratch());
            foreach (var (number, file) in parsed.GetValue(names)!.Index())
                await files.ReadAsync(parsed, file, parsed.GetValue(graph), $"{number}",
                    record => load.Check(record, lines, isPrivate: target is not null), cancel);
            files.End(parsed);
            files.Report(parsed);
            await lines.FlushAsync(cancel);
            var stored = new StoredView(target is null
                ? await load.SendAsync(lines.BaseStream, parsed.GetValue(skip), cancel)
                : await load.StoreAsync(lines.BaseStream, target, cancel), 0);
            context.Printer(parsed).One(stored, GraphJson.Default.StoredView, ("inserted", $"{stored.Inserted}"));
        }
    }

    /// <summary>The scope of the blank nodes.</summary>
    static async Task<string> DocumentOfAsync(Stream lines, CancellationToken cancel)
    {
        lines.Position = 0;
        return Convert.ToHexStringLower(await SHA256.HashDataAsync(lines, cancel))[..20];
    }

    /// <summary>Splits the input into parts. A replacing record is never split or mixed with plain inserts.</summary>
    static IEnumerable<(string Lines, int Count, bool Replaces)> Parts(Stream bytes, long skip)
    {
        bytes.Position = 0;
        using var text = SavedText.Open(bytes);
        var (part, count, replaces) = (new StringBuilder(), 0, false);
        while (text.ReadLine() is { } line)
        {
            if (skip-- > 0)
                continue;
            if (skip == -1 && line[0] == Continues)
            {
                throw new CliException(ExitCode.Usage, "Usage", "--skip ends inside a record",
                    "use the number that the interrupted load printed, or omit --skip");
            }
            if (count > 0 && line[0] != Continues && (part.Length >= PartCharsMax || replaces != (line[0] == Begins)))
            {
                yield return (part.ToString(), count, replaces);
                (part.Length, count) = (0, 0);
            }
            part.Append(line.AsSpan(1)).Append('\n');
            (count, replaces) = (count + 1, line[0] != Added);
        }
        if (count > 0)
            yield return (part.ToString(), count, replaces);
    }

    void Check(DataRecord record, StreamWriter lines, bool isPrivate)
    {
        foreach (var (index, quad) in record.Quads.Index())
        {
            if (isPrivate)
                Statements.RequireUsersValid(quad);
            else
                Statements.RequireStorable(quad);
            lines.Write(!record.Replaces ? Added : index == 0 ? Begins : Continues);
            lines.WriteLine(quad.ToString());
            if (++_total % 1000 == 0)
                Show($"reading: {_total} statements");
        }
    }

    async Task<long> StoreAsync(Stream lines, PrivateGraph target, CancellationToken cancel)
    {
        End(0);
        var document = await DocumentOfAsync(lines, cancel);
        var (quads, replaced) = (new QuadSet(), new HashSet<(Term Subject, Term Graph)>());
        foreach (var (part, _, replaces) in Parts(lines, 0))
        {
            using var bytes = new MemoryStream(Encoding.UTF8.GetBytes(part));
            await LocalGraphs.ReadAsync(bytes, RdfFormat.NQuads, null, document, quad =>
            {
                quads.Add(quad);
                if (replaces)
                    replaced.Add((quad.Subject, quad.Graph));
            }).WaitAsync(cancel);
            GraphLimits.Default.Require(quads.Count, quads.Bytes);
        }
        await target.Endpoint.LoadAsync(quads, replaced, cancel);
        return _total;
    }

    async Task<long> SendAsync(Stream lines, long skip, CancellationToken cancel)
    {
        if (skip > _total)
            throw new CliException(
                ExitCode.Usage, "Usage", $"--skip {skip}: there are only {_total} statements", "leave it out");
        var document = await DocumentOfAsync(lines, cancel);
        var (done, watch) = (skip, Stopwatch.StartNew());
        using var admin = context.Admin(parsed);
        try
        {
            foreach (var (part, count, replaces) in Parts(lines, skip))
            {
                var route = GraphRoutes.Add.With(GraphRoutes.Document, document)
                    .With(GraphRoutes.Replace, replaces ? "subjects" : null);
                await admin.UploadAsync(route, new StringContent(part, null, RdfFormat.NQuads.MediaTypes[0]), cancel);
                done += count;
                var perSecond = (done - skip) / watch.Elapsed.TotalSeconds;
                Show($"[{new string('#', (int)(BarWidth * done / _total)).PadRight(BarWidth, '.')}] "
                    + $"{done} of {_total}, {perSecond:0}/s, {(_total - done) / perSecond:0} s left");
            }
            return done - skip;
        }
        finally
        {
            End(done);
        }
    }

    void Show(string line)
    {
        if (_sinceSaid.Elapsed < (_isTerminal ? OnTerminal : InFile) || parsed.GetValue(context.Options.Quiet))
            return;
        _sinceSaid.Restart();
        context.Error.Write(_isTerminal ? line.PadRight(_drawn = Math.Max(_drawn, line.Length)) + "\r" : line + "\n");
    }

    void End(long done)
    {
        if (_drawn > 0)
            context.Error.Write(new string(' ', _drawn) + "\r");
        if (done > 0 && done < _total)
            context.Complain($"{done} of {_total} statements are stored; to resume, run it again with --skip {done}");
    }
}
