using System.Net;

namespace QuilActors.Gateways.Http1;

/// <summary>Hands out a response's stream itself. <see cref="StreamContent"/> would make it read-only, which an upgrade
/// is not.</summary>
sealed class ResponseContent : HttpContent
{
    public Stream Body { get; set; } = Stream.Null;

    /// <summary>Whether a body of unknown length did not begin with the head, as with server-sent events. A proxy must
    /// then send the head on by itself.</summary>
    public bool IsDelayed { get; set; }

    /// <summary>Whether trailers may follow the body, and are passed on.</summary>
    public bool HasTrailers { get; set; }

    /// <summary>The declared length, or an estimate if all chunks came with the head; otherwise null.</summary>
    public long? ExpectedBytes { get; set; }

    protected override Task<Stream> CreateContentReadStreamAsync() => Task.FromResult(Body);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        => Body.CopyToAsync(stream);

    protected override Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
        => Body.CopyToAsync(stream, cancellationToken);

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    protected override void Dispose(bool disposing)
    {
        Body.Dispose();
        base.Dispose(disposing);
    }
}
