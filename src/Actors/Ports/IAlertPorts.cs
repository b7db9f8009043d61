using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Actors;

/// <summary>How a node reaches outside services. Each request ends within 30 s. One that sends returns null if it
/// succeeds.</summary>
interface IAlertPorts
{
    /// <summary>That of the apps.</summary>
    string Domain { get; }

    /// <summary>This server's addresses for visitors; null to use the public IPv4 address that peers know.</summary>
    string[]? Addresses { get; }

    /// <inheritdoc cref="ServerHealth.IPv6Candidates"/>
    string[]? IPv6Candidates { get; }

    /// <inheritdoc cref="ServerHealth.HasProgram"/>
    bool HasProgram { get; }

    Task<SendFailure?> SendAsync(AlertChannel channel, AlertMessage message, CancellationToken cancel);

    Task<SendFailure?> UpdateDnsAsync(DnsUpdate update, CancellationToken cancel);

    /// <returns>The records of the hook's names; null if they cannot be read.</returns>
    Task<DnsRecord[]?> ReadDnsAsync(DnsHook hook, CancellationToken cancel);

    /// <returns>The zone of the hook's first name; null if its name server does not tell.</returns>
    Task<string?> FindZoneAsync(DnsHook hook, CancellationToken cancel);
}
