using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using QuilActors.Host.Cluster;

namespace QuilActors.Host.Setup;

/// <summary>The certificate authority for a node's machines. Its key is used for nothing else and need not be stored on
/// any of them.</summary>
static class ClusterAuthority
{
    const int Years = 20;

    static readonly Oid[] _uses = [new("1.3.6.1.5.5.7.3.1"), new("1.3.6.1.5.5.7.3.2")];

    /// <summary>Creates the authority and a file for <see cref="ClusterCertificate.Read"/>, unless they
    /// exist.</summary>
    /// <param name="authorityFile">Key and certificate of the authority.</param>
    /// <param name="machineFile">Key and certificates of the machine.</param>
    /// <param name="name">The machine's name.</param>
    public static void Certify(string authorityFile, string machineFile, string name)
    {
        if (File.Exists(machineFile))
            return;
        using var authority = ReadOrCreate(authorityFile);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. _uses], critical: false));
        using var certificate = request.Create(
            authority, authority.NotBefore, authority.NotAfter, RandomNumberGenerator.GetBytes(16));
        Write(machineFile, key, certificate, authority);
    }

    static X509Certificate2 ReadOrCreate(string file)
    {
        if (File.Exists(file))
        {
            var text = Encoding.ASCII.GetString(SecretFile.Read(file));
            return X509Certificate2.CreateFromPem(text, text);
        }
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(
            $"CN=quil cluster {RandomNumberGenerator.GetHexString(8, lowercase: true)}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        // Backdated to allow for clock skew.
        var now = DateTimeOffset.UtcNow.AddDays(-1);
        var authority = request.CreateSelfSigned(now, now.AddYears(Years));
        Write(file, key, authority);
        return authority;
    }

    static void Write(string file, ECDsa key, params ReadOnlySpan<X509Certificate2> certificates)
    {
        var text = new StringBuilder().Append(key.ExportPkcs8PrivateKeyPem()).Append('\n');
        foreach (var certificate in certificates)
            text.Append(certificate.ExportCertificatePem()).Append('\n');
        SecretFile.WriteKeyFile(file, Encoding.ASCII.GetBytes(text.ToString()));
    }
}
