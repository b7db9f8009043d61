using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace QuilActors.Gateways.Http1;

/// <summary>A stream as a connection of Kestrel. It reads ahead, so that a request is aborted when its client leaves.
/// </summary>
sealed class StreamConnection : DefaultConnectionContext, IDuplexPipe
{
    const int SegmentBytes = 32 << 10;

    static readonly PipeOptions Options = new(readerScheduler: PipeScheduler.Inline,
        minimumSegmentSize: SegmentBytes, useSynchronizationContext: false);

    readonly Stream _stream;
    readonly Pipe _input = new(Options), _output = new(Options);
    readonly TaskCompletionSource _aborted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Not disposed, because Kestrel may still use its token. It has no timer to release.
    readonly CancellationTokenSource _closed = new();

    public StreamConnection(Stream stream) => (_stream, Transport, ConnectionClosed) = (stream, this, _closed.Token);

    public PipeReader Input => _input.Reader;

    public PipeWriter Output => _output.Writer;

    public async Task RunAsync(CancellationToken cancel)
    {
        await using var aborting = cancel.Register(Abort);
        var (receiving, sending) = (ReceiveAsync(), SendAsync());
        await Task.WhenAny(sending, _aborted.Task);
        await _closed.CancelAsync();
        await Task.WhenAll(receiving, sending);
    }

    public override void Abort(ConnectionAbortedException abortReason) => _aborted.TrySetResult();

    public override async ValueTask DisposeAsync()
    {
        await Input.CompleteAsync();
        await Output.CompleteAsync();
        await base.DisposeAsync();
    }

    async Task ReceiveAsync()
    {
        var writer = _input.Writer;
        try
        {
            while (await _stream.ReadIntoAsync(writer, _closed.Token) > 0)
            {
                if ((await writer.FlushAsync(_closed.Token)).IsCompleted)
                    return;
            }
            Abort();
        }
        catch (Exception fault) when (AsyncStream.IsDisconnect(fault))
        {
            Abort();
        }
        finally
        {
            await writer.CompleteAsync();
        }
    }

    async Task SendAsync()
    {
        try
        {
            await _output.Reader.CopyToAsync(_stream, _closed.Token);
        }
        catch (Exception fault) when (AsyncStream.IsDisconnect(fault))
        {
            // The client is gone.
        }
        await _output.Reader.CompleteAsync();
    }
}
