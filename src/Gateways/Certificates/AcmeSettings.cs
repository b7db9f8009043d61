using System.Security.Cryptography.X509Certificates;

namespace QuilActors.Gateways.Certificates;

/// <summary>The certificate authority (CA) that the operator has chosen, and whose terms they have accepted.</summary>
/// <param name="Names">Host names besides those of apps, in lower case.</param>
sealed record AcmeSettings(Uri Directory, string? Email, IReadOnlyList<string> Names)
{
    /// <summary>Verifies the CA's own HTTPS port; null for the system's trust store.</summary>
    public X509ChainPolicy? Trust { get; init; }

    /// <summary>The file from which <see cref="Trust"/> was read.</summary>
    public string? TrustFile { get; init; }
}
