using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;

namespace QuilActors.Host.Cluster;

/// <summary>A machine's mutual TLS credentials. All machines of a node have certificates from one private authority,
/// and trust only that authority.</summary>
sealed class ClusterCertificate : IDisposable
{
    readonly X509Certificate2 _authority;
    readonly SslStreamCertificateContext _context;

    ClusterCertificate(X509Certificate2 own, X509Certificate2 authority)
    {
        const string Fix = "create a new authority and certificates; see 'Missing keys' in docs/operations/recovery.md";
        (Own, _authority) = (own, authority);
        Periods = [own.PeriodOf("of this machine", Fix), authority.PeriodOf("of the cluster's authority", Fix)];
        _context = SslStreamCertificateContext.Create(own, additionalCertificates: null, offline: true);
    }

    /// <summary>This machine's certificate, with its private key.</summary>
    public X509Certificate2 Own { get; }

    internal IReadOnlyList<CertificatePeriod> Periods { get; }

    /// <summary>Reads a file with a machine's key, its certificate and that of the authority, in this order.</summary>
    /// <exception cref="SetupException">It is missing, open to others, or does not hold them.</exception>
    public static ClusterCertificate Read(string path)
    {
        var text = Encoding.ASCII.GetString(SecretFile.Read(path));
        try
        {
            var all = new X509Certificate2Collection();
            all.ImportFromPem(text);
            if (all.Count == 2)
            {
                using var plain = X509Certificate2.CreateFromPem(text, text);
                // TLS on some platforms rejects ephemeral keys.
                var own = X509CertificateLoader.LoadPkcs12(plain.Export(X509ContentType.Pkcs12), null);
                all[0].Dispose();
                return new ClusterCertificate(own, all[1]);
            }
        }
        catch (CryptographicException)
        {
            // Reported below.
        }
        throw new SetupException($"{path} does not hold the key and certificates of a machine",
            "create it with `quil init --machines N`");
    }

    /// <summary>Whether the certificate belongs to a machine of this node.</summary>
    public bool IsOurs(X509Certificate? shown)
    {
        if (shown is null)
            return false;
        using var chain = new X509Chain { ChainPolicy = OwnOnly() };
        using var copy = X509CertificateLoader.LoadCertificate(shown.GetRawCertData());
        return chain.Build(copy) && chain.ChainElements.Count == 2;
    }

    /// <summary>The options for accepting connections from other machines.</summary>
    public SslServerAuthenticationOptions ForServer() => new()
    {
        EnabledSslProtocols = SslProtocols.Tls13,
        ServerCertificateContext = _context,
        ClientCertificateRequired = true,
        RemoteCertificateValidationCallback = (_, shown, _, _) => IsOurs(shown),
        CertificateChainPolicy = OwnOnly(),
        AllowTlsResume = false,
    };

    /// <summary>The options for connecting to another machine. Addresses may change, so certificates do not contain
    /// them.</summary>
    public SslClientAuthenticationOptions ForClient() => new()
    {
        EnabledSslProtocols = SslProtocols.Tls13,
        TargetHost = "",
        ClientCertificateContext = _context,
        RemoteCertificateValidationCallback = (_, shown, _, _) => IsOurs(shown),
        CertificateChainPolicy = OwnOnly(),
        AllowTlsResume = false,
    };

    public void Dispose()
    {
        Own.Dispose();
        _authority.Dispose();
    }

    /// <summary>Trusts only the cluster's authority, without system roots or downloads.</summary>
    X509ChainPolicy OwnOnly() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        CustomTrustStore = { _authority },
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };
}
