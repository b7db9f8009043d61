using QuilActors.Protocols.Hypergraph.Rdf;
using VDS.RDF;
using VDS.RDF.Parsing;
using VDS.RDF.Parsing.Handlers;
using Quad = QuilActors.Protocols.Hypergraph.Rdf.Quad;

namespace QuilActors.Storage.Rdf;

/// <summary>Told of so many more bytes that are held, often of none; ends the reading by a
/// <see cref="GraphException"/> when they are too many, or the time is over.</summary>
public delegate void Spend(long bytes);

/// <summary>Reads statements in any format, by the parsers of dotNetRdf, and hands over each as it comes.</summary>
public static class RdfDocuments
{
    /// <summary>Where there is no budget.</summary>
    internal static readonly Spend Freely = static _ => { };

    /// <param name="spend">For the formats that are held whole before their first statement comes.</param>
    /// <exception cref="GraphException">It is not of that format.</exception>
    public static void Read(
        Stream bytes, RdfFormat format, string? baseIri, BlankNodes blanks, Action<Quad> take, Spend? spend = null)
    {
        spend ??= Freely;
        Nodes.KeepNoIris();
        if (format == RdfFormat.JsonLd) JsonLdReader.Read(SavedText.Read(bytes), baseIri, blanks, take, spend);
        else if (format == RdfFormat.RdfXml) RdfXmlReader.Read(bytes, baseIri, blanks, take, spend);
        else ReadTurtleFamily(bytes, format, baseIri, blanks, take);
    }

    /// <summary>For formats whose labels may have any characters.</summary>
    internal static Func<string, Term> Relabelled(BlankNodes blanks)
    {
        var known = new Dictionary<string, Term>();
        return label => known.TryGetValue(label, out var node) ? node : known[label] = blanks.Fresh();
    }

    /// <summary>The library answers what it does not expect with exceptions of any type.</summary>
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
        // The library numbers the nodes without a label through all documents of a process.
        var unlabelled = Relabelled(blanks);
        var taker = new Taker(
            label => label[0] == PreparedText.UsersLabel ? blanks.Labelled(label[1..]) : unlabelled(label), take);
        using var saved = SavedText.Open(bytes);
        using var text = new PreparedText(saved, baseIri, format.IsLines);
        text.Parse(input =>
        {
            if (format == RdfFormat.Turtle) new TurtleParser(TurtleSyntax.W3C, validateIris: false).Load(taker, input);
            else if (format == RdfFormat.TriG) new TriGParser(TriGSyntax.Rdf11).Load(taker, input);
            else if (format == RdfFormat.NQuads) new NQuadsParser(NQuadsSyntax.Rdf11).Load(taker, input);
            else new NTriplesParser(NTriplesSyntax.Rdf11).Load(taker, input);
            return taker;
        });
    }

    internal sealed class Taker(Func<string, Term> blank, Action<Quad> take) : BaseRdfHandler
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
