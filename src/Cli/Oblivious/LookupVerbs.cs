using QuilActors.Cli.Fs;
using QuilActors.Cli.Hypergraph;
using QuilActors.Protocols.Files.Oblivious;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Oblivious;

namespace QuilActors.Cli.Oblivious;

/// <summary><c>quil hg get</c> and <c>quil hg member</c>.</summary>
static class LookupVerbs
{
    const int AddressesMax = 64;

    public static Command AddTo(Command hypergraph, CliContext context)
    {
        hypergraph.Add(Get(context));
        hypergraph.Add(Member(context));
        return hypergraph;
    }

    static Command Get(CliContext context)
    {
        var names = new Argument<string[]>("address")
        {
            Description = "an IRI, 16 to 64 hex digits as `quil hg ls` shows them, fs://bucket or fs://bucket/key",
            Arity = ArgumentArity.OneOrMore,
        };
        var oblivious = new Option<bool>("--oblivious")
        { Description = "experimental: hide from the node both the address and whether it exists" };
        var reveal = NumberOption.Of("--reveal-bits",
            "with --oblivious: number of leading address bits to reveal, for a smaller lookup table", 0,
            KeyRange.BitsMax, 0);
        var graph = new Option<string?>("--graph")
        { Description = "look up IRIs in this named graph instead of the default graph", HelpName = "iri" };
        return RdfFiles.VerbOf("get", "Get records by IRI, or atoms by address or name", async (parsed, cancel) =>
        {
            var (asked, isOblivious) = (parsed.GetValue(names)!, parsed.GetValue(oblivious));
            if (!isOblivious && parsed.GetResult(reveal) is { Implicit: false })
                throw WrongUse("without --oblivious the node would learn the whole address", "add --oblivious");
            if (asked.Length > AddressesMax)
                throw WrongUse($"{asked.Length} addresses are too many", $"ask for {AddressesMax} at a time");
            var (bits, named) = (parsed.GetValue(reveal), parsed.GetValue(graph));
            if (named is null && !asked.Any(SubjectLookup.IsIri))
                await GetAtomsAsync(context, parsed, asked, isOblivious, bits, cancel);
            else if (Array.Find(asked, static text => !SubjectLookup.IsIri(text)) is { } other)
                throw WrongUse($"'{other}' is not an IRI", "get atoms in a separate command, without --graph");
            else if (bits > 0)
                throw WrongUse("--reveal-bits does not apply to IRIs", "leave it out");
            else
                await new SubjectLookup(context, parsed, named, isOblivious).RunAsync(asked, cancel);
        }, names, oblivious, reveal, graph);
    }

    static async Task GetAtomsAsync(
        CliContext context, ParseResult parsed, string[] asked, bool isOblivious, int bits, CancellationToken cancel)
    {
        var addresses = Array.ConvertAll(asked, AddressOf);
        using var admin = context.Admin(parsed);
        var found = isOblivious
            ? await Reader(context, parsed, admin, bits == 0 ? "no address" : $"{bits} of each address's bits", cancel)
                .FindAsync(addresses, bits)
            : await FindPlainlyAsync(admin, addresses, cancel);
        if (found.SelectMany(static sheets => sheets).ToArray() is { Length: > 0 } all)
            Print(context, context.Printer(parsed), all);
        if (asked.Where((_, i) => found[i].Count == 0).ToArray() is { Length: > 0 } missing)
        {
            throw new CliException(ExitCode.NotFound, AdminErrors.NotFound,
                $"nothing at {string.Join(", ", missing)}", "it never existed or was deleted; see `quil hg ls`");
        }
    }

