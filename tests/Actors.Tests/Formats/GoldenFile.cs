using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Cli.Tests.Reference;

namespace QuilActors.Actors.Tests.Formats;

/// <summary>A file in tests/Samples/Formats, with one sample on each line. Lines are only ever appended.</summary>
sealed class GoldenFile(string name)
{
    static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    readonly string _path = Checkout.PathOf($"tests/Samples/Formats/{name}.jsonl");

    public static bool IsUpdating => Environment.GetEnvironmentVariable("QUIL_UPDATE_SNAPSHOTS") == "1";

    /// <summary>The samples by the name of their format.</summary>
    public ILookup<string, JsonNode> Read()
        => File.ReadLines(_path).Select(line => JsonNode.Parse(line)!).ToLookup(sample => $"{sample["format"]}");

    public void Append(string format, JsonObject sample)
    {
        sample.Insert(0, "format", format);
        File.AppendAllText(_path, sample.ToJsonString(Readable) + "\n");
    }
}
