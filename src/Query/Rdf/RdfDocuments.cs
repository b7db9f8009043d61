using QuilActors.Protocols.Hypergraph.Rdf;
using VDS.RDF;
using VDS.RDF.Parsing;
using VDS.RDF.Parsing.Handlers;
using Quad = QuilActors.Protocols.Hypergraph.Rdf.Quad;

namespace QuilActors.Query.Rdf;

/// <summary>Charges bytes to a budget (0 only checks the deadline). Throws a <see cref="GraphException"/> when memory
/// or time runs out.</summary>
delegate void Spend(long bytes);

/// <summary>Streams statements from any supported RDF format, mostly with dotNetRdf's parsers.</summary>
static class RdfDocuments
{
    /// <summary>An unlimited budget.</summary>
    internal static readonly Spend Freely = static _ => { };

    /// <param name="spend">The budget for formats that must be loaded whole.</param>
    /// <exception cref="GraphException">It is not of that format.</exception>
    public static void Read(
        Stream bytes, RdfFormat format, string? baseIri, BlankNodes blanks, Action<Quad> take, Spend? spend = null)
    {
        if (format.IsLines)
        {
            using var text = SavedText.Open(bytes);
            new LineReader(text, format == RdfFormat.NQuads, blanks).Read(take);
            return;
        }
        spend ??= Freely;
        Nodes.KeepNoIris();
        if (format == RdfFormat.JsonLd) JsonLdReader.Read(SavedText.Read(bytes), baseIri, blanks, take, spend);
        else if (format == RdfFormat.RdfXml) RdfXmlReader.Read(bytes, baseIri, blanks, take, spend);
        else ReadTurtleFamily(bytes, format, baseIri, blanks, take);
    }

    /// <summary>Maps labels to fresh blank nodes, for formats that allow any characters in a label.</summary>
    internal static Func<string, Term> Relabelled(BlankNodes blanks)
    {
        var known = new Dictionary<string, Term>();
        return label => known.TryGetValue(label, out var node) ? node : known[label] = blanks.Fresh();
    }

    /// <summary>Translates the arbitrary exceptions that the library throws on bad input.</summary>
    internal static void Parse(string format, Action parse)
    {
        try
        {
            parse();
        }
        catch (Exception fault) when (fault is not (GraphException or IOException or OperationCanceledException))
        {
            throw fault.GetBaseException() as GraphException ?? new GraphException(GraphFault.Syntax,
                $"this is not {format}: {string.Concat(fault.Message.ReplaceLineEndings(" ").Take(300))}");
        }
    }

    static void ReadTurtleFamily(Stream bytes, RdfFormat format, string? baseIri, BlankNodes blanks, Action<Quad> take)
    {
        // The library numbers unlabelled nodes with a process-wide counter.
        var unlabelled = Relabelled(blanks);
        var taker = new QuadHandler(
            label => label[0] == PreparedText.UsersLabel ? blanks.Labelled(label[1..]) : unlabelled(label), take);
        using var saved = SavedText.Open(bytes);
        using var text = new PreparedText(saved, baseIri);
        text.Parse(input =>
        {
            if (format == RdfFormat.Turtle) new TurtleParser(TurtleSyntax.W3C, validateIris: false).Load(taker, input);
            else new TriGParser(TriGSyntax.Rdf11).Load(taker, input);
            return taker;
        });
    }

    internal sealed class QuadHandler(Func<string, Term> blank, Action<Quad> take) : BaseRdfHandler
    {
        public override bool AcceptsAll => true;

        protected override bool HandleTripleInternal(Triple t) => HandleQuadInternal(t, null);

        protected override bool HandleQuadInternal(Triple t, IRefNode? graph)
        {
            var quad = new Quad(
                Of(t.Subject), Of(t.Predicate), Of(t.Object), graph is null ? Term.DefaultGraph : Of(graph));
            Statements.RequireValid(quad);
            take(quad);
            return true;
        }

        // In some places of TriG the parser leaves the "_:" on a label.
        Term Of(INode node)
            => node is IBlankNode label ? blank(label.InternalID.Split("_:", 2)[^1]) : Nodes.TermOf(node);
    }
}
