using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace QuilActors.Host.Settings;

/// <summary>The root certificates that an operator gives in place of the system's trust store.</summary>
static class TrustedRoots
{
    /// <summary>A client's policy that trusts only these roots; null if the PEM text has none.</summary>
    public static X509ChainPolicy? PolicyOf(string roots)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        try
        {
            policy.CustomTrustStore.ImportFromPem(roots);
        }
        catch (CryptographicException)
        {
            return null;
        }
        return policy.CustomTrustStore.Count > 0 ? policy : null;
    }
}
