using System.Text.Json;
using System.Text.Json.Serialization;

namespace QuilActors.Sandbox;

/// <summary>The documents of the OCI image specification and of <c>docker save</c>, as far as we use them.</summary>
static class ImageJson
{
    public static readonly JsonSerializerOptions Options = new()
    {
        PropertyNameCaseInsensitive = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static T[] Items<T>(T[]? list) => list is null ? [] : list.All(item => item is not null) ? list
        : throw new InvalidDataException("a list in its manifest or configuration contains null");

    public sealed record Descriptor(string Digest, long Size = 0, ImagePlatform? Platform = null)
    {
        public string Path => "blobs/" + Digest.Replace(':', '/');
    }

    /// <summary>An index, which has further manifests, or the manifest of one image.</summary>
    public sealed record Manifest(
        Descriptor[]? Manifests = null, Descriptor? Config = null, Descriptor[]? Layers = null);

    /// <summary>The paths of one image's files, as in Docker's <c>manifest.json</c>.</summary>
    public sealed record Parts(string Config, string[] Layers);

    public sealed record Configuration(
        string Os = "unknown", string Architecture = "", Execution? Config = null, RootFs? RootFs = null)
    {
        public string Platform => new ImagePlatform(Os, Architecture).Name;

        public Execution Run => Config ?? new();
    }

    public sealed record Execution(
        string[]? Entrypoint = null, string[]? Cmd = null, string[]? Env = null, string? WorkingDir = null,
        Dictionary<string, JsonElement>? ExposedPorts = null, string? User = null,
        Dictionary<string, JsonElement>? Volumes = null, Health? Healthcheck = null, string[]? Shell = null,
        string? StopSignal = null);

    /// <summary>Its times are in nanoseconds.</summary>
    public sealed record Health(
        string[]? Test = null, long Interval = 0, long Timeout = 0, long StartPeriod = 0, long StartInterval = 0,
        int Retries = 0);

    /// <param name="Digests">Of the uncompressed layers.</param>
    public sealed record RootFs([property: JsonPropertyName("diff_ids")] string[]? Digests = null);
}
