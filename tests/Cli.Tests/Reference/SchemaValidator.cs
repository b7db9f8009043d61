using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>Validates JSON against the schemas that <see cref="JsonSchemas"/> writes. Unlike a standard validator, it
/// also reports undocumented fields.</summary>
sealed class SchemaValidator(JsonNode components)
{
    public IEnumerable<string> Errors(JsonNode? value, JsonNode schema, string path)
    {
        if ((string?)schema["$ref"] is { } reference)
            return Errors(value, components[reference.Split('/')[^1]]!, path);
        if (schema["anyOf"] is JsonArray options)
            return options.Select(option => Errors(value, option!, path)).MinBy(errors => errors.Count())!;
        return ((string?)schema["type"], value?.GetValueKind()) switch
        {
            (null, _) or ("null", null) or ("number", JsonValueKind.Number) => [],
            ("boolean", JsonValueKind.True or JsonValueKind.False) => [],
            ("integer", JsonValueKind.Number) when double.IsInteger((double)value!) => [],
            ("string", JsonValueKind.String) when Allows(schema, (string)value!) => [],
            ("array", JsonValueKind.Array) => value!.AsArray().SelectMany(item => Errors(item, schema["items"]!, path)),
            ("object", JsonValueKind.Object) => FieldErrors(value!.AsObject(), schema, path),
            _ => [$"{path}: {value?.ToJsonString() ?? "null"} does not match {schema.ToJsonString()}"],
        };
    }

    static bool Allows(JsonNode schema, string text) => Regex.IsMatch(text, (string?)schema["pattern"] ?? "")
        && (schema["enum"] is not JsonArray values || values.GetValues<string>().Contains(text));

    IEnumerable<string> FieldErrors(JsonObject value, JsonNode schema, string path) => value
        .SelectMany(pair => (schema["properties"]?[pair.Key] ?? schema["additionalProperties"]) is { } known
            ? Errors(pair.Value, known, $"{path}.{pair.Key}")
            : [$"{path}.{pair.Key} is not documented"])
        .Concat((schema["required"]?.AsArray().GetValues<string>() ?? [])
            .Where(name => !value.ContainsKey(name)).Select(name => $"{path}.{name} is missing"));
}
