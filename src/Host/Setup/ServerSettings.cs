using System.Text.Json;
using System.Text.Json.Serialization;

namespace QuilActors.Host.Setup;

/// <summary><c>server.json</c>: the settings that all servers of a network share.</summary>
/// <param name="Domain">The host of the admin API, S3 and MQTT, and the parent of the apps' hosts.</param>
/// <param name="AcmeDirectory">The CA whose terms the operator has accepted.</param>
/// <param name="AcmeRoots">The PEM certificates that verify that CA; null for the system's trust store.</param>
/// <param name="Sets">Further settings, each as <c>path=value</c>.</param>
sealed record ServerSettings(
    string Domain, string Email, Uri AcmeDirectory, string? AcmeRoots, IReadOnlyList<string> Sets)
{
    public const string FileName = "server.json";

    /// <summary>Null for a home that <c>quil server</c> has not set up.</summary>
    /// <exception cref="SetupException">The file is damaged.</exception>
    public static ServerSettings? Read(string home)
    {
        var path = Path.Combine(home, FileName);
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

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, ServerSettingsJson.Default.ServerSettings);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ServerSettings))]
sealed partial class ServerSettingsJson : JsonSerializerContext;
