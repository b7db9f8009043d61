using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using OrasProject.Oras.Registry.Remote.Auth;

namespace QuilActors.Cli.Apps;

/// <summary>Which certificates and token servers a registry may use. The rules are Docker's.</summary>
sealed class RegistryTrust(string host, string dockerFolder) : IRealmValidator
{
    public string OwnFolder => Path.Join(dockerFolder, "certs.d", host);

    /// <summary>The library allows only the registry's own host, but Docker Hub and GitLab use another.</summary>
    public Task<bool> IsRealmAllowedAsync(Uri registryUri, Uri realmUri, CancellationToken cancellationToken = default)
        => Task.FromResult(realmUri.Scheme == Uri.UriSchemeHttps || realmUri.Scheme == registryUri.Scheme);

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
