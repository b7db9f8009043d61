using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Lends an app's <see cref="VolumeCopy"/> to one user at a time: a session, or the
/// <see cref="VolumeKeeper"/>. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The slot outlives its copies, which Close disposes of.")]
sealed class VolumeSlot(long serial, ChangeSignal changes)
{
    volatile VolumeCopy? _copy;
    bool _isTaken;

    public bool IsOpen => _copy is { IsClosed: false };

    /// <summary>Whether a stopping node should wait until the copy is saved.</summary>
    public bool IsWorthSaving => _copy is { IsClosed: false, HasPosition: true };

    public bool HasPendingSnapshot => _copy?.Snapshot is not null;

    /// <summary>What a copy on the disk may give up. A closed one keeps its last sizes.</summary>
    public CachePart[] CacheParts(bool isBusy) => _copy is { HasPosition: true } copy
        ? CachePart.OfVolume($"{serial}", copy.Extents?.Copy.Usage ?? new(), copy.File.State.Bytes, isBusy)
        : CachePart.OfVolume($"{serial}", usage: null, 0, isBusy);

    /// <summary>Opens the copy if necessary. The caller must call <see cref="Return"/>.</summary>
    public async Task<VolumeCopy> TakeAsync(IVolumeFiles files)
    {
        await changes.UntilAsync(() => !Interlocked.Exchange(ref _isTaken, true));
        try
        {
            return _copy is { IsClosed: false } open ? open
                : _copy = new(files.Open(serial)) { NeedsRestore = _copy?.NeedsRestore == true };
        }
        catch
        {
            Return();
            throw;
        }
    }

    public void Return()
    {
        Volatile.Write(ref _isTaken, false);
        changes.Notify();
    }

    /// <summary>Its user, if there is one, fails.</summary>
    public void Close() => _copy?.Dispose();
}
