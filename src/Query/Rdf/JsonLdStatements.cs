using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using QuilActors.Protocols.Hypergraph.Rdf;
using VDS.RDF.Parsing;

namespace QuilActors.Query.Rdf;

/// <summary>Streams the statements of expanded JSON-LD. The library's own conversion is quadratic in a property's
/// values and silently skips invalid IRIs.</summary>
sealed class JsonLdStatements(BlankNodes blanks, Action<Quad> take, Spend spend)
{
    readonly Func<string, Term> _blank = RdfDocuments.Relabelled(blanks);

    public void Read(JArray nodes) => ReadAll(nodes, Term.DefaultGraph);

    static IEnumerable<JToken> Unjoined(JToken value)
        => (string?)value["@index"] == JsonLdInput.ValuesMark && value["@list"] is JArray items ? items : [value];

    static Term Literal(JObject value)
    {
        var type = (string?)value["@type"];
        return (value["@value"], type) switch
        {
            (JValue { Value: string text }, null) => Term.Tagged(text, (string?)value["@language"] ?? ""),
            (JValue { Value: string text }, not "@json") => Term.Literal(text, Iris.Named(type).Text),
            (JValue { Value: long number }, null) => Term.Of(number),
            (JValue { Value: bool truth }, null) => Term.Of(truth),
            _ => Canonical(value, type),
        };
    }

    /// <summary>Uses the library for the canonical form of numbers and JSON literals.</summary>
    static Term Canonical(JObject value, string? type)
    {
        if (type is not (null or "@json"))
            value["@type"] = Nodes.Safe(Iris.Named(type).Text);
        Term? literal = null;
        new JsonLdParser().Load(
            new RdfDocuments.QuadHandler(Term.Blank, quad => literal = quad.Object),
            new StringReader($$"""{"@id":"urn:s","urn:p":{{value.ToString(Formatting.None)}}}"""));
        return literal ?? throw new JsonReaderException("a value is not a valid RDF literal");
    }

    void ReadAll(JToken nodes, Term graph)
    {
        foreach (var node in nodes.OfType<JObject>().Where(static one => (one["@value"] ?? one["@list"]) is null))
            Node(node, graph);
    }

    Term Node(JObject node, Term graph)
    {
        spend(0);
        var self = (string?)node["@id"] is { } id ? Named(id) : blanks.Fresh();
        foreach (var (name, values) in node.Properties().Select(static member => (member.Name, member.Value)))
        {
            switch (name)
            {
                case "@type":
                    foreach (var type in values)
                        Say(self, RdfNames.Type, Named((string)type!), graph);
                    break;
                case "@graph" or "@included":
                    ReadAll(values, name == "@graph" ? self : graph);
                    break;
                case "@reverse":
                    foreach (var (link, other) in values.Cast<JProperty>()
                        .SelectMany(static link => link.Value.Select(other => (link.Name, other))))
                        Say(Value(other, graph), Named(link), self, graph);
                    break;
                case not ['@', ..]:
                    var predicate = Named(name);
                    foreach (var value in values.SelectMany(Unjoined))
                        Say(self, predicate, Value(value, graph), graph);
                    break;
            }
        }
        return self;
    }

    Term Value(JToken value, Term graph) => value["@value"] is not null ? Literal((JObject)value)
        : value["@list"] is { } items ? List(items, graph)
        : Node((JObject)value, graph);

    Term List(JToken items, Term graph)
    {
        var first = items.HasValues ? blanks.Fresh() : RdfNames.Nil;
        var cell = first;
        foreach (var item in items)
        {
            var next = item.Next is null ? RdfNames.Nil : blanks.Fresh();
            Say(cell, RdfNames.First, Value(item, graph), graph);
            Say(cell, RdfNames.Rest, next, graph);
            cell = next;
        }
        return first;
    }

    Term Named(string name) => name is ['_', ':', .. var label] ? _blank(label) : Iris.Named(name);

    // JSON-LD allows a blank node as a property, but RDF does not.
    void Say(Term subject, Term predicate, Term value, Term graph)
    {
        spend(0);
        if (predicate.Kind == TermKind.Blank)
            return;
        var quad = new Quad(subject, predicate, value, graph);
        Statements.RequireValid(quad);
        take(quad);
    }
}
