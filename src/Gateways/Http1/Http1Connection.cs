using System.Net;

namespace QuilActors.Gateways.Http1;

/// <summary>The client's end of a connection, which carries one request at a time.</summary>
sealed class Http1Connection : IDisposable
{
    readonly Stream _stream;
    readonly ReadBuffer _input;
    readonly Action<Http1Connection> _reuse;
    readonly Lock _gate = new();
    readonly CancellationTokenSource _closed = new();

    /// <summary>Ends the wait for a response, or for the next request.</summary>
    readonly ITimer _timer;

    Task? _idleRead;
    Task<bool>? _upload;
    Response _response;
    bool _isUploading, _hasBody;
    TimeSpan _timeout;
    volatile bool _isLate;

    /// <param name="reuse">Called when it can take another request.</param>
    public Http1Connection(Stream stream, Action<Http1Connection> reuse, TimeProvider time)
    {
        (_stream, _input, _reuse) = (stream, new ReadBuffer(stream), reuse);
        _timer = time.CreateTimer(_ => OnTimeout(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    enum Response { Awaited, Started, Ended }

    /// <summary>Whether any byte of the latest response has arrived.</summary>
    public bool HasResponded => _input.HasReceived;

    /// <summary>Starts the next read already, which reveals it if the server closes the connection.</summary>
    public void Sleep(TimeSpan timeout)
    {
        SetTimer(timeout);
        _input.HasReceived = false;
        _idleRead = ReadWhileIdleAsync();
    }

    /// <returns>False if it is closed, or the server has sent something unasked.</returns>
    public bool TryWake()
    {
        SetTimer(Timeout.InfiniteTimeSpan);
        return !_idleRead!.IsCompleted && !_closed.IsCancellationRequested;
    }

    /// <param name="body">Null to stream the request's content.</param>
    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, byte[]? body, TimeSpan timeout, CancellationToken cancel)
    {
        (_response, _upload, _hasBody) = (Response.Awaited, null, body is null);
        using var closing = cancel.UnsafeRegister(static self => ((Http1Connection)self!).Dispose(), this);
        try
        {
            await RequestHead.WriteAsync(_stream, request, body, _closed.Token);
            if (_hasBody && request.Headers.ExpectContinue != true)
                _upload = UploadAsync(request.Content!, timeout, cancel);
            else
                SetTimer(timeout);
            await (_idleRead ?? Task.CompletedTask);
            while (true)
            {
                var content = new ResponseContent();
                var head = new ResponseHead(request, content);
                while (!head.TryRead(_input))
                    await _input.RequireMoreAsync(_closed.Token);
                if (!head.IsInterim)
                    return Begin(head, content);
                if (_hasBody && head.Message.StatusCode == HttpStatusCode.Continue)
                    _upload ??= UploadAsync(request.Content!, timeout, cancel);
            }
        }
        catch (Exception fault)
        {
            Dispose();
            cancel.ThrowIfCancellationRequested();
            if (!AsyncStream.IsDisconnect(fault))
                throw;
            throw _isLate ? new TimeoutException($"no response began within {timeout.TotalSeconds:0} s")
                : new HttpRequestException(
                    (fault as HttpIOException)?.HttpRequestError ?? HttpRequestError.Unknown, fault.Message, fault);
        }
    }

    /// <summary>Called once the whole response has been read.</summary>
    public void End(ResponseHead head)
    {
        lock (_gate)
        {
            _response = Response.Ended;
            // A server that has accepted the request early may still be reading its body.
            if (_isUploading && head.Message.IsSuccessStatusCode)
                return;
        }
        if (head.KeepsAlive && _input.IsEmpty && (!_hasBody || _upload is { IsCompleted: true, Result: true }))
            _reuse(this);
        else
            Dispose();
    }

    public void Dispose()
    {
        _closed.Cancel();
        _timer.Dispose();
        _stream.Dispose();
    }

    void SetTimer(TimeSpan timeout) => _timer.Change(_timeout = timeout, Timeout.InfiniteTimeSpan);

    void OnTimeout()
    {
        lock (_gate)
        {
            if (_response == Response.Awaited && _stream is AsyncStream { IsHoldingInput: true })
            {
                SetTimer(_timeout);
                return;
            }
        }
        _isLate = true;
        Dispose();
    }

    HttpResponseMessage Begin(ResponseHead head, ResponseContent content)
    {
        lock (_gate)
        {
            _response = Response.Started;
            SetTimer(Timeout.InfiniteTimeSpan);
        }
        content.IsDelayed = _input.IsEmpty && head.Length is null && !head.IsUpgrade;
        content.HasTrailers = head.HasTrailers;
        content.ExpectedBytes = head.Length
            ?? (head.IsChunked && _input.Buffered.EndsWith("0\r\n\r\n"u8) ? _input.Buffered.Length : null);
        content.Body = new ResponseStream(this, head, _input, _stream);
        return head.Message;
    }

    /// <returns>Whether all was sent.</returns>
    async Task<bool> UploadAsync(HttpContent content, TimeSpan timeout, CancellationToken cancel)
    {
        _isUploading = true;
        SetTimer(Timeout.InfiniteTimeSpan);
        await using var body = new OutgoingBody(_stream, isChunked: content.Headers.ContentLength is null);
        var mustClose = false;
        try
        {
            await content.CopyToAsync(body, cancel);
            await body.EndAsync(cancel);
        }
        catch (Exception)
        {
            // A server that stops reading may have responded. If the content failed instead, it would wait in vain.
            mustClose = !body.IsBroken;
        }
        lock (_gate)
        {
            _isUploading = false;
            mustClose |= _response == Response.Ended;
            if (_response == Response.Awaited)
                SetTimer(timeout);
        }
        if (mustClose)
            Dispose();
        return !mustClose && !body.IsBroken;
    }

    async Task ReadWhileIdleAsync()
    {
        try
        {
            await _input.FillAsync(_closed.Token);
        }
        catch (Exception fault) when (AsyncStream.IsDisconnect(fault))
        {
            // If a request is under way by now, its own read fails in the same way.
        }
    }
}
