using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Alerts;

/// <summary>Something that has happened in the network.</summary>
/// <param name="State"><c>opened</c> or <c>resolved</c> for an incident, otherwise <c>single</c>.</param>
/// <param name="Kind">A health check, or a kind from docs/operations/notifications.md.</param>
/// <param name="Subject">A server, an app, a host or a channel; empty for the whole network.</param>
/// <param name="Fix">The remedy; empty if none is needed.</param>
sealed record NetworkEventView(Instant Time, string State, string Kind, string Subject, string Message, string Fix)
{
    /// <summary>For an open incident: its cause is gone, and it ends if that lasts two minutes.</summary>
    public bool? IsRecovering { get; init; }

    public static NetworkEventView Of(NetworkEvent one) => new(Instant.FromUnixMilliseconds(one.Time),
        $"{one.State}".ToLowerInvariant(), one.Kind, one.Subject, one.Message, one.Fix);
}

/// <summary>The newest events.</summary>
/// <param name="Items">Oldest first.</param>
/// <param name="Open">The incidents that have not ended.</param>
sealed record NetworkEventsView(IReadOnlyList<NetworkEventView> Items, IReadOnlyList<NetworkEventView> Open)
{
    /// <summary>The issues that the answering node finds now, and that become incidents if they last.</summary>
    public IReadOnlyList<NetworkEventView> Pending { get => field ?? []; init; }
}

/// <summary>The body of a webhook's request.</summary>
sealed record WebhookBody(string Id, string Network, string Text, IReadOnlyList<NetworkEventView> Events);

/// <summary>A channel for notifications, without its URL.</summary>
/// <param name="Error">Why the last attempt failed.</param>
sealed record AlertChannelView(string Name, string Kind, string? Error = null)
{
    /// <summary>The key of a webhook's signatures. It is returned only once.</summary>
    public string? SigningKey { get; init; }
}

/// <summary>A new channel.</summary>
/// <param name="Kind">slack, discord, ntfy, webhook, smtp or heartbeat.</param>
/// <param name="From">Only for smtp, as is <paramref name="To"/>.</param>
sealed record AddChannelRequest(string? Name, string? Kind, string? Url, string? From, string[]? To);

/// <summary>The settings of the DNS hook.</summary>
/// <param name="Provider">cloudflare, rfc2136 or program.</param>
/// <param name="Credential">An API token, a TSIG key, or any text for a program.</param>
/// <param name="Names">By default, the apps' domain and its wildcard.</param>
/// <param name="Zone">Only for rfc2136; by default, the server is asked for the zone of the first name.</param>
/// <param name="Server">The primary name server, or another URL for Cloudflare's API.</param>
/// <param name="TtlSeconds">By default 30, and 60 for Cloudflare.</param>
sealed record EnableDnsRequest(
    string? Provider, string? Credential, string[]? Names, string? Zone, string? Server, int? TtlSeconds);

/// <summary>The state of the DNS hook.</summary>
/// <param name="Provider">Absent if there is no hook.</param>
/// <param name="Updated">When the records were last changed; absent while a change waits.</param>
/// <param name="Error">Why the last run failed.</param>
sealed record DnsView(
    string? Provider, IReadOnlyList<string> Names, int? TtlSeconds, IReadOnlyList<DnsServerView> Servers,
    Instant? Updated, string? Error)
{
    /// <summary>The A and AAAA records of the names that the hook leaves alone, because no server has reported their
    /// address. Absent if the records cannot be read.</summary>
    public IReadOnlyList<DnsRecordView>? Unmanaged { get; init; }

    public static DnsView Of(DnsPlan? plan, DnsRecord[]? records = null) => new(
        plan?.Hook.Provider, plan?.Hook.Names ?? [], plan?.Hook.TtlSeconds,
        [.. plan?.Servers.Select(static one => new DnsServerView(one.Name, one.Addresses ?? [], one.IsServing)) ?? []],
        plan?.AppliedAt > 0 ? Instant.FromUnixMilliseconds(plan.AppliedAt) : null, plan?.Retry?.Error)
    {
        Unmanaged = plan is null || records is null ? null
            : [.. plan.Unmanaged(records).Select(static one => new DnsRecordView(one.Name, one.Address))],
    };
}

/// <summary>An A or AAAA record.</summary>
sealed record DnsRecordView(string Name, string Address);

/// <summary>A server's addresses for visitors.</summary>
/// <param name="IsServing">Whether they belong in the records.</param>
sealed record DnsServerView(string Name, IReadOnlyList<string> Addresses, bool IsServing);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(NetworkEventsView))]
[JsonSerializable(typeof(WebhookBody))]
[JsonSerializable(typeof(ItemList<AlertChannelView>))]
[JsonSerializable(typeof(AddChannelRequest))]
[JsonSerializable(typeof(EnableDnsRequest))]
[JsonSerializable(typeof(DnsView))]
sealed partial class AlertViewJson : JsonSerializerContext;
