using System.Net;
using System.Text.Json;
using OrasProject.Oras.Registry.Remote.Exceptions;
using QuilActors.Crypto.Net;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Apps;

/// <summary>Reads one repository by the OCI distribution protocol. Thread-safe.</summary>
sealed class RegistryClient : IDisposable
{
    const int AttemptsMax = 4;
    const string RetryAfter = "Retry-After";
    const string ManifestTypes = "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
        + "application/vnd.docker.distribution.manifest.list.v2+json, "
        + "application/vnd.docker.distribution.manifest.v2+json";

    static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(60);

    readonly ImageName _name;
    readonly RegistryLogins _logins;
    readonly RegistryTrust _trust;
    readonly HttpClient _http;
    readonly RegistrySession _session;
    RegistryAddress _address;
    bool _isUntrusted;

    public RegistryClient(ImageName name, RegistryAddress address, RegistryLogins logins)
    {
        (_name, _address, _logins) = (name, address, logins);
        _trust = new(Host, logins.DockerFolder);
        var handler = new SocketsHttpHandler { UseProxy = !address.Url.IsLoopback, ConnectTimeout = SilenceMax / 4 };
        (handler.AllowAutoRedirect, handler.ConnectCallback) = (false, Connector.OpenAsync);
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
        {
            _isUntrusted = !_trust.Accepts(certificate, chain, errors);
            return !_isUntrusted;
        };
        _http = new(handler) { Timeout = Timeout.InfiniteTimeSpan };
        _http.DefaultRequestHeaders.UserAgent.ParseAdd("quil");
        _session = new(_http, logins);
    }

    /// <summary>The wait before the first retry. It doubles with each further one.</summary>
    public required TimeSpan Backoff { get; init; }

    string Host => _address.Url.Authority;

    /// <summary>Uses HEAD, which Docker Hub does not count as a pull.</summary>
    /// <returns>The digest of the name's tag; null if the registry does not tell it.</returns>
    public async Task<string?> ResolveAsync(CancellationToken cancel)
    {
        string? digest = null;
        await RetryAsync(async silence =>
        {
            using var response = await SendAsync(HttpMethod.Head, $"manifests/{_name.Tag}", 0, silence.Token);
            if (response.Headers.TryGetValues("Docker-Content-Digest", out var values))
                digest = values.FirstOrDefault(ImageName.IsDigest);
        }, static () => 0, cancel);
        return digest;
    }

    /// <summary>Continues a broken download where it stopped. It does not verify the content.</summary>
    /// <param name="resource">As in <c>blobs/DIGEST</c>.</param>
    /// <param name="show">Gets the number of bytes so far.</param>
    public Task DownloadAsync(
        string resource, Stream target, long bytesMax, Action<long>? show, CancellationToken cancel)
        => RetryAsync(async silence =>
        {
            using var response = await SendAsync(HttpMethod.Get, resource, target.Length, silence.Token);
            if (response.StatusCode != HttpStatusCode.PartialContent)
                target.SetLength(0);
            await using var body = await response.Content.ReadAsStreamAsync(silence.Token);
            var buffer = new byte[1 << 17];
            while (await ReceiveAsync(body, buffer, silence) is > 0 and var count)
            {
                if (target.Position + count > bytesMax)
                    throw new InvalidDataException($"{resource} has more than {bytesMax} bytes");
                await target.WriteAsync(buffer.AsMemory(0, count), cancel);
                show?.Invoke(target.Position);
            }
        }, () => target.Length, cancel);

    public void Dispose()
    {
        _session.Dispose();
        _http.Dispose();
    }

    /// <summary>Keeps a broken connection apart from a full disk, which is an <see cref="IOException"/> too.</summary>
    static async Task<int> ReceiveAsync(Stream body, byte[] buffer, CancellationTokenSource silence)
    {
        try
        {
            silence.CancelAfter(SilenceMax);
            return await body.ReadAsync(buffer, silence.Token);
        }
        catch (IOException broken)
        {
            throw new HttpRequestException(broken.Message, broken);
        }
    }

    static bool IsTransient(HttpStatusCode? status) => (int?)status is null or 408 or 429 or >= 500;

