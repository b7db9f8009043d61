using System.Xml;
using QuilActors.Protocols.Hypergraph.Rdf;
using VDS.RDF;
using VDS.RDF.Parsing;
using Quad = QuilActors.Protocols.Hypergraph.Rdf.Quad;

namespace QuilActors.Query.Rdf;

/// <summary>Reads RDF/XML with dotNetRdf. External entities are never resolved.</summary>
static class RdfXmlReader
{
    const int DepthMax = 128;
    const int EntityCharsMax = 16 << 20;

    /// <summary>The total for all open elements; the cost of each element grows with it.</summary>
    const int AttributesMax = 4096;

    /// <summary>The memory per element, attribute or text node, and per character including our copies.</summary>
    const int NodeBytes = 200, CharBytes = 8;

    public static void Read(Stream bytes, string? baseIri, BlankNodes blanks, Action<Quad> take, Spend spend)
        => RdfDocuments.Parse("RDF/XML", () =>
        {
            var taker = new RdfDocuments.QuadHandler(RdfDocuments.Relabelled(blanks), take);
            taker.StartRdf();
            using var graph = new PassThroughGraph(
                taker, spend)
            {
                BaseUri = baseIri is null ? null : new Uri(baseIri),
            };
            try
            {
                new RdfXmlParser().Load(graph, new StringReader(Checked(bytes, spend)));
            }
            catch (RdfParseException)
            {
                // The library reports an exhausted budget as a parse error, so check the budget again.
                spend(1);
                throw;
            }
        });

    /// <summary>Expands entities and rejects nesting that would overflow the library's stack.</summary>
    static string Checked(Stream bytes, Spend spend)
    {
        using var reader = XmlReader.Create(bytes, new XmlReaderSettings
        { DtdProcessing = DtdProcessing.Parse, XmlResolver = null, MaxCharactersFromEntities = EntityCharsMax });
        using var written = new CountingWriter(spend);
        reader.MoveToContent();
        using (var writer = XmlWriter.Create(
            written, new XmlWriterSettings { OmitXmlDeclaration = true, NewLineHandling = NewLineHandling.Entitize }))
            writer.WriteNode(reader, defattr: true);
        var (text, attributes) = (written.ToString(), new int[DepthMax + 2]);
        using var again = XmlReader.Create(new StringReader(text));
        while (again.Read())
        {
            if (again.Depth > DepthMax)
                throw GraphException.Over("nesting", $"{DepthMax} elements", "describe the inner nodes by themselves");
            if ((attributes[again.Depth + 1] = attributes[again.Depth] + again.AttributeCount) > AttributesMax)
                throw GraphException.Over("attributes", $"{AttributesMax}", "write properties as elements");
            spend(again.NodeType == XmlNodeType.Whitespace ? 0 : NodeBytes * (1L + again.AttributeCount));
        }
        return text;
    }

    /// <summary>Charges output to the budget, because DTD default attributes are not covered by the entity
    /// limit.</summary>
    sealed class CountingWriter(Spend spend) : StringWriter(System.Globalization.CultureInfo.InvariantCulture)
    {
        public override void Write(char[] buffer, int index, int count)
        {
            spend((long)CharBytes * count);
            base.Write(buffer, index, count);
        }
    }

    /// <summary>A pass-through graph, needed because the parser takes its base IRI only from a graph. It stores nothing
    /// and charges pending nodes to the budget.</summary>
    sealed class PassThroughGraph(RdfDocuments.QuadHandler taker, Spend spend) : Graph
    {
        long _waitingBytes;

        public override bool Assert(Triple t)
        {
            spend(-_waitingBytes);
            _waitingBytes = 0;
            return taker.HandleTriple(t);
        }

        public override IBlankNode CreateBlankNode() => Counted(base.CreateBlankNode(), 0);

        public override IBlankNode CreateBlankNode(string nodeId) => Counted(base.CreateBlankNode(nodeId), 0);

        public override IUriNode CreateUriNode(Uri uri) => Counted(base.CreateUriNode(uri), uri.OriginalString.Length);

        T Counted<T>(T node, long chars)
        {
            _waitingBytes += CharBytes * chars;
            spend(CharBytes * chars);
            return node;
        }
    }
}
