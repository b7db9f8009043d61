using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Formats;

/// <summary>Pins the JSON of the service table's rows and calls, where a renamed property would silently read as its
/// default. See tests/Samples/Formats.</summary>
public sealed class GoldenRowTests
{
    static readonly GoldenFile Golden = new("rows");

    /// <summary>Every record and enum in a JSON context of the services.</summary>
    static readonly Dictionary<string, JsonTypeInfo> Formats = (
        from context in typeof(RowJson).Assembly.GetTypes()
        where context.IsSubclassOf(typeof(JsonSerializerContext))
            && context.Namespace!.Contains(".Services", StringComparison.Ordinal)
        from property in context.GetProperties()
        let format = property.GetValue(context.GetProperty("Default")!.GetValue(null)) as JsonTypeInfo
        where format?.Type.Assembly == context.Assembly
            && (format.Type.IsEnum || format.Kind == JsonTypeInfoKind.Object)
        select ($"{context.Name}.{property.Name}", format)).ToDictionary();

    [Fact]
    public void Every_sample_is_read_and_written_as_before() => Assert.All(Golden.Read(), samples =>
    {
        Assert.True(Formats.TryGetValue(samples.Key, out var format), $"no type reads {samples.Key} any more");
        foreach (var value in samples.Select(sample => sample["value"]))
        {
            JsonAssert.Contains(value, format.Type.IsEnum ? SampleOf(format)
                : JsonSerializer.SerializeToNode(value.Deserialize(format), format), samples.Key);
        }
    });

    [Fact]
    public void Every_type_property_and_enum_member_has_a_sample()
    {
        foreach (var name in GoldenFile.IsUpdating ? Incomplete() : [])
            Golden.Append(name, new() { ["value"] = SampleOf(Formats[name]) });
        var names = Incomplete();
        Assert.True(names.Count == 0, $"run with QUIL_UPDATE_SNAPSHOTS=1 to add samples of {string.Join(", ", names)}");
    }

    static List<string> Incomplete()
    {
        var samples = Golden.Read();
        return [.. Formats.Keys.Order(StringComparer.Ordinal).Where(name => Keys(SampleOf(Formats[name]))
            .Except(samples[name].SelectMany(sample => Keys(sample["value"]!))).Any())];

        static IEnumerable<string> Keys(JsonNode value) => value.AsObject().Select(property => property.Key);
    }

    /// <summary>All members of an enum, or a record in which no property has its default.</summary>
    static JsonNode SampleOf(JsonTypeInfo format)
    {
        if (format.Type.IsEnum)
        {
            return new JsonObject(Enum.GetNames(format.Type).Select(name
                => KeyValuePair.Create(name, JsonSerializer.SerializeToNode(Enum.Parse(format.Type, name), format))));
        }
        var number = 0;
        return JsonSerializer.SerializeToNode(Fill(format.Type, "", []).Deserialize(format), format)!;

        JsonNode? Fill(Type type, string name, Type[] parents)
        {
            type = Nullable.GetUnderlyingType(type) ?? type;
            var info = format.Options.GetTypeInfo(type);
            return info.Kind switch
            {
                _ when parents.Count(type.Equals) > 1 => null,
                JsonTypeInfoKind.Object => new JsonObject(info.Properties
                    .Where(one => one.Set is not null || one.AssociatedParameter is not null)
                    .ToDictionary(one => one.Name, one => Fill(one.PropertyType, one.Name, [.. parents, type]))),
                JsonTypeInfoKind.Enumerable => new JsonArray(Fill(info.ElementType!, name, parents)),
                JsonTypeInfoKind.Dictionary => new JsonObject { ["1"] = Fill(info.ElementType!, name, parents) },
                _ when type.IsEnum => JsonSerializer.SerializeToNode(Enum.GetValues(type).Cast<object>().Last(), info),
                _ when type == typeof(bool) => true,
                _ when type == typeof(byte[]) || type == typeof(ReadOnlyMemory<byte>) => "AQID",
                _ when type == typeof(Bytes32) => $"{++number:x64}",
                _ when type == typeof(TimeSpan) => $"{TimeSpan.FromSeconds(++number)}",
                _ when type.IsPrimitive => ++number,
                _ => name.ToLowerInvariant(),
            };
        }
    }
}
