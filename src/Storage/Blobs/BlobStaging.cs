using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Blobs;

/// <summary>Write-ahead logging for small blobs: they go into a pack without a sync, and into the journal's
/// <see cref="IBlobLog"/>. A checkpoint syncs the pack and trims the log.</summary>
sealed class BlobStaging : IDisposable
{
    /// <summary>A checkpoint follows the first staged blob after this time, or after this many bytes.</summary>
    static readonly TimeSpan CheckpointDelay = TimeSpan.FromSeconds(1);
    const long CheckpointBytes = 2 << 20;

    readonly BlobPacks _packs;
    readonly IBlobLog _log;
    readonly BackgroundWork _work = new();
    readonly ITimer _timer;
    readonly Lock _gate = new();
    long _bytes;
    volatile bool _hasFailed;

    public BlobStaging(BlobPacks packs, IBlobLog log, TimeProvider time)
    {
        (_packs, _log) = (packs, log);
        _timer = time.CreateTimer(
            _ => _work.Run(CheckpointAsync), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The packs may lack blobs of the log, which therefore stays as it is until the next start.</summary>
    public bool HasFailed => _hasFailed;

    /// <summary>Writes the logged blobs again. Even one that a pack shows may be only in the page cache.</summary>
    public async Task RecoverAsync()
    {
        SmallBlob[] blobs = [.. _log.TakeRecovered().Select(static data => SmallBlob.Of(data))];
        try
        {
            if (blobs.Length > 0)
                await _packs.StageAsync(blobs, log: null);
        }
        catch (IOException)
        {
            // A node must start on a full disk.
            _hasFailed = true;
        }
        await CheckpointAsync();
    }

    public async ValueTask StageAsync(IReadOnlyList<SmallBlob> blobs)
    {
        await _packs.StageAsync(blobs, _log);
        lock (_gate)
        {
            var before = _bytes;
            _bytes += blobs.Sum(static blob => blob.Data.Length);
            if (before == 0 || _bytes >= CheckpointBytes)
                _timer.Change(_bytes >= CheckpointBytes ? TimeSpan.Zero : CheckpointDelay, Timeout.InfiniteTimeSpan);
        }
    }

    public async Task CheckpointAsync()
    {
        lock (_gate)
            _bytes = 0;
        // A blob is logged after it was written, so the sync covers all up to here.
        var position = _log.Position;
        if (!_hasFailed && await _packs.TrySyncAsync()) _log.Trim(position);
        else _hasFailed = true;
    }

    public void Dispose() => _timer.Dispose();
}
