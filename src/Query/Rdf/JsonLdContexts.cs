using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Rdf;

/// <summary>How a JSON-LD member name is interpreted throughout a document.</summary>
enum JsonLdRole
{
    /// <summary>Each item of its array is a value.</summary>
    Property,

    /// <summary>A collection of nodes, as in <c>@graph</c>.</summary>
    Nodes,

    /// <summary>Its value is processed as one unit, like a list.</summary>
    Whole,

    /// <summary>A map, a set, a reverse property, or a name whose meaning varies.</summary>
    Other,
}

/// <summary>Analyses a document's JSON-LD contexts before expansion, because a small context can make each value cost
/// megabytes.</summary>
sealed class JsonLdContexts
{
    /// <summary>The longest chain of term definitions; the library resolves them recursively.</summary>
    const int DefinitionsMax = 16;

    /// <summary>The cost of a term in each copy that the library makes of a context.</summary>
    const int TermBytes = 256;

    readonly List<JProperty> _terms;
    readonly ILookup<string, string> _uses;
    readonly Dictionary<string, JsonLdRole> _roles = [];
    readonly int _nameChars;

    /// <summary>The number of scoped contexts. Each is applied again wherever its term occurs.</summary>
    readonly int _scoped;

    /// <summary>A context may make an IRI longer each time that it is applied.</summary>
    readonly bool _grows;

    /// <exception cref="JsonReaderException">One of them would overflow the stack.</exception>
    public JsonLdContexts(JContainer document)
    {
        List<JProperty> given = [.. Members(document).Where(IsContext)];
        var all = given.SelectMany(static one => one.Value.Children().Prepend(one.Value)).OfType<JObject>().ToList();
        if (!all.TrueForAll(static context => IsShallow(UsesIn([.. context.Properties()]))))
            throw new JsonReaderException("a context has term definitions that are cyclic or nested too deep");
        _terms = [.. all.SelectMany(static context => context.Properties())];
        _uses = UsesIn(_terms);
        _nameChars = Members(document).Select(static member => member.Name.Length).Append(0).Max();
        _scoped = given.CountBy(static one => one.AncestorsAndSelf().OfType<JProperty>().Last(IsContext))
            .Select(static outer => outer.Value - 1).Append(0).Max();
        _grows = !IsShallow(_uses) || _uses["@vocab"].Any() || _terms.Exists(static term
            => term is { Name: "@vocab" or "@base", Value: JValue { Value: string iri } } && !Iris.IsValid(iri));
        IsSameInLists = _scoped == 0 && !_terms.Exists(static term => term.Name == "@propagate");
        var isEverywhere = IsSameInLists && given is [{ Value: JObject } only] && only.Parent == document;
        var names = _terms.Select(static term => term.Name).ToHashSet();
        foreach (var term in _terms)
        {
            if (RoleOf(term, names) is not JsonLdRole.Property and var role)
                _roles[term.Name] = isEverywhere ? role : JsonLdRole.Other;
        }
    }

    /// <summary>Whether wrapping a value in another object preserves its meaning.</summary>
    public bool IsSameInLists { get; }

    public static IEnumerable<JProperty> Members(JContainer json) => json.Descendants().OfType<JProperty>();

    public JsonLdRole RoleOf(string name) => name is ['@', ..] ? RoleOfKeyword(name) : _roles.GetValueOrDefault(name);

    /// <summary>An upper bound on the memory that the contexts add when a document is expanded.</summary>
    /// <param name="depth">The document's nesting depth.</param>
    public long Bytes(long tokens, int depth, string? baseIri)
    {
        var chars = _terms.ToLookup(static term => term.Name, CharsOf);
        var iriChars = _grows ? _terms.Sum(CharsOf) * (_scoped > 0 ? tokens : 1d)
            : _uses.SelectMany(static used => used).Union(["@vocab", "@base"]).Sum(name => chars[name].Append(0).Max())
                + _terms.Select(CharsOf).Append(0).Max();
        // The name in a map is repeated for each of its values.
        iriChars += (baseIri?.Length ?? 0) + _nameChars;
        var copies = _scoped + 3d * depth;
        return (long)Math.Min(2 * iriChars * tokens + copies * chars.Count * TermBytes, 1L << 60);
    }

    static bool IsContext(JProperty member) => member.Name == "@context";

    static JsonLdRole RoleOfKeyword(string keyword) => keyword switch
    {
        "@graph" or "@included" => JsonLdRole.Nodes,
        "@context" or "@id" or "@type" or "@value" or "@list" => JsonLdRole.Whole,
        _ => JsonLdRole.Other,
    };

    static JsonLdRole RoleOf(JProperty term, HashSet<string> names)
    {
        var map = term.Value as JObject;
        var (meant, container) = (TextOf(map is null ? term.Value : map["@id"]), map?["@container"]);
        return meant is ['@', ..] ? RoleOfKeyword(meant)
            : map?["@reverse"] is not null || (meant is not null && meant != term.Name && names.Contains(meant))
                ? JsonLdRole.Other
            : TextOf(map?["@type"]) == "@json" || TextOf(container) == "@list" ? JsonLdRole.Whole
            : container is null || TextOf(container) == "@set" ? JsonLdRole.Property
            : JsonLdRole.Other;
    }

    static string? TextOf(JToken? json) => (json as JValue)?.Value as string;

    static long CharsOf(JProperty term)
        => term.Name.Length + (term.Value is JObject map ? map.PropertyValues() : (IEnumerable<JToken>)[term.Value])
            .Sum(static part => (long)(TextOf(part)?.Length ?? 0));

    /// <summary>Maps each term to the terms that its definition uses.</summary>
    static ILookup<string, string> UsesIn(List<JProperty> terms)
    {
        var names = terms.Select(static term => term.Name).ToHashSet();
        return terms.SelectMany(term => WordsOf(term).Where(word => word != term.Name && names.Contains(word))
                .Select(word => (term.Name, Word: word)))
            .Distinct().ToLookup(static use => use.Name, static use => use.Word);
    }

    static bool IsShallow(ILookup<string, string> uses)
    {
        var names = uses.Select(static used => used.Key).ToList();
        for (var depth = 0; depth < DefinitionsMax && names.Count > 0; depth++)
            names = [.. names.SelectMany(name => uses[name]).Distinct()];
        return names.Count == 0;
    }

    /// <summary>The strings in a definition that may name another term, including their prefixes.</summary>
    static IEnumerable<string> WordsOf(JProperty term)
    {
        JToken?[] parts = term.Value is JObject map ? [map["@id"], map["@type"], map["@reverse"]] : [term.Value];
        foreach (var word in parts.Select(TextOf).OfType<string>().Append(term.Name))
        {
            yield return word;
            var prefix = word.Split(':', 2)[0];
            if (!word.StartsWith(prefix + "://", StringComparison.Ordinal))
                yield return prefix;
        }
    }
}
