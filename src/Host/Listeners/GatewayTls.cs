using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;

namespace QuilActors.Host;

/// <summary>The gateway's HTTPS listener. Certificate files are reloaded when they change, so renewal needs no
/// restart.</summary>
public sealed class GatewayTls
{
    readonly TlsSettings _settings;
    readonly Lock _renewing = new();
    Loaded _certificate;
    (DateTime, DateTime) _written;

    GatewayTls(TlsSettings settings, string keys)
    {
        (_settings, _written) = (settings, WrittenOf(settings));
        _certificate = settings.CertificateFile is null ? Certify(settings, keys) : Read(settings);
    }

    public IPEndPoint Listen => _settings.Listen;

    /// <summary>Null where the node has no such port.</summary>
    /// <exception cref="SetupException">The files do not contain a certificate and its key.</exception>
    public static GatewayTls? Of(NodeSettings settings) => settings.Gateway.Tls is { } tls
        ? new GatewayTls(tls, Path.GetDirectoryName(settings.Node.ClusterKeyFile)!) : null;

    /// <summary>Sets X-Forwarded-Proto, so that the scheme survives forwarding to another machine.</summary>
    internal static void ForwardScheme(WebApplication app) => app.Use((http, next) =>
    {
        // A proxy may use TLS although its client does not.
        if (http.Request.IsHttps && !http.Request.Headers.ContainsKey("X-Forwarded-Proto"))
            http.Request.Headers["X-Forwarded-Proto"] = Uri.UriSchemeHttps;
        return next(http);
    });

    internal void AddTo(KestrelServerOptions options) => options.Listen(Listen, port =>
    {
        port.Protocols = HttpProtocols.Http1;
        port.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = _
                => ValueTask.FromResult(new SslServerAuthenticationOptions { ServerCertificateContext = Newest() }),
        });
    });

    /// <summary>Reloads changed files. If they do not match, as during a renewal, the old certificate stays in
    /// use.</summary>
    internal SslStreamCertificateContext Newest()
    {
        lock (_renewing)
        {
            try
            {
                if (WrittenOf(_settings) is var written && written != _written)
                    (_certificate, _written) = (Read(_settings), written);
            }
            catch (Exception e) when (e is SetupException or IOException or UnauthorizedAccessException)
            {
                // The next connection tries again.
            }
            return _certificate.Context;
        }
    }

    /// <summary>Of the certificate that the next client gets, and of its chain.</summary>
    internal CertificatePeriod[] Periods()
    {
        lock (_renewing)
        {
            Newest();
            return _certificate.Periods;
        }
    }

    static (DateTime, DateTime) WrittenOf(TlsSettings settings) => settings.CertificateFile is { } file
        ? (Written(file), Written(settings.KeyFile ?? file)) : default;

    /// <summary>Tools that renew certificates point a link at the new file.</summary>
    static DateTime Written(string file) => File.Exists(file)
        ? File.GetLastWriteTimeUtc(File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file) : default;

    static Loaded Certify(TlsSettings settings, string keys)
    {
        var address = settings.Listen.Address;
        string[] own = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any) ? [] : [$"{address}"];
        var (authority, now) = (LocalAuthority.Period(keys), DateTimeOffset.UtcNow);
        if (now > authority.NotAfter && authority.IssueAt(now) is { } expired)
            throw new SetupException(expired.Message, expired.Fix);
        var certificate = LocalAuthority.Certify(keys, [.. settings.Names, .. own]);
        return new(ContextOf(certificate, []),
            [authority, certificate.PeriodOf("from the local authority", "restart the node, which issues a new one")]);
    }

    static Loaded Read(TlsSettings settings)
    {
        var (file, keyFile) = (settings.CertificateFile!, settings.KeyFile ?? settings.CertificateFile!);
        const string Hint = "quil.gateway.tls.certificate-file must contain the PEM certificate and then its chain, "
            + "and key-file its unencrypted key";
        if (((string[])[file, keyFile]).FirstOrDefault(path => !File.Exists(path)) is { } missing)
            throw new SetupException($"{missing} does not exist", Hint);
        try
        {
            var (text, chain) = (File.ReadAllText(file), new X509Certificate2Collection());
            var certificate = X509Certificate2.CreateFromPem(
                text, System.Text.Encoding.ASCII.GetString(SecretFile.Read(keyFile)));
            chain.ImportFromPem(text);
            return new(ContextOf(certificate, chain), [.. chain.Select(one => one.PeriodOf(
                $"in {file}", "renew it; the node loads a matching certificate and key without a restart"))]);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new SetupException($"{file} and {keyFile} do not contain a certificate and its key", Hint);
        }
    }

    /// <summary>Windows cannot use an in-memory key for TLS.</summary>
    static SslStreamCertificateContext ContextOf(X509Certificate2 certificate, X509Certificate2Collection chain)
        => SslStreamCertificateContext.Create(OperatingSystem.IsWindows()
            ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null)
            : certificate, chain, offline: true);

    sealed record Loaded(SslStreamCertificateContext Context, CertificatePeriod[] Periods);
}
