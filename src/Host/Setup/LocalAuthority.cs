using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;

namespace QuilActors.Host.Setup;

/// <summary>A local certificate authority for gateways without a certificate. Clients get its certificate as a file; it
/// is never added to a system trust store.</summary>
static class LocalAuthority
{
    const int Years = 20;

    /// <summary>Some clients reject server certificates with a longer validity.</summary>
    const int ServerDays = 820;

    /// <summary>The CA certificate that clients should trust.</summary>
    /// <param name="keys">The folder of the network's keys.</param>
    public static string BundleFile(string keys) => Path.Combine(keys, "tls-ca.pem");

    /// <summary>Creates the authority, unless there is or was one.</summary>
    public static void Prepare(string keys) => ReadOrCreate(keys).Dispose();

    internal static string KeyFile(string keys) => Path.Combine(keys, "tls-ca.key");

    /// <summary>Replaces the authority by that of a key epoch.</summary>
    internal static void Replace(string keys, ReadOnlySpan<byte> clusterKey)
    {
        var scalar = Kdf.Derive(clusterKey, [], "qa/tls-ca/v1\0"u8);
        // This keeps it below the order of the curve.
        scalar[0] &= 0x7f;
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
        SecretFile.WriteKeyFile(KeyFile(keys), Encoding.ASCII.GetBytes(SelfSigned(key)));
        Prepare(keys);
    }

    internal static CertificatePeriod Period(string keys)
    {
        using var authority = ReadOrCreate(keys);
        return authority.PeriodOf($"in {BundleFile(keys)}",
            "delete it and tls-ca.key, restart the nodes, and give all clients the new one");
    }

    /// <summary>A new certificate for this machine, whose key is stored nowhere.</summary>
    /// <param name="keys">The folder of the network's keys.</param>
    /// <param name="names">Names and addresses beside those of the loopback interface.</param>
    internal static X509Certificate2 Certify(string keys, IEnumerable<string> names)
    {
        using var authority = ReadOrCreate(keys);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=quil gateway", key, HashAlgorithmName.SHA256);
        var known = new SubjectAlternativeNameBuilder();
        foreach (var name in names.Union(["localhost", "*.localhost", "127.0.0.1", "::1"]))
        {
            if (IPAddress.TryParse(name, out var address))
                known.AddIpAddress(address);
            else
                known.AddDnsName(name);
        }
        foreach (var extension in (X509Extension[])[
            known.Build(), new X509BasicConstraintsExtension(false, false, 0, critical: true),
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true),
            new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: false),
            new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false),
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, true, false)])
            request.CertificateExtensions.Add(extension);
        var from = DateTime.Now.AddDays(-1) > authority.NotBefore ? DateTime.Now.AddDays(-1) : authority.NotBefore;
        var until = from.AddDays(ServerDays) < authority.NotAfter ? from.AddDays(ServerDays) : authority.NotAfter;
        using var certificate = request.Create(authority, from, until, RandomNumberGenerator.GetBytes(16));
        return certificate.CopyWithPrivateKey(key);
    }

    static X509Certificate2 ReadOrCreate(string keys)
    {
        var file = KeyFile(keys);
        if (File.Exists(BundleFile(keys)) && !File.Exists(file))
        {
            throw new SetupException($"the key of the TLS authority is missing: {file} does not exist",
                $"{RequiredKeys.CopyHint}; or delete {BundleFile(keys)} too, and give all clients the new one");
        }
        if (!File.Exists(file))
            Create(file);
        var text = Encoding.ASCII.GetString(SecretFile.Read(file));
        try
        {
            var authority = X509Certificate2.CreateFromPem(text, text);
            var bundle = authority.ExportCertificatePem() + "\n";
            if (!File.Exists(BundleFile(keys)) || File.ReadAllText(BundleFile(keys)) != bundle)
                Put(BundleFile(keys), bundle, overwrite: true);
            return authority;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new SetupException($"{file} does not contain a key and its certificate",
                $"{RequiredKeys.CopyHint}; or delete it and {BundleFile(keys)}, and give all clients the new one");
        }
    }

    static void Create(string file)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Put(file, SelfSigned(key), overwrite: false);
    }

    /// <summary>The name follows from the key, so all certificates of one key are the same trust anchor.</summary>
    static string SelfSigned(ECDsa key)
    {
        var name = Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()), 0, 4);
        var request = new CertificateRequest($"CN=quil local {name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        var now = DateTimeOffset.UtcNow.AddDays(-1);
        using var authority = request.CreateSelfSigned(now, now.AddYears(Years));
        return $"{key.ExportPkcs8PrivateKeyPem()}\n{authority.ExportCertificatePem()}\n";
    }

    /// <summary>Writes atomically. If nodes that share the folder start together, the first one's CA wins.</summary>
    static void Put(string file, string text, bool overwrite)
    {
        var own = $"{file}.{RandomNumberGenerator.GetHexString(8)}";
        if (Path.GetExtension(file) == ".key")
            SecretFile.WriteKeyFile(own, Encoding.ASCII.GetBytes(text));
        else
            SecretFile.Write(own, Encoding.ASCII.GetBytes(text));
        try
        {
            File.Move(own, file, overwrite);
            SecretFile.SyncName(file);
        }
        catch (IOException) when (!overwrite && File.Exists(file))
        {
            File.Delete(own);
        }
    }
}
