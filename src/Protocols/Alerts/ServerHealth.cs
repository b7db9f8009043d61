using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Alerts;

/// <summary>A member's answer to the reporter.</summary>
/// <param name="Issues">Faults first.</param>
/// <param name="Addresses">For visitors; null if none is set and it knows no public one.</param>
/// <param name="HasProgram">Whether <c>quil.dns.hook</c> is set.</param>
/// <param name="HasTable">Whether its service table has a leader, and takes calls.</param>
/// <param name="HasChannels">Whether its replica has a channel.</param>
sealed record ServerHealth(HealthIssue[] Issues, string[]? Addresses, bool HasProgram, bool HasTable, bool HasChannels)
{
    public const int IssuesMax = 100, BytesMax = 1 << 20;

    /// <summary>The machine's IPv6 addresses, of which those count that DNS has already. Null if the operator has set
    /// the addresses.</summary>
    public string[]? IPv6Candidates { get; init; }

    /// <summary>Null if the bytes are malformed.</summary>
    public static ServerHealth? Decode(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ServerHealthJson.Default.ServerHealth);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] Encode() => ServerHealthJson.Default.Encode(this);
}

/// <summary>A current member in one survey.</summary>
/// <param name="Health">Null if it has not answered.</param>
sealed record SurveyedServer(string Name, ServerHealth? Health)
{
    public bool IsDrained { get; init; }

    /// <summary>It is paused, joining or leaving, so its absence is no incident.</summary>
    public bool MayBeAway { get; init; }

    public bool IsReady => Health?.Issues.Any(HealthModel.StopsVisitors) == false;
}

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ServerHealth))]
sealed partial class ServerHealthJson : JsonSerializerContext;
