using System.Text.Json;
using System.Text.Json.Serialization;

namespace QuilActors.Host.Setup;

/// <summary><c>server.json</c>: a server's copy of the shared settings, and those of its own.</summary>
/// <param name="Domain">The host of the admin API, S3 and MQTT, and the parent of the apps' hosts.</param>
/// <param name="AcmeDirectory">The CA whose terms the operator has accepted.</param>
/// <param name="AcmeRoots">The PEM certificates that verify that CA; null for the system's trust store.</param>
/// <param name="Sets">Further settings, each as <c>path=value</c>.</param>
sealed record ServerSettings(
    string Domain, string Email, Uri AcmeDirectory, string? AcmeRoots, IReadOnlyList<string> Sets)
{
    public const string FileName = "server.json";

    /// <summary>The settings from a backup, until <c>quil server init</c> makes its home a server's.</summary>
    public const string RestoredName = "server.restored.json";

    /// <summary>The <see cref="Revision"/> of a server that is to take all of the network's values.</summary>
    public const long New = -1;

    /// <summary>Gives the usual ports to a server that does not know its network's settings yet.</summary>
    public static ServerSettings Placeholder
        => new("quil.invalid", "a@quil.invalid", new("https://quil.invalid"), null, []);

    /// <summary>The last revision of the shared settings that was applied here.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Revision { get; init; }

    /// <summary>The shared paths that were set here, and that the network has yet to store.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Unsent { get; init; }

    /// <summary>Null for a home that <c>quil server</c> has not set up.</summary>
    /// <exception cref="SetupException">The file is damaged.</exception>
    public static ServerSettings? Read(string home, string name = FileName)
    {
        var path = Path.Combine(home, name);
        return File.Exists(path) ? Parse(File.ReadAllBytes(path), path) : null;
    }

    /// <exception cref="SetupException">The text is damaged.</exception>
    public static ServerSettings Parse(ReadOnlySpan<byte> json, string source)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ServerSettingsJson.Default.ServerSettings)
                ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new SetupException($"{source} is damaged",
                "copy it from another server, or delete it and repeat `quil server init`; it holds no user data");
        }
    }

    public void WriteRestored(string home) => SettingsFile.Write(Path.Combine(home, RestoredName), ToJson());

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, ServerSettingsJson.Default.ServerSettings);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ServerSettings))]
sealed partial class ServerSettingsJson : JsonSerializerContext;
