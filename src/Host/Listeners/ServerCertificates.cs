using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using QuilActors.Gateways.Certificates;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Listeners;

/// <summary>Chooses the certificate for each TLS connection of a client, by the server name that it asks for. Files
/// are reloaded when they change, so renewal needs no restart. Thread-safe.</summary>
sealed class ServerCertificates
{
    const int LocalMax = 1_024;

    readonly CertificateSettings _settings;
    readonly string _keys;
    readonly string? _domain;
    readonly IReadOnlyList<string> _acmeNames;
    readonly Func<Loaded> _load;
    readonly ConcurrentDictionary<string, SslStreamCertificateContext> _local = new(StringComparer.Ordinal);
    readonly Lock _renewing = new();
    Loaded _certificate;
    byte[] _digest;
    HealthIssue? _failure;

    ServerCertificates(NodeSettings node)
    {
        (_settings, _keys) = (node.Gateway.Certificate, Path.GetDirectoryName(node.Node.ClusterKeyFile)!);
        (_domain, _acmeNames) = (node.Apps.Domain, node.Acme?.Names ?? []);
        _load = () => IsFromFile ? Read(_settings) : Certify(node, _keys);
        (_digest, _certificate) = (DigestOfFiles(), _load());
    }

    /// <summary>Whether the node's own certificate is the operator's, rather than from the local CA.</summary>
    public bool IsFromFile => _settings.CertificateFile is not null;

    /// <summary>Null without ACME.</summary>
    public SharedCertificates? Shared { get; set; }

    public Func<string, bool> IsAppHost { get; set; } = static _ => false;

    /// <summary>Logs why changed files cannot be loaded, once for each cause.</summary>
    public Action<string>? Warn { get; set; }

    /// <summary>Null if the node has no TLS port.</summary>
    /// <exception cref="SetupException">The files do not contain a certificate and its key.</exception>
    public static ServerCertificates? Of(NodeSettings settings) => settings.TlsListeners.Any() ? new(settings) : null;

    /// <param name="serverName">Empty if the client sent none.</param>
    /// <exception cref="AuthenticationException">The name needs an ACME certificate that this machine lacks. The
    /// connection must be closed: a client may then try another server, but not after a bad certificate.</exception>
    public async ValueTask<SslServerAuthenticationOptions> SelectAsync(string serverName, CancellationToken cancel)
        => new() { ServerCertificateContext = await FindAsync(AsciiNameOf(serverName), cancel) ?? Newest() };

    /// <summary>The hosts for which the operator has given no certificate.</summary>
    public IEnumerable<string> NotInFile(IEnumerable<string> hosts)
    {
        var own = IsFromFile ? Newest().TargetCertificate : null;
        return hosts.Where(host => own?.MatchesHostname(host) != true);
    }

    /// <summary>Reloads changed files. If they do not match, as during a renewal, the old certificate stays in
    /// use.</summary>
    public SslStreamCertificateContext Newest()
    {
        lock (_renewing)
        {
            try
            {
                if (DigestOfFiles() is var digest && !digest.SequenceEqual(_digest))
                {
                    (_certificate, _digest) = (_load(), digest);
                    _local.Clear();
                }
                _failure = null;
            }
            catch (Exception e) when (e is SetupException or IOException or UnauthorizedAccessException)
            {
                var failure = new HealthIssue(HealthModel.Certificate, false,
                    $"the earlier certificate stays in use, and a restart would fail: {e.Message}",
                    (e as SetupException)?.Hint ?? "let the node's user or its group read the file");
                if (failure != _failure)
                    Warn?.Invoke($"{failure.Message}; {failure.Fix}");
                _failure = failure;
            }
            return _certificate.Context;
        }
    }

    /// <summary>Of the certificate that the next client gets, and of its chain.</summary>
    public CertificatePeriod[] Periods()
    {
        lock (_renewing)
        {
            Newest();
            return _certificate.Periods;
        }
    }

    /// <summary>Warnings about files that cannot be loaded, an exposed key, and periods near their end.</summary>
    public IEnumerable<HealthIssue> IssuesAt(DateTimeOffset now)
        => Periods().Select(one => one.IssueAt(now)).Prepend(LoadFailure() ?? ExposedKey()).OfType<HealthIssue>();

    /// <summary>Null if the present files are in use.</summary>
    public HealthIssue? LoadFailure()
    {
        Newest();
        return _failure;
    }

