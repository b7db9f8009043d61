using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A member and its machine, as the answering node sees them.</summary>
/// <param name="Membership">Its state on the chain, such as <c>Active</c>.</param>
/// <param name="IsSelf">Whether it is the answering node.</param>
sealed record ServerView(string Name, Bytes32 PublicKey, string Membership, bool IsSelf, bool IsReachable)
{
    public string? Version { get; init; }

    /// <summary>Its IP address or host name.</summary>
    public string? Host { get; init; }

    /// <summary>From the answering node.</summary>
    public double? RoundTripMilliseconds { get; init; }

    /// <summary>Absent without a majority.</summary>
    public bool? IsDrained { get; init; }

    /// <summary>The number of process apps and stacks that it runs; absent without a majority.</summary>
    public int? Apps { get; init; }

    /// <summary>Absent if it does not answer.</summary>
    public ServerUsage? Usage { get; init; }
}

/// <summary>What a member reports of its machine.</summary>
/// <param name="Load">The load average of the last minute; absent except on Linux.</param>
/// <param name="FreeMemoryBytes">Absent except on Linux.</param>
/// <param name="DiskBytes">The size of the disk with the node's data.</param>
/// <param name="Fault">Why it cannot serve; absent if it is ready.</param>
sealed record ServerUsage(
    int Cores, double? Load, long? FreeMemoryBytes, long FreeDiskBytes, long DiskBytes, string? Fault)
{
    /// <summary>Absent unless <c>quil server</c> has set it up.</summary>
    public AppliedSettingsView? Settings { get; init; }

    /// <summary>Null if the bytes are malformed.</summary>
    public static ServerUsage? Decode(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ServerJson.Default.ServerUsage);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, ServerJson.Default.ServerUsage);
}

/// <summary>The progress of a drain.</summary>
/// <param name="Pending">The apps that do not run elsewhere yet.</param>
sealed record DrainView(string Server, bool IsDrained, IReadOnlyList<PendingAppView> Pending);

/// <summary>An app that a drain waits for, or <c>DNS</c> for the records.</summary>
/// <param name="IsBlocked">Waiting will not help.</param>
sealed record PendingAppView(string App, bool IsBlocked, string Reason)
{
    public const string Dns = "DNS";
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(HexConverter)])]
[JsonSerializable(typeof(ItemList<ServerView>))]
[JsonSerializable(typeof(DrainView))]
[JsonSerializable(typeof(SharedSettingsView))]
[JsonSerializable(typeof(ChangeSettingsRequest))]
sealed partial class ServerJson : JsonSerializerContext;
