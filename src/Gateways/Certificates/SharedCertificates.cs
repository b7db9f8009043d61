using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Certificates;

/// <summary>This machine's copy of the network's ACME certificates and challenges. It follows the service table, so
/// that clients cause no calls, and certificates stay in use without a majority, also across a
/// restart. Thread-safe.</summary>
sealed class SharedCertificates : ICertificateRows, IAsyncDisposable
{
    const string ChallengePath = "/.well-known/acme-challenge";

    /// <summary>Anyone can ask for an unknown challenge, so only this many requests may wait for theirs.</summary>
    const int WaitingMax = 32;

    static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1), LagMax = TimeSpan.FromSeconds(5);
    static readonly TimeSpan StartupMax = TimeSpan.FromSeconds(30);

    readonly ConcurrentDictionary<string, CertificateRow> _hosts = new(StringComparer.OrdinalIgnoreCase);
    readonly ConcurrentDictionary<string, Served> _served = new(StringComparer.OrdinalIgnoreCase);
    readonly CertificateFolder? _folder;
    readonly BackgroundWork _work = new();
    readonly TimeProvider _time;
    readonly long _started;
    TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    volatile bool _isLoaded;
    int _waiting;

    /// <param name="watch">Sends <see cref="CertificateCalls.Watch"/>.</param>
    /// <param name="folder">Null keeps the certificates only in memory.</param>
    public SharedCertificates(
        Func<long?, CancellationToken, Task<Answer>> watch, CertificateFolder? folder, TimeProvider time)
    {
        (_folder, _time, _started) = (folder, time, time.GetTimestamp());
        foreach (var row in folder?.Read() ?? [])
            _served[row.Host] = new(row);
        _work.Run(() => FollowAsync(watch, _work.Stopping));
    }

    public bool IsLoaded => _isLoaded;

    /// <summary>Otherwise a host may have a certificate that this machine does not know.</summary>
    public bool IsCurrent => _isLoaded && Problem is null;

    /// <summary>Why the last read of the table failed; null if it succeeded.</summary>
    public string? Problem { get; private set; }

    public RevocationStatus? Revocations { get; private set; }

    public CertificateRow? Find(string host) => _hosts.GetValueOrDefault(host);

    /// <summary>Whether the host has a certificate, even an expired one.</summary>
    public bool IsCertified(string host) => _served.ContainsKey(host);

    /// <summary>Null unless the host has a certificate that has not expired. After a start, it waits briefly for one.
    /// </summary>
    public async ValueTask<SslStreamCertificateContext?> ContextOfAsync(string host, CancellationToken cancel)
    {
        if (_time.GetElapsedTime(_started) < StartupMax)
            await WaitAsync(() => _isLoaded || Unexpired(host) is not null, LagMax, cancel);
        return Unexpired(host)?.Context;
    }

    /// <summary>Middleware that answers HTTP-01 challenges, whichever node placed the order.</summary>
    public RequestDelegate Before(RequestDelegate next) => http
        => http.Request.Path.StartsWithSegments(ChallengePath, out var rest) && rest.Value is ['/', .. var token]
            ? AnswerAsync(http, token, next) : next(http);

    /// <summary>Tests a condition after each change. False if it does not hold in time.</summary>
    public async ValueTask<bool> WaitAsync(Func<bool> holds, TimeSpan timeout, CancellationToken cancel)
    {
        var started = _time.GetTimestamp();
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (holds())
                return true;
            var left = timeout - _time.GetElapsedTime(started);
            if (left <= TimeSpan.Zero || cancel.IsCancellationRequested)
                return false;
            await changed.WaitAsync(left, _time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public ValueTask DisposeAsync() => _work.DisposeAsync();

    Served? Unexpired(string host) => _served.GetValueOrDefault(host) is { } served
        && _time.GetUtcNow().ToUnixTimeMilliseconds() < served.Row.Certificate!.NotAfter ? served : null;

    async Task AnswerAsync(HttpContext http, string token, RequestDelegate next)
    {
        // HttpRequest.Host would decode an international name.
        var host = new HostString(http.Request.Headers.Host.ToString()).Host;
        // The CA's request can arrive before the change that announces it.
        if (Interlocked.Increment(ref _waiting) <= WaitingMax)
            await WaitAsync(() => Response() is not null, LagMax, http.RequestAborted);
        Interlocked.Decrement(ref _waiting);
        await (Response() is { } response ? http.Response.WriteAsync(response, http.RequestAborted) : next(http));

        string? Response() => Find(host)?.KeyAuthorization is { } text && text.Split('.')[0] == token ? text : null;
    }

    async Task FollowAsync(Func<long?, CancellationToken, Task<Answer>> watch, CancellationToken stop)
    {
        long? revision = null;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                var changes = CertificateCalls.Read<CertificateChanges>(await watch(revision, stop));
                (revision, Problem, Revocations) = (changes.Revision, null, changes.Revocations);
                Apply(changes);
                if (!changes.HasMore)
                    _folder?.Save(_served.Values.Select(static one => one.Row));
            }
            catch (Refusal refusal)
            {
                Problem = refusal.Message;
                await Task.Delay(RetryPause, _time, stop);
            }
        }
    }

    void Apply(CertificateChanges changes)
    {
        foreach (var row in changes.Changed)
        {
            _hosts[row.Host] = row;
            // A restored table can lack a certificate that this machine has, or have only an expired one.
            if (row.Certificate is { } issued && (changes.Now < issued.NotAfter || Unexpired(row.Host) is null))
                _served[row.Host] = new(new(row.Host) { Certificate = issued });
        }
        foreach (var deleted in _hosts.Where(one => one.Value.DeleteAt <= changes.Now))
            _hosts.TryRemove(deleted);
        _isLoaded |= !changes.HasMore;
        foreach (var ended in _served.Where(one => one.Value.Row.DeleteAt <= changes.Now))
        {
            if (_isLoaded && Find(ended.Key)?.Certificate is null)
                _served.TryRemove(ended);
        }
        Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    /// <param name="Row">It has only the host and the certificate.</param>
    sealed record Served(CertificateRow Row)
    {
        /// <summary>Built at the first handshake, so that a start with many hosts stays fast.</summary>
        public SslStreamCertificateContext? Context => field ??= Row.Certificate is { } issued
            ? PemCertificates.ContextOf(issued.Chain, PemEncoding.WriteString("PRIVATE KEY", issued.Key)) : null;
    }
}
