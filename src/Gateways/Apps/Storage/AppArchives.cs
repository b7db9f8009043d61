using System.IO.Pipelines;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <inheritdoc cref="IAppArchives"/>
sealed class AppArchives(AppFiles files) : IAppArchives
{
    static readonly PipeOptions Buffering = new(
        pauseWriterThreshold: 2 << 20, resumeWriterThreshold: 1 << 20, minimumSegmentSize: 64 << 10,
        useSynchronizationContext: false);

    public async Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var pipe = new Pipe(Buffering);
        var filling = FillAsync(file, pipe.Writer, stop.Token);
        try
        {
            await read(pipe.Reader.AsStream(leaveOpen: true));
            await pipe.Reader.CopyToAsync(Stream.Null, cancel);
        }
        finally
        {
            await stop.CancelAsync();
            await pipe.Reader.CompleteAsync();
            await filling;
        }
    }

    /// <summary>Does not throw: the pipe passes a failure on to its reader.</summary>
    async Task FillAsync(AppFile file, PipeWriter pipe, CancellationToken cancel)
    {
        try
        {
            await files.CopyAsync(file.Sha256, pipe.AsStream(leaveOpen: true), cancel);
            await pipe.CompleteAsync();
        }
        catch (Exception fault)
        {
            var isLost = fault is FilesException { Error: FilesError.NoSuchKey or FilesError.Integrity } failed
                && !BlockFailures.MayBeTemporary(failed.Code);
            await pipe.CompleteAsync(fault is OperationCanceledException ? fault : new Refusal(
                isLost ? Refusal.Failed : Refusal.Unavailable, $"cannot read {file.Path}: {fault.Message}"));
        }
    }
}
