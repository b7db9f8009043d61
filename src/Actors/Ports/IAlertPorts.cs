using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Actors;

/// <summary>How a node reaches outside services. Each request ends within 30 s, and returns null if it succeeds.
/// </summary>
interface IAlertPorts
{
    /// <summary>That of the apps.</summary>
    string Domain { get; }

    /// <summary>This server's addresses for visitors; null to use the public IPv4 address that peers know.</summary>
    string[]? Addresses { get; }

    /// <inheritdoc cref="ServerHealth.HasProgram"/>
    bool HasProgram { get; }

    Task<SendFailure?> SendAsync(AlertChannel channel, AlertMessage message, CancellationToken cancel);

    Task<SendFailure?> UpdateDnsAsync(DnsUpdate update, CancellationToken cancel);
}
