using Microsoft.AspNetCore.Connections.Features;
using QuilActors.Gateways.Http1;

namespace QuilActors.Gateways.Files;

/// <summary>Wraps a request body with an idle timeout and no overall one. It sends "100 Continue" on the first read,
/// even for an empty body. After an early response it either drains the body, so the connection can be reused, or
/// announces that the connection closes. It also limits how long the client waits for a response.</summary>
sealed class ClientBody : AsyncStream
{
    public static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(60);

    /// <summary>How much of an unwanted body is drained so that its sender reads the response. Beyond that the
    /// connection closes.</summary>
    public const int RestBytesMax = 16 << 20;

    const int ReadBytes = 16 * 1024;

    static readonly byte[] _continue = "HTTP/1.1 100 Continue\r\n\r\n"u8.ToArray();

    readonly HttpContext _http;
    readonly Stream _body;
    readonly TimeSpan _silenceMax;
    readonly TimeSpan _answerMax;
    readonly CancellationTokenSource _patience;
    long _read;
    bool _isWaiting;
    bool _isSilent;
    bool _isOver;

    ClientBody(HttpContext http, TimeSpan silenceMax, TimeSpan answerMax)
    {
        (_http, _body, _silenceMax, _answerMax) = (http, http.Request.Body, silenceMax, answerMax);
        _isWaiting = http.Request.Headers.Expect.Count > 0;
        _patience = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        _patience.CancelAfter(answerMax);
        http.Response.RegisterForDispose(_patience);
    }

    /// <summary>Replaces the request's body stream.</summary>
    /// <param name="http">The request.</param>
    /// <param name="silenceMax">The idle timeout.</param>
    /// <param name="answerMax">The response timeout (<see cref="Patience"/>); none by default.</param>
    public static ClientBody Attach(HttpContext http, TimeSpan silenceMax, TimeSpan? answerMax = null)
    {
        var body = new ClientBody(http, silenceMax, answerMax ?? Timeout.InfiniteTimeSpan);
        http.Request.Body = body;
        http.Response.OnStarting(static state =>
        {
            var started = (ClientBody)state;
            started._patience.CancelAfter(Timeout.InfiniteTimeSpan);
            if (started.MustClose)
                started._http.Response.Headers.Connection = "close";
            return Task.CompletedTask;
        }, body);
        return body;
    }

    /// <summary>Cancelled when the client disconnects, or when no response has started within the response timeout
    /// after the last read of the body.</summary>
    public CancellationToken Patience => _patience.Token;

    /// <summary>Drains a body of any length, for a trusted client that reads no response before it has sent all.
    /// </summary>
    public bool DrainsAll { get; set; }

    /// <summary>Suspends the idle timeout until the response has ended, for a reader that has a limit of its own.
    /// </summary>
    public bool MayPause { get; set; }

    /// <summary>Whether reading has started.</summary>
    public bool WasWanted { get; private set; }

    public override bool CanWrite => false;

    // A client that never got its 100 may or may not send the body, so the next bytes would be ambiguous.
    bool MustClose => _isWaiting || _isSilent || _http.Request.ContentLength - _read > DrainedMax;

    long DrainedMax => DrainsAll ? long.MaxValue : RestBytesMax;

    bool IsRead => _isOver || _read == _http.Request.ContentLength
        || (_http.Request.ContentLength is null && _http.Request.Headers.TransferEncoding.Count == 0);

    /// <exception cref="BadHttpRequestException">408: the client is silent.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        WasWanted = true;
        if (_isWaiting)
            await ContinueAsync(cancellationToken);
        _patience.CancelAfter(Timeout.InfiniteTimeSpan);
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        silence.CancelAfter(MayPause ? Timeout.InfiniteTimeSpan : _silenceMax);
        try
        {
            var count = await _body.ReadAsync(buffer, silence.Token);
            _read += count;
            _isOver |= count == 0 && buffer.Length > 0;
            return count;
        }
        catch (OperationCanceledException)
            when (silence.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            _isSilent = true;
            throw new BadHttpRequestException(
                $"no data of the request body arrived for {_silenceMax.TotalSeconds:0} seconds",
                StatusCodes.Status408RequestTimeout);
        }
        finally
        {
            if (!_http.Response.HasStarted)
                _patience.CancelAfter(_answerMax);
        }
    }

    /// <summary>Ends the answer, then reads what is left of the body, within limits.</summary>
    public async Task FinishAsync()
    {
        MayPause = false;
        if (IsRead || _isWaiting || _isSilent || _http.RequestAborted.IsCancellationRequested)
            return;
        try
        {
            await _http.Response.CompleteAsync();
            var rest = new byte[ReadBytes];
            for (var left = DrainedMax; left > 0 && !IsRead;)
                left -= await ReadAsync(rest, _http.RequestAborted);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The client is gone, or silent; there is nobody to tell.
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        => throw new NotSupportedException();

    // Kestrel sends 100 Continue on the first read, but not for an empty body.
    async Task ContinueAsync(CancellationToken cancellation)
    {
        if (_http.Request.ContentLength == 0)
        {
            if (_http.Features.Get<IConnectionTransportFeature>()?.Transport.Output is not { } output)
                return;
            await output.WriteAsync(_continue, cancellation);
        }
        _isWaiting = false;
    }
}
