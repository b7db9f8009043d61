using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Protocols.Admin;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>Derives JSON Schemas from the serializer's contracts. .NET's JsonSchemaExporter is not used: it has no
/// named components, and it treats a constructor parameter as required even if the API omits it when null.</summary>
sealed class JsonSchemas
{
    readonly XmlComments _comments = new(typeof(AdminJson).Assembly);
    readonly Dictionary<string, Type> _types = [];
    readonly HashSet<Type> _requests = [];
    readonly SortedDictionary<string, JsonNode?> _components = new(StringComparer.Ordinal);

    /// <summary>The named schemas that the results of <see cref="Of"/> refer to.</summary>
    public JsonObject Components() => new(_components);

    public static JsonObject Typed(string type) => new() { ["type"] = type };

    public static JsonArray Strings(IEnumerable<string> items) => new([.. items.Select(item => (JsonNode)item)]);

    public JsonObject Of(JsonTypeInfo info)
    {
        if (Nullable.GetUnderlyingType(info.Type) is { } inner)
            return OrNull(Of(info.Options.GetTypeInfo(inner)));
        return info.Kind switch
        {
            JsonTypeInfoKind.Object => Reference(info),
            JsonTypeInfoKind.Enumerable => Typed("array", "items", Element()),
            JsonTypeInfoKind.Dictionary => Typed("object", "additionalProperties", Element()),
            _ => info.Type.IsEnum ? Choice(info) : Scalar(info.Converter),
        };

        JsonObject Element() => Of(info.Options.GetTypeInfo(info.ElementType!));
    }

    /// <summary>Notes that clients send this type and those within it. Call it before <see cref="Of"/>.</summary>
    public void AddRequest(JsonTypeInfo info)
    {
        if (!_requests.Add(info.Type))
            return;
        var fields = info.Properties.Where(property => property is { Get: not null, CustomConverter: null });
        foreach (var type in fields.Select(property => property.PropertyType).Append(info.ElementType).OfType<Type>())
            AddRequest(info.Options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type));
    }

    /// <summary>A computed field is not read. A flag is off by default, unless the constructor needs it.</summary>
    static bool ClientMayOmit(JsonPropertyInfo property) => property switch
    {
        { IsRequired: true } => false,
        { AssociatedParameter: { IsMemberInitializer: false } parameter } => parameter.HasDefaultValue,
        _ => property.Set is null || property.PropertyType == typeof(bool),
    };

    JsonObject Reference(JsonTypeInfo info)
    {
        var name = info.Type.IsGenericType ? $"{info.Type.GenericTypeArguments[0].Name}List" : info.Type.Name;
        if (_types.TryAdd(name, info.Type))
            _components.Add(name, Record(info));
        Assert.Equal(_types[name], info.Type);
        return new JsonObject { ["$ref"] = $"#/components/schemas/{name}" };
    }

    JsonObject Record(JsonTypeInfo info)
    {
        var omitsNull = info.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingNull;
        var (properties, required) = (new JsonObject(), new List<string>());
        foreach (var property in info.Properties.Where(property => property.Get is not null))
        {
            var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
            var value = property.CustomConverter is { } custom ? Scalar(custom) : Of(info.Options.GetTypeInfo(type));
            properties[property.Name] = Described(property.IsGetNullable && !omitsNull ? OrNull(value) : value,
                _comments.Of((PropertyInfo)property.AttributeProvider!));
            if (!property.IsGetNullable && !(_requests.Contains(info.Type) && ClientMayOmit(property)))
                required.Add(property.Name);
        }
        var schema = Described(Typed("object"), _comments.Of(info.Type));
        schema["properties"] = properties;
        // The handler decides which fields of a request are required, so the route lists them.
        if (required.Count > 0 && !info.Type.Name.EndsWith("Request", StringComparison.Ordinal))
            schema["required"] = Strings(required);
        return schema;
    }

    static JsonObject Choice(JsonTypeInfo info) => info.Type.IsDefined(typeof(FlagsAttribute))
        ? Typed("string")
        : Typed("string", "enum", Strings(Enum.GetValues(info.Type).Cast<object>()
            .Select(value => JsonSerializer.SerializeToElement(value, info).GetString()!)));

    static JsonObject Scalar(JsonConverter converter) => converter switch
    {
        UnitsConverter => Typed("string", "pattern", "^[0-9]+$"),
        HexConverter => Typed("string", "pattern", "^[0-9a-f]{64}$"),
        InstantConverter => Typed("string", "format", "date-time"),
        AddressConverter or JsonConverter<string> => Typed("string"),
        Protocols.Services.Apps.EmbeddedJsonConverter => [],
        JsonConverter<byte[]> => Typed("string", "contentEncoding", "base64"),
        JsonConverter<TimeSpan> => Typed("string", "pattern", @"^(\d+\.)?\d\d:\d\d:\d\d(\.\d+)?$"),
        JsonConverter<bool> => Typed("boolean"),
        JsonConverter<byte> or JsonConverter<ushort> or JsonConverter<int> => Typed("integer"),
        JsonConverter<uint> or JsonConverter<long> => Typed("integer", "format", "int64"),
        JsonConverter<ulong> => Typed("integer", "format", "uint64"),
        JsonConverter<double> => Typed("number"),
        JsonConverter<JsonElement> or JsonConverter<JsonNode> => [],
        _ => throw new NotSupportedException($"add a schema for {converter.Type} here"),
    };

    static JsonObject Typed(string type, string keyword, JsonNode value)
        => new() { ["type"] = type, [keyword] = value };

    static JsonObject OrNull(JsonObject schema) => new() { ["anyOf"] = new JsonArray(schema, Typed("null")) };

    static JsonObject Described(JsonObject schema, string description)
    {
        if (description.Length > 0)
            schema["description"] = description;
        return schema;
    }
}
