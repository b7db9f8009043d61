using System.Net;

namespace QuilActors.Cli.Shell;

/// <summary>A request body that is sent piece by piece, as its source yields it.</summary>
/// <param name="onSent">Receives the number of bytes so far.</param>
sealed class PushContent(Func<Stream> open, Action<long>? onSent = null) : HttpContent
{
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        => SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        await using var source = open();
        var (buffer, sent) = (new byte[1 << 16], 0L);
        // A read of the console ignores cancellation.
        while (await source.ReadAsync(buffer, cancellationToken).AsTask().WaitAsync(cancellationToken)
            is > 0 and var count)
        {
            await stream.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            await stream.FlushAsync(cancellationToken);
            onSent?.Invoke(sent += count);
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }
}
