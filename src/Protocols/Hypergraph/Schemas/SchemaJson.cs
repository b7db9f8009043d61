using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Hypergraph.Schemas;

/// <summary>A schema as JSON, with its layout. Its hash is SHA-256 of this without <c>schemaHash</c>, in the canonical
/// form of RFC 8785.</summary>
static class SchemaJson
{
    const int Version = 1;

    public static JsonObject Of(Schema schema)
    {
        var json = Content(schema);
        json.Insert(0, "schemaHash", HashOf(schema));
        return json;
    }

    public static string HashOf(Schema schema)
        => Hashes.Sha256(Encoding.UTF8.GetBytes(Canonical(Content(schema)))).ToString();

    static JsonObject Content(Schema schema)
        => new() { ["version"] = Version, ["classes"] = new JsonArray([.. schema.Classes.Select(ClassOf)]) };

    static JsonObject ClassOf(SchemaClass one)
    {
        var (fields, offset) = (new JsonArray(), 0);
        foreach (var field in one.Fields)
        {
            (string Name, JsonNode? Value)[] members =
            [
                ("iri", field.Iri.Text), ("type", $"{field.Type.Kind}"), ("class", field.Type.Target?.Text),
                ("order", field.Order), ("roleId", field.IsRole ? field.Order : null),
                ("offset", field.IsRole ? null : offset), ("size", field.IsRole ? null : field.Bytes),
                ("required", field.Default is null), ("default", field.MayBeNull ? null : field.Default?.Text),
                ("index", field.IsIndexed ? true : null),
            ];
            fields.Add(new JsonObject(members.Where(static member => member.Value is not null)
                .Select(static member => KeyValuePair.Create(member.Name, member.Value))));
            offset += field.Bytes;
        }
        return new JsonObject { ["iri"] = one.Iri.Text, ["size"] = offset, ["fields"] = fields };
    }

    static string Canonical(JsonNode? node) => node switch
    {
        JsonObject members => "{" + string.Join(',', members.OrderBy(static one => one.Key, StringComparer.Ordinal)
            .Select(static one => $"{Quoted(one.Key)}:{Canonical(one.Value)}")) + "}",
        JsonArray items => $"[{string.Join(',', items.Select(Canonical))}]",
        _ => node!.GetValueKind() == JsonValueKind.String ? Quoted(node.GetValue<string>()) : node.ToJsonString(),
    };

    // Which characters the library's writer escapes changes with the version of Unicode.
    static string Quoted(string text) => "\"" + string.Concat(text.Select(static c
        => "\"\\\b\f\n\r\t".IndexOf(c, StringComparison.Ordinal) is >= 0 and var known ? $"\\{"\"\\bfnrt"[known]}"
            : c < ' ' ? $"\\u{(int)c:x4}"
            : $"{c}")) + "\"";
}
