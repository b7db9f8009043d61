using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Keeps a deal's dropped pieces for a while. A file's place in the trash is the durable record that it was
/// dropped. Its age is the holder's running time, so neither a wrong date nor downtime shortens the wait.</summary>
sealed class PieceTrash
{
    const int BatchSecondsMax = 600, BatchesMin = 16;

    readonly IHolderDisk _disk;
    readonly HolderLog _log;
    readonly TimeSpan _keptFor;
    readonly long _batchSeconds;

    // A batch is named by the second of the clock at which it closes.
    readonly SortedDictionary<(long Batch, Bytes32 Root), int> _lengths = [];
    readonly Dictionary<Bytes32, long> _batches = [];
    TimeSpan _clock;
    Instant? _lastTick;

    public PieceTrash(IHolderDisk disk, HolderLog log, TimeSpan keptFor)
    {
        (_disk, _log, _keptFor, _clock) = (disk, log, keptFor, log.State.TrashClock);
        _batchSeconds = Math.Clamp((long)keptFor.TotalSeconds / BatchesMin, 1, BatchSecondsMax);
        foreach (var (piece, batch) in disk.ListTrash().OrderBy(static one => one.Batch))
            Index(piece, batch);
        // The stored clock may be lost or old.
        if (Count > 0 && TimeSpan.FromSeconds(Oldest.Batch - BatchSecondsMax) is var least && least > _clock)
            _clock = least;
    }

    public int Count => _lengths.Count;

    public long Bytes { get; private set; }

    public IReadOnlyCollection<Bytes32> Roots => _batches.Keys;

    /// <summary>Whether a market's holder has given up the whole deal. Its files stay in place meanwhile.</summary>
    public bool HasDeal
    {
        get => _log.State.TrashedAt is not null;
        set
        {
            if (value != HasDeal)
                _log.State = _log.State with { TrashClock = _clock, TrashedAt = value ? _clock : null };
        }
    }

    public bool IsDealExpired => _clock - _log.State.TrashedAt >= _keptFor;

    (long Batch, Bytes32 Root) Oldest => _lengths.Keys.First();

    public long? BatchOf(Bytes32 root) => _batches.TryGetValue(root, out var batch) ? batch : null;

    public int? LengthOf(Bytes32 root) => BatchOf(root) is { } batch ? _lengths[(batch, root)] : null;

    /// <param name="now">A steady clock.</param>
    public void Advance(Instant now)
    {
        if ((Count > 0 || HasDeal) && now > _lastTick)
            _clock += now - _lastTick.Value;
        _lastTick = now;
    }

    public void SaveClockIfDue()
    {
        if ((_clock - _log.State.TrashClock).TotalSeconds >= _batchSeconds)
            _log.State = _log.State with { TrashClock = _clock };
    }

    public void Add(Bytes32 root)
    {
        var batch = (((long)_clock.TotalSeconds / _batchSeconds) + 1) * _batchSeconds;
        try
        {
            if (_keptFor == TimeSpan.Zero)
                _disk.Delete(root);
            else if (_disk.MoveToTrash(root, batch) is { } length)
                Index(new PieceEntry(root, length), batch);
        }
        catch (HolderDiskException e) when (e.Fault == HolderFault.Full)
        {
            // Dropping must free space on a disk that has no room even for a name.
            _disk.Delete(root);
        }
    }

    /// <summary>Takes a piece out of the trash, unless it has been stored again.</summary>
    public PieceEntry? Restore(Bytes32 root)
    {
        if (BatchOf(root) is not { } batch || _disk.Contains(root))
            return null;
        _disk.MoveFromTrash(root, batch);
        return new PieceEntry(root, Forget(root, batch));
    }

    public bool TryDeleteExpired()
        => Count > 0 && _clock - TimeSpan.FromSeconds(Oldest.Batch) >= _keptFor && TryDeleteOldest();

    public bool TryDeleteOldest()
    {
        if (Count == 0)
            return false;
        var (batch, root) = Oldest;
        // Forgotten first, so that one file that cannot be deleted does not hold up the others.
        Forget(root, batch);
        _disk.Delete(root, batch);
        return true;
    }

    void Index(PieceEntry piece, long batch)
    {
        Bytes += piece.Length - _lengths.GetValueOrDefault((batch, piece.Root));
        (_lengths[(batch, piece.Root)], _batches[piece.Root]) = (piece.Length, batch);
    }

    int Forget(Bytes32 root, long batch)
    {
        _lengths.Remove((batch, root), out var length);
        if (BatchOf(root) == batch)
            _batches.Remove(root);
        Bytes -= length;
        return length;
    }
}
