namespace QuilActors.Gateways.Apps;

/// <summary>Sends a response body in small parts, since the server copies each write in full. A client that stops
/// reading is disconnected, so that it cannot hold memory or a slot.</summary>
sealed class ResponseBody(HttpContext http) : Stream
{
    const int PartBytes = 64 << 10;

    static readonly TimeSpan PartTimeMax = TimeSpan.FromSeconds(60);

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Sends a whole body. A small one needs no timer.</summary>
    public static ValueTask SendAsync(HttpContext http, ReadOnlyMemory<byte> body)
        => body.IsEmpty ? ValueTask.CompletedTask
            : body.Length <= PartBytes ? http.Response.Body.WriteAsync(body)
            : new ResponseBody(http).WriteAsync(body, http.RequestAborted);

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        for (var at = 0; at < buffer.Length; at += PartBytes)
        {
            limit.CancelAfter(PartTimeMax);
            await http.Response.Body.WriteAsync(buffer.Slice(at, Math.Min(PartBytes, buffer.Length - at)), limit.Token);
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush() => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
