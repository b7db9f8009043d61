using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using QuilActors.Protocols.Hypergraph.Rdf;
using VDS.RDF.JsonLd;

namespace QuilActors.Query.Rdf;

/// <summary>Reads JSON-LD 1.1 using dotNetRdf's expansion. Remote contexts are never fetched.</summary>
static class JsonLdReader
{
    const int DepthMax = 64;

    /// <summary>The memory for one name or value, parsed and expanded.</summary>
    const int TokenBytes = 320;

    public static void Read(string text, string? baseIri, BlankNodes blanks, Action<Quad> take, Spend spend)
        => RdfDocuments.Parse("JSON-LD",
            () => new JsonLdStatements(blanks, take, spend).Read(Expand(Load(text, baseIri, spend), baseIri)));

    static JArray Expand(JContainer document, string? baseIri)
    {
        var expanded = JsonLdProcessor.Expand(document, new JsonLdProcessorOptions
        {
            Base = baseIri is null ? null : new Uri(baseIri),
            DocumentLoader = static (address, _) => throw new GraphException(GraphFault.Denied,
                $"the context {GraphException.Excerpt(address.OriginalString)} is not fetched",
                "put the context itself into the document"),
        });
        return expanded.Count > 0 || JsonLdContexts.Members(document).All(static member
            => member.AncestorsAndSelf().OfType<JProperty>().Any(static one => one.Name.StartsWith('@')))
            ? expanded
            : throw new GraphException(GraphFault.Syntax, "no key in this JSON maps to an IRI",
                """add a context like "@context": {"@vocab": "http://example.org/"}""");
    }

    static JContainer Load(string text, string? baseIri, Spend spend)
    {
        spend(4L * text.Length);
        using var json = new CountingReader(text, spend)
        { DateParseHandling = DateParseHandling.None, MaxDepth = DepthMax };
        if (JToken.Load(json) is not JContainer document || json.Read())
            throw new JsonReaderException("expected one object or one array");
        var contexts = new JsonLdContexts(document);
        spend(contexts.Bytes(json.Tokens, json.Deepest, baseIri));
        return new JsonLdInput(contexts, spend).Of(document, isBounded: spend != RdfDocuments.Freely);
    }

    sealed class CountingReader(string text, Spend spend) : JsonTextReader(new StringReader(text))
    {
        public long Tokens { get; private set; }

        public int Deepest { get; private set; }

        public override bool Read()
        {
            if (TokenType is not (JsonToken.EndObject or JsonToken.EndArray))
            {
                (Tokens, Deepest) = (Tokens + 1, Math.Max(Deepest, Depth));
                spend(TokenBytes);
            }
            return base.Read();
        }
    }
}
