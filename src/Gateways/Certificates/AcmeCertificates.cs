using Akka.Actor;
using QuilActors.Actors.Certificates;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Certificates;

/// <summary>A node's ACME certificates, for the admin API and the health. It starts and stops the
/// <see cref="CertificateRenewer"/> actors. Thread-safe.</summary>
sealed class AcmeCertificates : IAsyncDisposable
{
    const int IssuesMax = 5;

    readonly ServicesClient _services;
    readonly Func<IEnumerable<string>> _wanted;
    readonly TimeProvider _time;
    readonly CertificateRounds _rounds;
    readonly AcmeAuthority _authority;
    KeptWorker[] _renewers = [];

    /// <param name="wanted">The host names that need a certificate. Clients have no influence on them.</param>
    /// <param name="time">The network's time.</param>
    public AcmeCertificates(
        AcmeSettings settings, ServicesClient services, Func<IEnumerable<string>> wanted, CertificateFolder? folder,
        TimeProvider time)
    {
        (_services, _wanted, _time, _authority) = (services, wanted, time, new(settings, services.AskAsync, time));
        Shared = new((revision, cancel) => services.AskAsync(CertificateCalls.Watch(revision), cancel), folder, time);
        _rounds = new(_authority, Shared, services.AskAsync, wanted, time);
    }

    public SharedCertificates Shared { get; }

    long Now => _time.GetUtcNow().ToUnixTimeMilliseconds();

    string? Problem => Shared.IsLoaded ? _rounds.Refused : Shared.Problem;

    /// <summary>Call it once the node answers challenges.</summary>
    public void Start(ActorSystem system) => _renewers = CertificateRenewer.Start(system, _rounds);

    public IReadOnlyList<CertificateView> List() => [.. _wanted().Order(StringComparer.Ordinal).Select(ViewOf)];

    /// <summary>Waits for the next order of a host to end; null if the host needs no certificate.</summary>
    public async Task<CertificateView?> RenewAsync(string host, CancellationToken cancel)
    {
        if (!_wanted().Contains(host))
            return null;
        if (Problem is { } problem)
            throw new Refusal(Refusal.Unavailable, problem);
        var before = Shared.Find(host) ?? new(host);
        (await _services.AskAsync(CertificateCalls.Renew(host), cancel)).Open();
        return await Shared.WaitAsync(HasEnded, 2 * CertificateService.Lease, cancel) ? ViewOf(host)
            : throw new Refusal(Refusal.Unavailable, "the order is still waiting; see `quil cert ls`");

        bool HasEnded() => Shared.Find(host) is { Order: null } row && (before.Order is not null
            || row.Attempts != before.Attempts || row.Certificate?.Chain != before.Certificate?.Chain);
    }

    /// <summary>Warnings about failed orders, and about certificates near their end.</summary>
    public IEnumerable<HealthIssue> IssuesAt(DateTimeOffset now)
    {
        var issues = _rounds.Hosts.Select(Shared.Find).OfType<CertificateRow>()
            .OrderBy(static row => row.Certificate?.NotAfter ?? long.MaxValue)
            .Select(row => IssueOf(row, now)).OfType<HealthIssue>().ToList();
        if (Problem is { } problem)
            issues.Insert(0, Warning($"certificates cannot be ordered: {problem}"));
        if (_rounds.MovedAway is { } other)
        {
            issues.Insert(0, Warning(
                $"another node orders certificates from {other.Directory}, not {_authority.Directory}",
                "give all nodes the same quil.acme.directory, and restart those that you change"));
        }
        if (Shared.Revocations?.Problem is { } unrevoked)
            issues.Insert(0, Warning(unrevoked, "the nodes keep trying; if the CA refuses, ask it to revoke the key"));
        return issues.Count <= IssuesMax ? issues
            : [.. issues.Take(IssuesMax), Warning($"{issues.Count - IssuesMax} more certificates need attention")];
    }

    public async ValueTask DisposeAsync()
    {
        await KeptWorker.StopAsync(_renewers);
        await Shared.DisposeAsync();
    }

    static HealthIssue Warning(string message, string fix = "see `quil cert ls`")
        => new(HealthModel.Certificate, false, message, fix);

    static HealthIssue? IssueOf(CertificateRow row, DateTimeOffset now)
    {
        var fix = $"`quil cert ls` shows the cause; correct it, then run `quil cert renew {row.Host}`";
        var period = row.Certificate is not { } issued ? null : new CertificatePeriod($"for {row.Host}",
            DateTimeOffset.FromUnixTimeMilliseconds(issued.NotBefore),
            DateTimeOffset.FromUnixTimeMilliseconds(issued.NotAfter), fix);
        var issue = period?.IssueAt(now)
            ?? (row.Error is null ? null : Warning($"the last order of a certificate for {row.Host} failed", fix));
        return issue is null ? null : issue with { Subject = row.Host };
    }

    CertificateView ViewOf(string host)
    {
        var row = Shared.Find(host) ?? new(host) { Error = Problem };
        var issued = row.Certificate;
        return new(host, issued is null ? "pending" : Now < issued.NotAfter ? "valid" : "expired", issued?.Issuer,
            issued is null ? null : Instant.FromUnixMilliseconds(issued.NotAfter),
            row.Order is null && Now < row.NextOrder ? Instant.FromUnixMilliseconds(row.NextOrder) : null, row.Error);
    }
}
