using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace QuilActors.Cli.Apps;

/// <summary>Which certificates a registry may use. The rules are Docker's.</summary>
sealed class RegistryTrust(string host, string dockerFolder)
{
    public string OwnFolder => Path.Join(dockerFolder, "certs.d", host);

    public bool Accepts(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors != SslPolicyErrors.RemoteCertificateChainErrors || chain is null)
            return errors == SslPolicyErrors.None;
        string[] folders = [OwnFolder, $"/etc/docker/certs.d/{host}", $"/etc/containers/certs.d/{host}"];
        try
        {
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            foreach (var file in folders.Where(Directory.Exists).SelectMany(one => Directory.GetFiles(one, "*.crt")))
                chain.ChainPolicy.CustomTrustStore.ImportFromPemFile(file);
            return certificate is X509Certificate2 leaf && chain.Build(leaf);
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
