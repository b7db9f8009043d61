using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Lets the restore of a volume go on where only the log's checksum is wrong. Versions up to 0.6.0 left such
/// a log when an app wrote into a block that the disk had damaged. The records are intact, so the replay has every
/// acknowledged write, but the app may have read the wrong bytes.</summary>
sealed class RescueWriter(IPageWriter inner, IVolumeFile file) : IPageWriter
{
    (long Blocks, ulong Checksum) _difference;

    public bool HasMetMismatch { get; private set; }

    public DatabaseImage Image => inner.Image;

    public bool HasGaps => inner.HasGaps;

    public Task CloseGapsAsync(DatabaseImage image) => inner.CloseGapsAsync(image);

    public Task WriteAsync(DatabaseImage image, ReadOnlyMemory<byte> chunk) => inner.WriteAsync(image, chunk);

    public async Task<bool> AcceptsAsync(DatabaseImage logged)
    {
        var before = _difference;
        _difference = (Image.PageCount - logged.PageCount, Image.Checksum ^ logged.Checksum);
        HasMetMismatch |= _difference != default;
        await file.JudgeWritesAsync(areInDoubt: _difference != before);
        return (Image.Kind, Image.Files) == (logged.Kind, logged.Files);
    }

    public void Dispose() => inner.Dispose();
}
