using System.Security.Cryptography.X509Certificates;
using QuilActors.Protocols.Admin;

namespace QuilActors.Host.Setup;

static class CertificatePeriods
{
    /// <param name="place">Like "in FILE".</param>
    public static CertificatePeriod PeriodOf(this X509Certificate2 certificate, string place, string fix) => new(
        $"'{certificate.Subject}' {place}", certificate.NotBefore.ToUniversalTime(),
        certificate.NotAfter.ToUniversalTime(), fix);
}