    /// <summary>A group may read the key, because that is how Debian shares it among servers.</summary>
    HealthIssue? ExposedKey() => (_settings.KeyFile ?? _settings.CertificateFile) is { } key
        && new FileInfo(RealPath.Of(key) ?? key) is { Exists: true } file && !OperatingSystem.IsWindows()
        && file.UnixFileMode.HasFlag(UnixFileMode.OtherRead)
            ? new(HealthModel.Certificate, false, $"every user can read the TLS key {key}", $"run: chmod o= {key}")
            : null;

    /// <summary>Only the contents show every renewal: tools keep dates, and move links at any depth.</summary>
    byte[] DigestOfFiles()
    {
        string?[] files = [_settings.CertificateFile ?? LocalAuthority.KeyFile(_keys), _settings.KeyFile];
        return [.. files.Where(File.Exists).SelectMany(static file => SHA256.HashData(File.ReadAllBytes(file!)))];
    }

    static string TextOf(string file) => TextFile.Read(KeyLock.Current.Read(file));

    static Loaded Certify(NodeSettings node, string keys)
    {
        var addresses = node.TlsListeners.Select(static one => one.Address).Except([IPAddress.Any, IPAddress.IPv6Any]);
        string[] apps = node.Apps is { TlsListen: not null, Domain: { } domain } ? [$"*.{domain}"] : [];
        var (authority, now) = (LocalAuthority.Period(keys), DateTimeOffset.UtcNow);
        if (now > authority.NotAfter && authority.IssueAt(now) is { } expired)
            throw new SetupException(expired.Message, expired.Fix);
        var certificate = LocalAuthority.Certify(
            keys, [.. node.Gateway.Certificate.Names, .. apps, .. addresses.Select(static one => $"{one}")]);
        return new(PemCertificates.ContextOf(certificate, []),
            [authority, certificate.PeriodOf("from the local authority", "restart the node, which issues a new one")]);
    }

    static Loaded Read(CertificateSettings settings)
    {
        var (file, keyFile) = (settings.CertificateFile!, settings.KeyFile ?? settings.CertificateFile!);
        const string Hint = "quil.gateway.tls.certificate-file must contain the PEM certificate and then its chain, "
            + "and key-file its unencrypted key";
        if (((string[])[file, keyFile]).FirstOrDefault(path => !File.Exists(path)) is { } missing)
            throw new SetupException($"{missing} does not exist", Hint);
        try
        {
            var (chain, key) = (TextOf(file), TextOf(keyFile));
            var context = PemCertificates.ContextOf(chain, key);
            return new(context, [.. PemCertificates.Parse(chain).Select(one => one.PeriodOf(
                $"in {file}", "renew it; the node loads a matching certificate and key without a restart"))]);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new SetupException($"{file} and {keyFile} do not contain a certificate and its key", Hint);
        }
    }

    /// <summary>SslStream decodes an international name. Null if the text is no DNS name.</summary>
    static string? AsciiNameOf(string serverName)
    {
        try
        {
            return Uri.CheckHostName(serverName) == UriHostNameType.Dns
                ? new IdnMapping().GetAscii(serverName).TrimEnd('.').ToLowerInvariant() : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Whether the settings leave a name to the local CA. Any other may be an app's.</summary>
    bool IsLocalName(string host) => $".{host}".EndsWith(".localhost", StringComparison.Ordinal)
        || (!_acmeNames.Contains(host) && !host.EndsWith($".{_domain}", StringComparison.Ordinal) && !IsAppHost(host)
            && Newest().TargetCertificate.MatchesHostname(host));

    /// <summary>Null for the node's own certificate.</summary>
    async ValueTask<SslStreamCertificateContext?> FindAsync(string? host, CancellationToken cancel)
    {
        if (host is null || !NotInFile([host]).Any())
            return null;
        if (Shared is not null)
        {
            if (await Shared.ContextOfAsync(host, cancel) is { } issued)
                return issued;
            if (Shared.IsCertified(host) || (!Shared.IsCurrent && !IsLocalName(host)))
                throw new AuthenticationException($"this machine has no valid certificate for {host}");
        }
        if (IsFromFile || !IsAppHost(host))
            return null;
        // This discards those of a replaced authority.
        Newest();
        // Each app gets its own, because clients reject a wildcard as short as *.localhost.
        if (_local.Count >= LocalMax)
            _local.Clear();
        return _local.GetOrAdd(host, name => PemCertificates.ContextOf(LocalAuthority.Certify(_keys, [name]), []));
    }

    sealed record Loaded(SslStreamCertificateContext Context, CertificatePeriod[] Periods);
}