    static Command Member(CliContext context)
    {
        var edge = new Argument<string>("hyperedge") { Description = "hyperedge IRI or address, visible to the node" };
        var number = new Argument<string>("number") { Description = "member index from 0, hidden from the node" };
        var graph = new Option<string?>("--graph")
        { Description = "look up the IRI in this named graph instead of the default graph", HelpName = "iri" };
        return RdfFiles.VerbOf("member", "Get a hyperedge member without revealing which one (experimental)",
            (parsed, cancel) =>
            {
                if (!uint.TryParse(parsed.GetValue(number), CultureInfo.InvariantCulture, out var index))
                    throw WrongUse($"'{parsed.GetValue(number)}' is not a valid member index", "indexes start at 0");
                var (name, lookup) = (parsed.GetValue(edge)!, new MemberLookup(context, parsed, index, cancel));
                var isAtom = AddressDigits.Parse(name) is not null
                    || (name.Contains('/', StringComparison.Ordinal) && !SubjectLookup.IsIri(name));
                return isAtom ? MemberAtAsync(context, parsed, AddressOf(name), lookup, cancel)
                    : lookup.OfUserEdgeAsync(new(EdgeText.Iri(name), parsed.GetValue(graph)), asAdmin: false);
            }, edge, number, graph);
    }

    static async Task MemberAtAsync(
        CliContext context, ParseResult parsed, AddressDigits address, MemberLookup lookup, CancellationToken cancel)
    {
        using var admin = context.Admin(parsed);
        var reader = Reader(context, parsed, admin, "the hyperedge, not the member", cancel);
        if (await FindPlainlyAsync(admin, [address], cancel) is [[{ Properties: [var only] }]]
            && EdgeLocation.Of(only.Name, only.Value) is { } location)
            await lookup.OfUserEdgeAsync(location, asAdmin: true);
        else
            await lookup.OfAtomAsync(reader, address);
    }

    static ObliviousReader Reader(
        CliContext context, ParseResult parsed, AdminClient admin, string learnt, CancellationToken cancel)
    {
        context.Say(parsed, ObliviousReads.Notice);
        context.Say(parsed, $"the node sees who asks and when, and {learnt}; its answer is not checked by the chain");
        return ObliviousReader.Over(admin, context.HomeOf(parsed), line => context.Say(parsed, line), cancel);
    }

    static async Task<IReadOnlyList<AtomSheet>[]> FindPlainlyAsync(
        AdminClient admin, AddressDigits[] addresses, CancellationToken cancel)
    {
        var found = new IReadOnlyList<AtomSheet>[addresses.Length];
        for (var i = 0; i < found.Length; i++)
        {
            found[i] = (await admin.CallAsync(
                AtomRoutes.Find.With(AtomRoutes.Address, addresses[i].Text), cancel)).Items;
        }
        return found;
    }

    static AddressDigits AddressOf(string text)
    {
        if (!text.Contains('/', StringComparison.Ordinal))
        {
            return AddressDigits.Parse(text) ?? throw WrongUse($"'{text}' is not a valid address",
                "give an IRI, 16 to 64 hex digits as `quil hg ls` shows them, or fs://bucket/key");
        }
        var (bucket, key) = RemotePath.Parse(text);
        return AddressDigits.Of(
            key.Length == 0 ? Vocabulary.BucketAddress(bucket) : Vocabulary.ObjectAddress(bucket, key));
    }

    static void Print(CliContext context, Printer print, AtomSheet[] sheets)
    {
        if (!print.IsTable)
        {
            print.List(sheets, LookupJson.Default.AtomSheet);
            return;
        }
        foreach (var (i, sheet) in sheets.Index())
        {
            List<(string, string)> lines =
            [
                ("address", sheet.Address), ("kind", sheet.Kind), ("class", sheet.Class), ("shard", $"{sheet.ShardId}"),
                .. sheet.Properties.Select(static property => (Plain.Line(property.Name), property.Value)),
            ];
            if (sheet.MemberCount > 0)
                lines.Add(("members", $"{sheet.MemberCount}"));
            if (sheet.Truncated)
                lines.Add(("truncated", "it is too long for an oblivious lookup"));
            if (i > 0)
                context.Print("");
            print.One(sheet, LookupJson.Default.AtomSheet, [.. lines]);
        }
    }

    static CliException WrongUse(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);
}
