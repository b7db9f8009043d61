using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using QuilActors.Gateways.Certificates;

namespace QuilActors.Host.Tests.Certificates;

public sealed class CertificateChainTests
{
    /// <summary>The chain leads through a root of this machine. Its links need no valid signatures, because a server
    /// follows only their names.</summary>
    [Fact]
    public void A_chain_is_served_beyond_a_root_that_this_machine_trusts()
    {
        using var store = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        var root = store.Certificates.First(static one => one.GetECDsaPublicKey() is not null
            && one.Subject == one.Issuer && one.NotAfter > DateTime.Now);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var crossSigned = Issue(root.SubjectName, root.PublicKey, new("CN=older root"), key);
        using var intermediate = Issue(new("CN=intermediate"), new(key), root.SubjectName, key);
        using var leaf = Issue(new("CN=shop.test"), new(key), intermediate.SubjectName, key);
        X509Certificate2Collection chain = [leaf, intermediate, crossSigned];

        var usual = SslStreamCertificateContext.Create(leaf.CopyWithPrivateKey(key), chain, offline: true);
        var served = PemCertificates.ContextOf(chain.ExportCertificatePems(), key.ExportPkcs8PrivateKeyPem());

        Assert.Equal([intermediate], usual.IntermediateCertificates);
        Assert.Equal([intermediate, crossSigned], served.IntermediateCertificates);
    }

    static X509Certificate2 Issue(X500DistinguishedName name, PublicKey key, X500DistinguishedName issuer, ECDsa signer)
    {
        var (request, now) = (new CertificateRequest(name, key, HashAlgorithmName.SHA256), DateTimeOffset.UtcNow);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        return request.Create(
            issuer, X509SignatureGenerator.CreateForECDsa(signer), now.AddDays(-1), now.AddDays(1), [1]);
    }
}
