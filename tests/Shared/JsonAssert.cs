using System.Text.Json.Nodes;

namespace QuilActors.Tests.Shared;

static class JsonAssert
{
    /// <summary>Asserts equality, except that the actual objects may have additional properties.</summary>
    public static void Contains(JsonNode? expected, JsonNode? actual, string path)
    {
        if (expected is JsonObject properties && actual is JsonObject)
        {
            foreach (var (name, value) in properties)
                Contains(value, actual[name], $"{path}.{name}");
        }
        else if (expected is JsonArray items && actual is JsonArray found && items.Count == found.Count)
        {
            for (var i = 0; i < items.Count; i++)
                Contains(items[i], found[i], $"{path}[{i}]");
        }
        else
            Assert.True(JsonNode.DeepEquals(expected, actual), $"{path} is {actual}, expected {expected}");
    }
}
