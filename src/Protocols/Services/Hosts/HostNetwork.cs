using System.Text.Json;
using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>The settings of a member that its hosts apply to their apps.</summary>
sealed record HostNetwork
{
    public static readonly HostNetwork None = new();

    /// <summary>The entries of <c>quil.apps.outbound</c>.</summary>
    public IReadOnlyList<string> Outbound { get => field ?? []; init; }

    /// <summary>The IP addresses of the members, at which apps may reach only the <see cref="AppPorts"/>.</summary>
    public IReadOnlyList<string> Addresses { get => field ?? []; init; }

    public IReadOnlyList<int> AppPorts { get => field ?? []; init; }

    /// <summary>The parent domain of all apps; null for none.</summary>
    public string? Domain { get; init; }

    /// <summary>The port in the URLs of apps; null if the member serves none.</summary>
    public int? Port { get; init; }

    public bool IsSecure { get; init; }

    /// <summary>The value of <c>quil.apps.disk</c>; null for the default.</summary>
    public long? DiskBytes { get; init; }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, HostNetworkJson.Default.HostNetwork);

    /// <returns>Null if it is malformed.</returns>
    public static HostNetwork? Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, HostNetworkJson.Default.HostNetwork);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(HostNetwork))]
sealed partial class HostNetworkJson : JsonSerializerContext;
