using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Alerts;

/// <summary>Builds the calls of <see cref="AlertService"/>, which only nodes can reach.</summary>
static class AlertCalls
{
    public const string Service = "alerts";

    /// <summary>Error codes.</summary>
    public const string ChannelExists = "ChannelExists", NoSuchChannel = "NoSuchChannel", NoHook = "NoHook";

    /// <summary>Records events, which share a message. Opening or resolving an incident twice has no effect.</summary>
    public static Call Raise(params NetworkEvent[] events) => Of(nameof(Raise), new() { Events = events });

    public static Call AddChannel(AlertChannel channel) => Of(nameof(AddChannel), new() { Channel = channel });

    public static Call RemoveChannel(string name) => Of(nameof(RemoveChannel), new() { Name = name });

    /// <summary>Returns the channel's next <see cref="AlertMessage"/>.</summary>
    public static Call Claim(string name) => Of(nameof(Claim), new() { Name = name }).Idempotent();

    /// <param name="last">The last event of the message; 0 for a heartbeat or a test.</param>
    public static Call EndDelivery(string name, long last, SendFailure? failure)
        => Of(nameof(EndDelivery), new() { Name = name, Number = last, Failure = failure }).Idempotent();

    /// <summary>Stores a hook that has just succeeded. Returns the <see cref="DnsPlan"/>.</summary>
    public static Call EnableDns(DnsHook hook, DnsServer[] servers)
        => Of(nameof(EnableDns), new() { Hook = hook, Servers = servers }).Idempotent();

    public static Call DisableDns() => Of(nameof(DisableDns), new()).Idempotent();

    /// <summary>Returns the <see cref="DnsPlan"/>.</summary>
    /// <param name="revision">Of the plan from which the servers were derived; any other plan stays.</param>
    public static Call PlanDns(long revision, DnsServer[] servers)
        => Of(nameof(PlanDns), new() { Number = revision, Servers = servers });

    public static Call EndDns(long revision, SendFailure? failure)
        => Of(nameof(EndDns), new() { Number = revision, Failure = failure });

    /// <exception cref="Refusal">The call was refused.</exception>
    public static T Read<T>(Answer answer) => AlertJson.Default.Decode<T>(answer);

    static Call Of(string action, AlertStep step)
        => new(Service, action, Call.Root, "", AlertJson.Default.Encode(step));
}

/// <summary>The arguments of a call.</summary>
sealed record AlertStep
{
    public NetworkEvent[]? Events { get; init; }

    public AlertChannel? Channel { get; init; }

    public string? Name { get; init; }

    public long Number { get; init; }

    public SendFailure? Failure { get; init; }

    public DnsHook? Hook { get; init; }

    public DnsServer[]? Servers { get; init; }
}

/// <summary>Property names and enum values are a stored format.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AlertStep))]
[JsonSerializable(typeof(AlertMessage))]
[JsonSerializable(typeof(ChannelOutbox))]
[JsonSerializable(typeof(DnsPlan))]
sealed partial class AlertJson : JsonSerializerContext;
