using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Settings;

/// <summary>Builds the calls of <see cref="SettingsService"/>, which only nodes can reach.</summary>
static class SettingsCalls
{
    public const string Service = "server-settings";

    /// <summary>The error code of a restart that has to wait.</summary>
    public const string NotNow = "NotNow";

    public static Call Get() => Call.Of(Service, nameof(Get), []).Idempotent();

    /// <summary>A long poll for another revision.</summary>
    /// <param name="revision">Null if the network had no settings.</param>
    public static Call Watch(long? revision) => Call.Of(Service, nameof(Watch), new() { ["Revision"] = revision });

    public static Call Change(SettingsChange change) => Of(nameof(Change), change);

    public static Call BeginRestart(RestartRequest request) => Of(nameof(BeginRestart), request);

    public static Call EndRestart(Bytes32 member) => Of(nameof(EndRestart), new RestartRequest($"{member}", "", []));

    /// <exception cref="Refusal">The call was refused.</exception>
    public static SettingsState Read(Answer answer) => SettingsJson.Default.Decode<SettingsState>(answer);

    static Call Of<T>(string action, T input)
        => new Call(Service, action, Call.Root, "", SettingsJson.Default.Encode(input)).Idempotent();
}

/// <summary>The settings that the servers share, by path.</summary>
/// <param name="Revision">That of the last change.</param>
sealed record NetworkSettings(long Revision, IReadOnlyDictionary<string, SharedValue> Values)
{
    public const string Key = "server-settings";

    public static NetworkSettings Decode(byte[] row)
        => JsonSerializer.Deserialize(row, SettingsJson.Default.NetworkSettings)!;
}

/// <param name="Text">Null once the value is removed, so that an absent server learns of that.</param>
/// <param name="Revision">0 for an initial value, which replaces none that a server already has.</param>
sealed record SharedValue(string? Text, long Revision);

/// <param name="Initial">The sender's values. They count only if the network has no settings yet.</param>
/// <param name="Changes">Null removes a value.</param>
sealed record SettingsChange(IReadOnlyDictionary<string, string> Initial, IReadOnlyDictionary<string, string?> Changes);

/// <param name="Member">Its public key.</param>
/// <param name="Unready">Members that may answer the leader, but cannot serve.</param>
sealed record RestartRequest(string Member, string Name, IReadOnlyList<string> Unready);

/// <summary>One server's right to restart, until it is ready again.</summary>
sealed record RestartLease(string Member, string Name, long Began)
{
    public const string Key = "server-restart";
}

/// <param name="IsSupported">Always true. A member of the previous level shares nothing without it.</param>
sealed record SettingsState(bool IsSupported, NetworkSettings? Settings, RestartLease? Restart);

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(IgnoreReadOnlyProperties = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SettingsState))]
[JsonSerializable(typeof(SettingsChange))]
[JsonSerializable(typeof(RestartRequest))]
sealed partial class SettingsJson : JsonSerializerContext;
