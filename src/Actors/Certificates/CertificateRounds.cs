using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Certificates;

namespace QuilActors.Actors.Certificates;

/// <summary>Orders the certificates that are missing or due, and revokes stolen ones. Every node does so, and the
/// service table gives each task to the first that asks. A round returns one of its errors, or null. Thread-safe.
/// </summary>
/// <param name="wanted">The host names that need a certificate. Clients have no influence on them.</param>
/// <param name="time">The network's time.</param>
sealed class CertificateRounds(
    ICertificateAuthority authority, ICertificateRows rows, AskTable table, Func<IEnumerable<string>> wanted,
    TimeProvider time)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    const int OrdersMax = 4;

    /// <summary>The hosts whose order has been at this node's CA since the node started. It does not move them there
    /// again, or nodes with different settings would replace each other's certificates without end.</summary>
    readonly ConcurrentDictionary<string, bool> _settled = [];
    volatile string[] _hosts = [];
    volatile string? _refusal;

    /// <summary>Those of the last round of orders.</summary>
    public IReadOnlyList<string> Hosts => _hosts;

    /// <summary>Why the table refused the last round of orders.</summary>
    public string? Refused => _refusal;

    /// <summary>A certificate that another node has moved from this node's CA to its own.</summary>
    public CertificateRow? MovedAway => _hosts.Where(_settled.ContainsKey).Select(rows.Find)
        .FirstOrDefault(row => row?.IsOfOtherAuthority(authority.Directory) == true);

    long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    public async Task<string?> OrderDueAsync(ActorSystem system)
    {
        _hosts = [.. wanted()];
        foreach (var host in _hosts.Where(host => rows.Find(host)?.Directory == authority.Directory))
            _settled[host] = true;
        // Renewals come first, so that many new hosts cannot delay them.
        var due = new ConcurrentQueue<string>(
            _hosts.Where(IsDue).OrderBy(host => rows.Find(host)?.Certificate is null));
        string? refusal = null, error = null;
        await Task.WhenAll(Enumerable.Range(0, OrdersMax).Select(async _ =>
        {
            while (refusal is null && due.TryDequeue(out var host))
            {
                var (refused, failed) = await OrderAsync(system, host);
                if (refused is not null)
                    refusal = refused;
                if (failed is not null)
                    error = failed;
            }
        }));
        _refusal = refusal;
        return refusal ?? error;
    }

    public async Task<string?> RevokeDueAsync(ActorSystem system)
    {
        string? error = null;
        while (rows.Revocations?.Due <= Now
            && await table(CertificateCalls.BeginRevocation()) is { IsRefusal: false } begun)
        {
            var stolen = CertificateCalls.Read<Revocation>(begun);
            var outcome = await authority.RevokeAsync(stolen, Background.Stopping);
            Background.Stopping.ThrowIfCancellationRequested();
            if (outcome.Error is not null)
                error = Warn(system, $"the stolen {stolen.Subject} is not revoked: {outcome.Error}");
            await table(CertificateCalls.EndRevocation(outcome));
        }
        return error;
    }

    public async Task<string?> AskAdviceAsync(ActorSystem system)
    {
        var (directory, error) = (authority.Directory, default(string));
        var due = _hosts.Select(rows.Find).OfType<CertificateRow>()
            .Where(row => row.NextAdvice <= Now && row.TakesAdvice(Now) && !row.IsOfOtherAuthority(directory));
        foreach (var row in due)
        {
            var (renewAt, pause, failed) = await authority.AskAdviceAsync(row.Certificate!, Background.Stopping);
            if (failed is not null)
                error = Warn(system, $"the CA did not say when to renew the certificate for {row.Host}: {failed}");
            var advice = new RenewalAdvice(row.Host, row.Revision, directory, renewAt, (long)pause.TotalMilliseconds);
            // Without a majority, the row stays due.
            if (await table(CertificateCalls.Advise(advice)) is not { IsRefusal: true } refused)
                continue;
            error = refused.Message;
            await system.Delay(CertificateService.Lease);
        }
        return error;
    }

    static string Warn(ActorSystem system, string line)
    {
        system.EventStream.Publish(new Warning(nameof(CertificateRenewer), typeof(CertificateRounds), line));
        return line;
    }

    bool IsDue(string host) => rows.IsLoaded && ((rows.Find(host)?.NextOrder ?? 0) <= Now || ChangesAuthority(host));

    bool ChangesAuthority(string host) => !_settled.ContainsKey(host)
        && rows.Find(host) is { } row && row.IsOfOtherAuthority(authority.Directory) && !row.IsOrdering(Now);

    /// <returns>Why the table allows no orders, or why this one has failed.</returns>
    async Task<(string? Refused, string? Failed)> OrderAsync(ActorSystem system, string host)
    {
        var (id, account) = authority.NewOrder();
        var order = new OrderStep(host, id)
        {
            Directory = authority.Directory,
            ChangesAuthority = ChangesAuthority(host),
        };
        var begun = await table(CertificateCalls.Begin(order, account));
        if (begun.IsRefusal)
            return (begun.Code == CertificateCalls.NotDue ? null : begun.Message, null);
        _settled[host] = true;
        var lease = CertificateCalls.Read<OrderLease>(begun);
        var replaced = order.ChangesAuthority ? null : rows.Find(host)?.Certificate;
        var ended = await authority.OrderAsync(
            order with { Account = new(lease.Key) }, lease.Placed, replaced, Background.Stopping);
        var failed = ended.Error is null ? null
            : Warn(system, $"the order of a certificate for {host} failed: {ended.Error}");
        var outcome = ended.Certificate is { } issued ? CertificateCalls.Complete(ended, issued)
            : CertificateCalls.Fail(ended, ended.Error!, TimeSpan.FromMilliseconds(ended.RetryAfterMs));
        while ((await table(outcome)).Code == Refusal.Unavailable)
            await system.Delay(Interval);
        return (null, failed);
    }
}
