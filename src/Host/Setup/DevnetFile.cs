using System.Text.Json;
using System.Text.Json.Serialization;

namespace QuilActors.Host.Setup;

/// <summary><c>devnet.json</c>: the node count and ports of a home's network.</summary>
sealed record DevnetFile(int NodeCount, int BasePort)
{
    const string FileName = "devnet.json";

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Tls { get; init; }

    public static void Write(DevnetLayout layout)
        => SettingsFile.Write(Path.Combine(layout.Home, FileName), JsonSerializer.SerializeToUtf8Bytes(
            new DevnetFile(layout.NodeCount, layout.BasePort) { Tls = layout.HasTls },
            DevnetFileJson.Default.DevnetFile));

    /// <summary>The layout of the network that was last started in a folder; null when there was none.</summary>
    /// <exception cref="SetupException">The file is damaged.</exception>
    public static DevnetLayout? Read(string home)
    {
        var path = Path.Combine(home, FileName);
        if (!File.Exists(path))
            return null;
        try
        {
            var file = JsonSerializer.Deserialize(File.ReadAllBytes(path), DevnetFileJson.Default.DevnetFile);
            if (file is { NodeCount: >= 1 and <= DevnetLayout.NodesMax })
                return new DevnetLayout(home, file.NodeCount, file.BasePort) { HasTls = file.Tls };
        }
        catch (JsonException)
        {
            // Reported below.
        }
        throw new SetupException($"{path} is damaged", "delete it and run `quil up` again; it holds no user data");
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(DevnetFile))]
sealed partial class DevnetFileJson : JsonSerializerContext;
