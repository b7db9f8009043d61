using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The messages between a job and its guests. Results pass through as bytes, so no number is reformatted.
/// </summary>
static class JobEvents
{
    public const string ResultsOp = "job.results";
    public const int ResultBytesMax = 1 << 20;

    const int DepthMax = 60;

    /// <summary>Validates a result and puts it on one line. An empty one is <c>null</c>.</summary>
    /// <param name="name">What the error message calls it.</param>
    /// <exception cref="Refusal">It is too large or not JSON.</exception>
    public static byte[] Checked(ReadOnlySpan<byte> result, string name)
    {
        var json = (result.IsEmpty ? "null"u8 : result).ToArray();
        if (json.Length > ResultBytesMax || !IsJson(json))
            throw Input.Wrong(name, $"JSON of at most {ResultBytesMax >> 20} MiB and {DepthMax} levels");
        json.AsSpan().Replace((byte)'\n', (byte)' ');
        return json;
    }

    /// <param name="previous">The <see cref="Checked"/> result of the last round; null in the first.</param>
    /// <param name="content">The object, for a map step.</param>
    public static GuestMessage EventOf(JobPart part, byte[]? previous, ReadOnlySpan<byte> content)
    {
        JsonObject fields = part.Object is { } item
            ? new() { ["kind"] = "map", ["key"] = item.Key, ["etag"] = item.ETag, ["size"] = item.Size }
            : new() { ["kind"] = "reduce", ["count"] = part.Job.Objects };
        fields["round"] = part.Job.Round;
        return previous is null ? GuestMessage.Of(fields, content)
            : new((byte[])[.. Answer.Utf8(fields)[..^1], .. ",\"previous\":"u8, .. previous, .. "}\n"u8, .. content]);
    }

    /// <summary>The response to <see cref="ResultsOp"/>: as many of the results as fit into a message.</summary>
    public static GuestMessage PageOf(IEnumerable<byte[]> results)
    {
        List<byte> page = [.. "{}\n["u8];
        foreach (var result in results.TakeWhile(one => page.Count + one.Length < AppLimits.MessageBytesMax))
        {
            page.AddRange(result);
            page.Add((byte)',');
        }
        page[^1] = (byte)']';
        return new(page.ToArray());
    }

    static bool IsJson(byte[] bytes)
    {
        try
        {
            using var parsed = JsonDocument.Parse(bytes, new JsonDocumentOptions { MaxDepth = DepthMax });
            return Utf8.IsValid(bytes);
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
