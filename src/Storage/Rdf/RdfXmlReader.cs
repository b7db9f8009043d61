using System.Xml;
using QuilActors.Protocols.Hypergraph.Rdf;
using VDS.RDF;
using VDS.RDF.Parsing;
using Quad = QuilActors.Protocols.Hypergraph.Rdf.Quad;

namespace QuilActors.Storage.Rdf;

/// <summary>RDF/XML, by the library. No other document is opened for it.</summary>
static class RdfXmlReader
{
    const int DepthMax = 128;
    const int EntityCharsMax = 16 << 20;

    /// <summary>Of all elements that are open. What is done for an element takes time for each of them.</summary>
    const int AttributesMax = 4096;

    /// <summary>What the library holds of an element, an attribute or a text; and of a character, with our copies.
    /// </summary>
    const int NodeBytes = 200, CharBytes = 8;

    public static void Read(Stream bytes, string? baseIri, BlankNodes blanks, Action<Quad> take, Spend spend)
        => RdfDocuments.Parse("RDF/XML", () =>
        {
            var taker = new RdfDocuments.Taker(RdfDocuments.Relabelled(blanks), take);
            taker.StartRdf();
            using var graph = new Passage(taker, spend) { BaseUri = baseIri is null ? null : new Uri(baseIri) };
            try
            {
                new RdfXmlParser().Load(graph, new StringReader(Checked(bytes, spend)));
            }
            catch (RdfParseException)
            {
                // It tells of a budget that has ended it as of a fault in the document.
                spend(1);
                throw;
            }
        });

    /// <summary>With its entities written out, and not so deep that the library runs out of stack.</summary>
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

    /// <summary>The attributes that a DTD adds to each element are no entities, and have no limit of their own.
    /// </summary>
    sealed class CountingWriter(Spend spend) : StringWriter(System.Globalization.CultureInfo.InvariantCulture)
    {
        public override void Write(char[] buffer, int index, int count)
        {
            spend((long)CharBytes * count);
            base.Write(buffer, index, count);
        }
    }

    /// <summary>The parser takes its base from a graph only. This one keeps nothing, and counts the nodes that wait for
    /// their statement.</summary>
    sealed class Passage(RdfDocuments.Taker taker, Spend spend) : Graph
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
