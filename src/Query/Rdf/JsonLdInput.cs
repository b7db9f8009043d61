using Newtonsoft.Json.Linq;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Rdf;

/// <summary>Instruments a JSON-LD document so that its expansion can be cancelled: tokens check the deadline whenever
/// the library reads their type. Adding a property's values takes quadratic time without such reads, so the values are
/// passed as one marked list where that is equivalent, and otherwise their cost is bounded.</summary>
sealed class JsonLdInput(JsonLdContexts contexts, Spend spend)
{
    /// <summary>The <c>@index</c> that marks a list as a wrapper for a property's values.</summary>
    public const string ValuesMark = Nodes.Wrapper + "values";

    /// <summary>A second or two of copying.</summary>
    const long CopiesMax = 2_000_000;

    /// <param name="isBounded">False if the caller has another way to stop the work.</param>
    /// <exception cref="GraphException">The library would run too long between deadline checks.</exception>
    public JContainer Of(JContainer document, bool isBounded)
    {
        var input = Watched(document, contexts.IsSameInLists);
        return !isBounded || input.Copies <= CopiesMax ? (JContainer)input.Json : throw GraphException.Over("copies",
            $"{CopiesMax}: a property has too many values, or too much data is deeply nested",
            "describe the nodes side by side in @graph, or use `quil hg load`");
    }

    Part Watched(JToken json, bool joins)
    {
        if (json is JValue value)
            return new Part(new WatchedValue(value, spend), 1, 0);
        if (json is not JObject node)
        {
            var items = json.Select(item => Watched(item, joins)).ToList();
            return new Part(new JArray(items.Select(static item => item.Json)), 1 + items.Sum(static item => item.Size),
                items.Select(static item => item.Copies).Append(0).Max());
        }
        var members = node.Properties().Select(member => Member(member, joins)).ToList();
        var size = 1 + members.Sum(static member => member.Part.Size);
        return new Part(new WatchedObject(members.Select(static member => member.Part.Json), spend), size,
            members.Select(member => member.Values * size + member.Part.Copies).Append(0).Max());
    }

    (Part Part, long Values) Member(JProperty member, bool joins)
    {
        var role = contexts.RoleOf(member.Name);
        var part = Watched(member.Value, joins && role is JsonLdRole.Property or JsonLdRole.Nodes);
        var values = role is JsonLdRole.Nodes or JsonLdRole.Whole ? 1 : Count(member.Value, role == JsonLdRole.Other);
        if (joins && role == JsonLdRole.Property && values > 1 && member.Value is JArray all
            && !all.OfType<JArray>().Any())
        {
            JProperty[] list = [new("@list", part.Json), new("@index", ValuesMark)];
            (part, values) = (part with { Json = new WatchedObject(list, spend) }, 1);
        }
        return (part with { Json = new JProperty(member.Name, part.Json) }, values);
    }

    /// <summary>An upper bound on the number of values that a token expands to.</summary>
    /// <param name="isMap">Whether an object here may be a map of values.</param>
    long Count(JToken json, bool isMap) => json switch
    {
        JArray items => items.Sum(item => Count(item, isMap)),
        JObject node => Math.Max(1, node.Properties().Sum(member => contexts.RoleOf(member.Name) == JsonLdRole.Other
            ? Count(member.Value, isMap: true)
            : isMap ? Count(member.Value, isMap: false) : 0)),
        _ => 1,
    };

    /// <param name="Size">The number of objects, arrays and values.</param>
    /// <param name="Copies">The most tokens copied between two deadline checks.</param>
    readonly record struct Part(JToken Json, long Size, long Copies);

    sealed class WatchedObject(IEnumerable<JToken> members, Spend spend) : JObject(members)
    {
        public override JTokenType Type
        {
            get
            {
                spend(0);
                return base.Type;
            }
        }
    }

    sealed class WatchedValue(JValue value, Spend spend) : JValue(value)
    {
        public override JTokenType Type
        {
            get
            {
                spend(0);
                return base.Type;
            }
        }
    }
}
