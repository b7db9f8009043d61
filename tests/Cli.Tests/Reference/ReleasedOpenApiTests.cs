using System.IO.Compression;
using System.Text.Json.Nodes;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>A client that follows the openapi.json of the last release sends all that today's requires.</summary>
public sealed class ReleasedOpenApiTests
{
    /// <summary>The operations whose removal the changelog names.</summary>
    static readonly string[] Removed = ["post /api/v1/market/token/transfer", "post /api/v1/market/token/claim"];

    [Fact]
    public void No_request_requires_more_than_in_the_last_release()
    {
        using var packed = File.OpenRead(Checkout.PathOf("tests/Samples/SeventhRelease/openapi.json.gz"));
        using var unpacked = new GZipStream(packed, CompressionMode.Decompress);
        var released = RequirementsOf(JsonNode.Parse(unpacked)!);
        var current = RequirementsOf(JsonNode.Parse(File.ReadAllText(Checkout.PathOf("docs/openapi.json")))!);

        Assert.Contains("token", released["post /api/v1/session application/json"]);
        Assert.All(released.Where(place => !Removed.Any(place.Key.StartsWith)), place =>
        {
            Assert.True(current.TryGetValue(place.Key, out var required), $"{place.Key} is gone");
            Assert.Empty(required.Except(place.Value));
        });
    }

    /// <summary>The required names of each operation, and of each value in its request's body.</summary>
    static Dictionary<string, string[]> RequirementsOf(JsonNode document)
    {
        var found = new Dictionary<string, string[]>();
        foreach (var (path, operations) in document["paths"]!.AsObject())
        {
            foreach (var (method, operation) in operations!.AsObject())
            {
                var (place, body) = ($"{method} {path}", operation!["requestBody"]);
                found[place] = [.. (operation["parameters"]?.AsArray() ?? []).Append(body)
                    .Where(one => (bool?)one?["required"] == true).Select(one => (string?)one!["name"] ?? "a body")];
                foreach (var (mediaType, content) in body?["content"]?.AsObject() ?? [])
                    Visit(content!["schema"], $"{place} {mediaType}");
            }
        }
        return found;

        void Visit(JsonNode? schema, string place)
        {
            if (schema is null)
                return;
            var required = schema["required"]?.AsArray().GetValues<string>() ?? [];
            found[place] = [.. found.GetValueOrDefault(place, []), .. required];
            if ((string?)schema["$ref"] is { } reference)
                Visit(document["components"]!["schemas"]![reference.Split('/')[^1]], place);
            foreach (var option in schema["anyOf"]?.AsArray() ?? [])
                Visit(option, place);
            foreach (var (name, property) in schema["properties"]?.AsObject() ?? [])
                Visit(property, $"{place}.{name}");
            Visit(schema["items"] ?? schema["additionalProperties"], $"{place}[]");
        }
    }
}
