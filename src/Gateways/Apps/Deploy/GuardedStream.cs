using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Apps;

/// <summary>A read-only view of a stream, which it owns. Views with the same lock may be read concurrently, although
/// their streams share one file.</summary>
sealed class GuardedStream(Stream inner, Lock gate) : Stream
{
    /// <summary>How many more bytes may be read, and the error beyond that; null for no limit.</summary>
    public (long Bytes, Refusal Error)? Budget { get; set; }

    public override bool CanRead => true;

    public override bool CanSeek => inner.CanSeek;

    public override bool CanWrite => false;

    public override long Length => inner.Length;

    public override long Position { get => inner.Position; set => inner.Position = value; }

    public override int Read(Span<byte> buffer)
    {
        lock (gate)
        {
            var count = inner.Read(buffer);
            if (Budget is var (bytes, error))
                Budget = count <= bytes ? (bytes - count, error) : throw error;
            return count;
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) => inner.Seek(offset, origin);

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            inner.Dispose();
        base.Dispose(disposing);
    }
}
