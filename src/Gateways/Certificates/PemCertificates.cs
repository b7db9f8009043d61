using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace QuilActors.Gateways.Certificates;

/// <summary>Prepares certificates for TLS, without fetching anything that they refer to.</summary>
static class PemCertificates
{
    /// <exception cref="CryptographicException">The text is malformed.</exception>
    /// <exception cref="ArgumentException">The key belongs to another certificate.</exception>
    public static SslStreamCertificateContext ContextOf(string chain, string key)
        => ContextOf(X509Certificate2.CreateFromPem(chain, key), Parse(chain));

    /// <summary>Windows cannot use an in-memory key for TLS.</summary>
    public static SslStreamCertificateContext ContextOf(X509Certificate2 certificate, X509Certificate2Collection chain)
        => SslStreamCertificateContext.Create(OperatingSystem.IsWindows()
            ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null)
            : certificate, chain, offline: true);

    public static X509Certificate2Collection Parse(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates;
    }
}