    async Task<HttpResponseMessage> SendAsync(HttpMethod method, string resource, long offset, CancellationToken cancel)
    {
        var response = await _session.SendAsync(method, _address.Resolve(_name.Repository, resource), headers =>
        {
            headers.Accept.ParseAdd($"{ManifestTypes}, */*");
            headers.Range = offset > 0 ? new(offset, null) : null;
        }, cancel);
        // The GET that follows a refused HEAD gets the reason.
        if (response.IsSuccessStatusCode || (method == HttpMethod.Head && !IsTransient(response.StatusCode)))
            return response;
        using (response)
        {
            var failure = await RegistrySession.FailureOfAsync(response, cancel);
            failure.Data[RetryAfter] = response.Headers.RetryAfter?.Delta;
            throw failure;
        }
    }

    /// <param name="progress">An attempt that gets further than all before it does not count as failed.</param>
    async Task RetryAsync(Func<CancellationTokenSource, Task> attempt, Func<long> progress, CancellationToken cancel)
    {
        var (failures, furthest) = (0, 0L);
        while (true)
        {
            using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            silence.CancelAfter(SilenceMax);
            var address = _address;
            try
            {
                await attempt(silence);
                return;
            }
            catch (HttpRequestException e) when (
                e.HttpRequestError == HttpRequestError.SecureConnectionError && address.MayBePlain && !_isUntrusted)
            {
                _address = address.Plain();
            }
            catch (Exception e) when (!cancel.IsCancellationRequested && e is HttpRequestException or HttpIOException
                or OperationCanceledException or ProtocolViolationException or JsonException)
            {
                (failures, furthest) = progress() > furthest ? (0, progress()) : (failures + 1, furthest);
                var (failure, wait) = (Explain(e), e.Data[RetryAfter] as TimeSpan?);
                if (failure.ExitCode != ExitCode.Unavailable || failures == AttemptsMax || wait > SilenceMax)
                    throw failure;
                await Task.Delay(wait ?? new ExponentialBackoff(Backoff / 2, TimeSpan.MaxValue).At(failures), cancel);
            }
        }
    }

    CliException Explain(Exception fault)
    {
        const string Mirror = RegistryAddress.MirrorVariable;
        var host = fault is ResponseException { StatusCode: HttpStatusCode.Unauthorized }
            ? _session.Challenger ?? Host : Host;
        var login = $"`{_logins.CommandFor(host)}`";
        // The library's own message has the URL, which after a redirect can hold a signature.
        var said = fault is ResponseException { Errors: [{ Message: var first }, ..] } ? $" ({first})" : "";
        var (exit, cause, hint) = fault switch
        {
            _ when _isUntrusted => (ExitCode.Failed, "has a certificate that is untrusted, expired or for another name",
                $"for a private authority, put its certificate into {Path.Join(_trust.OwnFolder, "ca.crt")}"),
            ResponseException { StatusCode: HttpStatusCode.NotFound }
                => (ExitCode.NotFound, $"does not have it{said}", "check the name and the tag"),
            ResponseException { StatusCode: HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden }
                => (ExitCode.Denied,
                    $"lacks it, or refuses it {(_logins.WasUsedFor(host) ? "to your login" : "without a login")}{said}",
                    $"check the name, and run {login}; an image that only your engine has needs `docker save`"),
            ProtocolViolationException => (ExitCode.Failed, fault.Message, $"tell its operator, or set {Mirror}"),
            ResponseException { StatusCode: HttpStatusCode.TooManyRequests } => (ExitCode.Unavailable,
                $"limits the rate of pulls{said}", $"try later, run {login} for a higher limit, or set {Mirror}"),
            ResponseException { StatusCode: var status } => (
                IsTransient(status) ? ExitCode.Unavailable : ExitCode.Failed,
                $"answers with status {(int?)status}{said}", "check that it is a registry, or try later"),
            JsonException => (ExitCode.Failed, "gives no valid token", "check that it is a registry"),
            HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } => (ExitCode.Unavailable,
                "completes no TLS handshake", $"if it has no TLS, set {Mirror}={_name.Registry}=http://{Host}"),
            OperationCanceledException => (ExitCode.Unavailable, "does not answer", "check your connection"),
            _ => (ExitCode.Unavailable, $"cannot be reached ({fault.GetBaseException().Message})",
                $"check your connection, or set HTTPS_PROXY or {Mirror}"),
        };
        return new(exit, ImagePull.Failed, $"cannot pull {_name}: {host} {cause}", hint);
    }
}
