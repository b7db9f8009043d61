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

    /// <summary>The context sends the whole chain. With the system's trust store, .NET would end it at the first root
    /// that this machine knows, and leave out the cross-signed certificate that older clients need.</summary>
    public static SslStreamCertificateContext ContextOf(X509Certificate2 certificate, X509Certificate2Collection chain)
    {
        // Windows cannot use an in-memory key for TLS.
        var own = OperatingSystem.IsWindows()
            ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null) : certificate;
        var trust = chain.Count > 1 ? SslCertificateTrust.CreateForX509Collection([chain[^1]]) : null;
        return SslStreamCertificateContext.Create(own, chain, offline: true, trust);
    }

    public static X509Certificate2Collection Parse(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates;
    }
}
