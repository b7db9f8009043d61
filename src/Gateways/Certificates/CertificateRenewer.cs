using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Certificates;

/// <summary>Orders the certificates that are missing or due, and revokes stolen ones. Every node runs one, and the
/// service table gives each task to the first that asks. Thread-safe.</summary>
/// <param name="wanted">The host names that need a certificate. Clients have no influence on them.</param>
/// <param name="time">The network's time.</param>
sealed class CertificateRenewer(
    AcmeSettings settings, ServicesClient services, Func<IEnumerable<string>> wanted, CertificateFolder? folder,
    TimeProvider time, ILogger log) : IAsyncDisposable
{
    const int OrdersMax = 4, IssuesMax = 5;

    static readonly TimeSpan Interval = TimeSpan.FromSeconds(2), OrderTimeMax = CertificateService.Lease * 0.75;
    static readonly TimeSpan AdviceRetry = TimeSpan.FromHours(1);

    readonly BackgroundWork _work = new();
    readonly string _directory = settings.Directory.AbsoluteUri;

    /// <summary>The hosts whose order has been at this node's CA since the node started. It does not move them there
    /// again, or nodes with different settings would replace each other's certificates without end.</summary>
    readonly ConcurrentDictionary<string, bool> _settled = [];
    volatile string[] _hosts = [];

    /// <summary>Why the table refused the last round of orders.</summary>
    volatile string? _refusal;

    public SharedCertificates Shared { get; }
        = new((revision, cancel) => services.AskAsync(CertificateCalls.Watch(revision), cancel), folder, time);

    long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    string? Problem => Shared.IsLoaded ? _refusal : Shared.Problem;

    /// <summary>Call it once the node answers challenges.</summary>
    public void Start()
    {
        _work.Run(() => RepeatAsync(OrderDueAsync, _work.Stopping));
        _work.Run(() => RepeatAsync(RevokeDueAsync, _work.Stopping));
        _work.Run(() => RepeatAsync(AskAdviceAsync, _work.Stopping));
    }

    public IReadOnlyList<CertificateView> List() => [.. wanted().Order(StringComparer.Ordinal).Select(ViewOf)];

    /// <summary>Waits for the next order of a host to end; null if the host needs no certificate.</summary>
    public async Task<CertificateView?> RenewAsync(string host, CancellationToken cancel)
    {
        if (!wanted().Contains(host))
            return null;
        if (Problem is { } problem)
            throw new Refusal(Refusal.Unavailable, problem);
        var before = Shared.Find(host) ?? new(host);
        (await services.AskAsync(CertificateCalls.Renew(host), cancel)).Open();
        return await Shared.WaitAsync(HasEnded, 2 * CertificateService.Lease, cancel) ? ViewOf(host)
            : throw new Refusal(Refusal.Unavailable, "the order is still waiting; see `quil cert ls`");

        bool HasEnded() => Shared.Find(host) is { Order: null } row && (before.Order is not null
            || row.Attempts != before.Attempts || row.Certificate?.Chain != before.Certificate?.Chain);
    }

    /// <summary>Warnings about failed orders, and about certificates near their end.</summary>
    public IEnumerable<HealthIssue> IssuesAt(DateTimeOffset now)
    {
        var issues = _hosts.Select(Shared.Find).OfType<CertificateRow>()
            .OrderBy(static row => row.Certificate?.NotAfter ?? long.MaxValue)
            .Select(row => IssueOf(row, now)).OfType<HealthIssue>().ToList();
        if (Problem is { } problem)
            issues.Insert(0, Warning($"certificates cannot be ordered: {problem}"));
        if (_hosts.Where(_settled.ContainsKey).Select(Shared.Find)
            .FirstOrDefault(row => row?.IsOfOtherAuthority(_directory) == true) is { } other)
        {
            issues.Insert(0, Warning($"another node orders certificates from {other.Directory}, not {_directory}",
                "give all nodes the same quil.acme.directory, and restart those that you change"));
        }
        if (Shared.Revocations?.Problem is { } unrevoked)
            issues.Insert(0, Warning(unrevoked, "the nodes keep trying; if the CA refuses, ask it to revoke the key"));
        return issues.Count <= IssuesMax ? issues
            : [.. issues.Take(IssuesMax), Warning($"{issues.Count - IssuesMax} more certificates need attention")];
    }

    public async ValueTask DisposeAsync()
    {
        await _work.DisposeAsync();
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

    async Task RepeatAsync(Func<CancellationToken, Task> round, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await round(stop);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                // A defect in one order must not end all renewals.
                Log.RenewalFailed(log, e);
            }
            await Task.Delay(Interval, time, stop);
        }
    }

    async Task OrderDueAsync(CancellationToken stop)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = OrdersMax, CancellationToken = stop };
        _hosts = [.. wanted()];
        foreach (var host in _hosts.Where(host => Shared.Find(host)?.Directory == _directory))
            _settled[host] = true;
        // Renewals come first, so that many new hosts cannot delay them.
        var due = _hosts.Where(IsDue).OrderBy(host => Shared.Find(host)?.Certificate is null);
        string? refusal = null;
        await Parallel.ForEachAsync(due.TakeWhile(_ => refusal is null), options, async (host, _) =>
        {
            if (await TryOrderAsync(host, stop) is { } reason)
                refusal = reason;
        });
        _refusal = refusal;
    }

    async Task RevokeDueAsync(CancellationToken stop)
    {
        while (Shared.Revocations?.Due <= Now
            && await services.AskAsync(CertificateCalls.BeginRevocation(), stop) is { IsRefusal: false } begun)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
            limit.CancelAfter(OrderTimeMax);
            var stolen = CertificateCalls.Read<Revocation>(begun);
            var outcome = await AcmeRevocation.RunAsync(settings, stolen, time, limit.Token);
            stop.ThrowIfCancellationRequested();
            if (outcome.Error is { } error)
                Log.RevocationFailed(log, stolen.Subject, error);
            await services.AskAsync(CertificateCalls.EndRevocation(outcome), stop);
        }
    }

    async Task AskAdviceAsync(CancellationToken stop)
    {
        var due = _hosts.Select(Shared.Find).OfType<CertificateRow>()
            .Where(row => row.NextAdvice <= Now && row.TakesAdvice(Now) && !row.IsOfOtherAuthority(_directory));
        foreach (var row in due)
        {
            var (renewAt, pause) = await AskAdviceAsync(row, stop);
            var advice = new RenewalAdvice(row.Host, row.Revision, _directory, renewAt, (long)pause.TotalMilliseconds);
            // Without a majority, or under a leader of an earlier release, the row stays due.
            if ((await services.AskAsync(CertificateCalls.Advise(advice), stop)).IsRefusal)
                await Task.Delay(CertificateService.Lease, time, stop);
        }
    }

    async Task<(long? RenewAt, TimeSpan RetryAfter)> AskAdviceAsync(CertificateRow row, CancellationToken stop)
    {
        using var unused = ECDsa.Create();
        using var session = new AcmeSession(settings, unused, time);
        try
        {
            return await AcmeRenewalInfo.AskAsync(session, row.Certificate!, stop);
        }
        catch (Exception e) when (!stop.IsCancellationRequested
            && (e is OperationCanceledException ? new(e.Message) : AcmeException.Of(e)) is { } fault)
        {
            Log.AdviceFailed(log, row.Host, fault.Message);
            return (null, fault.IsFinal || fault.RetryAfter > AdviceRetry ? fault.RetryAfter : AdviceRetry);
        }
    }

    bool IsDue(string host)
        => Shared.IsLoaded && ((Shared.Find(host)?.NextOrder ?? 0) <= Now || ChangesAuthority(host));

    bool ChangesAuthority(string host) => !_settled.ContainsKey(host)
        && Shared.Find(host) is { } row && row.IsOfOtherAuthority(_directory) && !row.IsOrdering(Now);

    /// <returns>Why the table allows no orders; null if it does.</returns>
    async Task<string?> TryOrderAsync(string host, CancellationToken stop)
    {
        var order = new OrderStep(host, RandomNumberGenerator.GetHexString(16))
        {
            Directory = _directory,
            ChangesAuthority = ChangesAuthority(host),
        };
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var begun = await services.AskAsync(CertificateCalls.Begin(order, new(key.ExportPkcs8PrivateKey())), stop);
        if (begun.IsRefusal)
            return begun.Code == CertificateCalls.NotDue ? null : begun.Message;
        _settled[host] = true;
        var lease = CertificateCalls.Read<OrderLease>(begun);
        key.ImportPkcs8PrivateKey(lease.Key, out _);
        var outcome = await OrderAsync(order with { Account = new(lease.Key) }, lease.Placed, key, stop);
        while ((await services.AskAsync(outcome, stop)).Code == Refusal.Unavailable)
            await Task.Delay(Interval, time, stop);
        return null;
    }

    /// <returns>The call that records the outcome.</returns>
    async Task<Call> OrderAsync(OrderStep order, PlacedOrder? earlier, ECDsa account, CancellationToken stop)
    {
        using var session = new AcmeSession(settings, account, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(OrderTimeMax);
        try
        {
            var replaced = order.ChangesAuthority ? null : Shared.Find(order.Host)?.Certificate;
            var issued = await new AcmeOrder(session, order, StoreAsync, time) { Replaces = replaced }
                .RunAsync(earlier, limit.Token);
            return CertificateCalls.Complete(order with { HasAdvice = AcmeRenewalInfo.IsOffered(session) }, issued);
        }
        catch (Exception e) when (!stop.IsCancellationRequested
            && (e is Refusal or OperationCanceledException ? e : AcmeException.Of(e)) is { } fault)
        {
            var error = limit.IsCancellationRequested
                ? $"the CA did not complete the order within {OrderTimeMax.TotalSeconds} s" : fault.Message;
            Log.OrderFailed(log, order.Host, error);
            return CertificateCalls.Fail(order, error, (e as AcmeException)?.RetryAfter ?? default);
        }

        async Task StoreAsync(Call call) => (await services.AskAsync(call, limit.Token)).Open();
    }
}
