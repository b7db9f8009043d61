using Microsoft.AspNetCore.Http;
using QuilActors.Gateways;
using QuilActors.Gateways.Certificates;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host;

/// <summary>Connects a running node's certificates to its apps and to the service table.</summary>
sealed class NodeTls : IAsyncDisposable
{
    readonly AppsSettings _settings;
    readonly AppDirectory _apps;

    /// <param name="folder">Null keeps ACME certificates only in memory.</param>
    public NodeTls(
        NodeSettings settings, ServicesClient services, AppDirectory apps, TimeProvider time,
        CertificateFolder? folder = null)
    {
        (_settings, _apps) = (settings.Apps, apps);
        Certificates = ServerCertificates.Of(settings);
        Certificates?.IsAppHost = host => new AppHosts(_settings.Domain).Find(apps, host) is not null;
        if (settings.Acme is not { } acme)
            return;
        Acme = new(acme, services, () => Certificates!.NotInFile(acme.Names.Union(HostsOfApps())), folder, time);
        Certificates!.Shared = Acme.Shared;
    }

    /// <summary>Null if the node has no TLS port.</summary>
    public ServerCertificates? Certificates { get; }

    /// <summary>Null unless the operator has named a CA.</summary>
    public AcmeCertificates? Acme { get; }

    /// <summary>Middleware for the apps' ports: ACME challenges, then the redirect to HTTPS.</summary>
    public RequestDelegate BeforeApps(RequestDelegate serve)
    {
        if (_settings is { RedirectsToHttps: true, TlsListen.Port: var port })
            serve = AppsPorts.RedirectTo(port, serve);
        return Acme?.Shared.Before(serve) ?? serve;
    }

    /// <summary>The port for apps' URLs. HTTP is preferred while only the local CA vouches for HTTPS.</summary>
    public (int? Port, bool IsSecure) Advertised(AppsPorts? open) => open?.Secure is { } secure
        && (open.Plain is null || _settings.RedirectsToHttps || Acme is not null || Certificates!.IsFromFile)
            ? (secure.Number, true) : (open?.Plain?.Number, false);

    /// <param name="others">Further certificates of this machine.</param>
    public IEnumerable<HealthIssue> IssuesAt(DateTimeOffset now, IEnumerable<CertificatePeriod> others)
        => others.Select(one => one.IssueAt(now)).OfType<HealthIssue>()
            .Union(Certificates?.IssuesAt(now) ?? []).Concat(Acme?.IssuesAt(now) ?? []).Concat(WildcardIssues());

    public ValueTask DisposeAsync() => Acme?.DisposeAsync() ?? default;

    /// <summary>While only the local CA vouches for HTTPS, it covers these names like any other.</summary>
    IEnumerable<HealthIssue> WildcardIssues()
    {
        if (_settings.TlsListen is null || (Acme is null && !Certificates!.IsFromFile))
            return [];
        var uncovered = _apps.All().SelectMany(static app => app.Hosts).Where(HostPatterns.IsWildcard)
            .Where(wildcard => Certificates!.NotInFile([$"any-name{wildcard[1..]}"]).Any()).Take(5).ToList();
        return uncovered is [] ? [] :
        [
            new(HealthModel.Certificate, false, $"no certificate covers {string.Join(", ", uncovered)}",
                "put a wildcard certificate into quil.gateway.tls.certificate-file, or add each name in full instead"),
        ];
    }

    IEnumerable<string> HostsOfApps() => _settings.TlsListen is null ? []
        : _apps.All().SelectMany(app => new AppHosts(_settings.Domain).DnsNamesOf(app.Manifest, app.Domains));
}
