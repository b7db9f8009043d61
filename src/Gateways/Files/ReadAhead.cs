using System.Diagnostics.CodeAnalysis;
using QuilActors.Actors.Files;

namespace QuilActors.Gateways.Files;

/// <summary>Shares the read-ahead among a node's downloads. A few read far ahead, which hides the latency of holders;
/// with more, their number hides it. Reads over the limit wait here, because a refusal by the object store would abort
/// a download that has begun.</summary>
[SuppressMessage("Design", "CA1001", Justification = "No wait handles, and requests use them to the very end.")]
sealed class ReadAhead
{
    public const int NearBlocks = 3, FarBlocks = 8, FarDownloadsMax = 2;

    /// <summary>Half of what the blob manager accepts, which leaves room for small objects and writes.</summary>
    public const int ReadsMax = Actors.Shards.BlobManager.RequestsMax / 2;

    readonly SemaphoreSlim _far = new(FarDownloadsMax);
    readonly SemaphoreSlim _reads = new(ReadsMax);

    /// <param name="download">Receives the number of blocks that it may read ahead.</param>
    public async Task DownloadAsync(Func<int, Task> download)
    {
        var isFar = await _far.WaitAsync(TimeSpan.Zero);
        try
        {
            await download(isFar ? FarBlocks : NearBlocks);
        }
        finally
        {
            if (isFar)
                _far.Release();
        }
    }

    public async Task<BlockRead> ReadAsync(Func<Task<BlockRead>> read, CancellationToken cancellation)
    {
        await _reads.WaitAsync(cancellation);
        try
        {
            return await read();
        }
        finally
        {
            _reads.Release();
        }
    }
}
