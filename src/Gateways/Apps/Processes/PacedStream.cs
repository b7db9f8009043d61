using QuilActors.Actors.Ports;
using QuilActors.Gateways.Http1;

namespace QuilActors.Gateways.Apps;

/// <summary>A stream of a host, slowed to its rate of bytes.</summary>
sealed class PacedStream(Stream stream, IAwsQuota quota) : AsyncStream
{
    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await stream.ReadAsync(buffer, cancellationToken);
        await quota.PaceAsync(count);
        return count;
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await quota.PaceAsync(buffer.Length);
        await stream.WriteAsync(buffer, cancellationToken);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => stream.FlushAsync(cancellationToken);
}
