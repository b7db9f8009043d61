using System.Diagnostics;
using System.Runtime.InteropServices;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;

namespace QuilActors.Host.Apps;

/// <param name="Salt">Changes whenever the write-ahead log restarts from its first frame.</param>
/// <param name="Frames">The committed frames: SQLite's mxFrame.</param>
/// <param name="PageCount">The size of the database, if there are frames.</param>
/// <param name="Sum">Of the last frame, if there is one.</param>
readonly record struct WalHeader(ulong Salt, uint Frames, uint PageCount, WalSum Sum);

/// <summary>The header and the locks of a -shm file; see https://sqlite.org/walformat.html. The file is never mapped
/// into memory, where an app could crash the node by truncating it.</summary>
sealed class WalIndex(SharedFile file) : IDisposable
{
    const int HeaderBytes = 48, BackfilledAt = 96, MarksAt = 100, BackfillAttemptedAt = 128;
    const int WriteLock = 120, CheckpointLock = 121, SlotZero = 123, InUseLock = 128, Slots = 4;
    const uint Version = 3_007_000, UnusedMark = uint.MaxValue;

    /// <summary>How long a checkpoint waits for running transactions.</summary>
    static readonly TimeSpan DrainMax = TimeSpan.FromMilliseconds(100);

    /// <summary>A barrier ends unless it is renewed within this time, since the node may be waiting for the network.
    /// </summary>
    static readonly TimeSpan BarrierMax = TimeSpan.FromSeconds(1);

    readonly Lock _barrierLock = new();
    Timer? _barrierExpiry;
    bool _hasBarrier;
    int _readerSlot;

    /// <summary>For each read slot that was in use at the last look: its mark, and since when it has had that.
    /// </summary>
    readonly (uint Mark, long Since)?[] _inUse = new (uint, long)?[1 + Slots];
    long _looked;

    /// <summary>The frames that are in the main file: SQLite's nBackfill.</summary>
    public uint Backfilled => ReadWord(BackfilledAt);

    public bool HasWriter => file.IsLockedByAnother(WriteLock);

    /// <summary>Whether the app is in a checkpoint of a mode that locks out its writers.</summary>
    public bool HasBlockingCheckpoint => file.IsLockedByAnother(CheckpointLock) && HasWriter;

    /// <summary>Call this regularly, so that a long transaction is known before a checkpoint waits for it.</summary>
    public void WatchReaders()
    {
        if (Stopwatch.GetElapsedTime(_looked) >= DrainMax / 2)
            LookAtReaders();
    }

    /// <summary>Whether a transaction that reads fewer frames has already run longer than a checkpoint would wait.
    /// </summary>
    public bool HasLongReader(uint frames)
    {
        LookAtReaders();
        return Array.Exists(_inUse, use => use?.Mark < frames && Stopwatch.GetElapsedTime(use.Value.Since) >= DrainMax);
    }

    /// <summary>Keeps the index alive, and holds read slot 0, without which nobody else can checkpoint.</summary>
    public bool TryPin(TimeSpan timeout)
        => Poll(() => file.TryLock(LockKind.Shared, InUseLock) && file.TryLock(LockKind.Shared, SlotZero), timeout);

    /// <summary>Exchanges slot 0 for the lock of an ordinary reader. The app can then copy these frames to the main
    /// file, but no later ones, and cannot restart the log. It waits briefly for that.</summary>
    public bool TryUnpin(uint frames)
    {
        RemoveBarrier();
        if (!TryTakeReaderSlot(frames, except: 0))
            return false;
        file.TryLock(LockKind.None, SlotZero);
        Poll(() => Backfilled >= frames || !HasBlockingCheckpoint, DrainMax);
        return true;
    }

    /// <summary>Moves the lock of <see cref="TryUnpin"/> to another slot. A checkpoint that has begun to wait for a
    /// slot does not read its mark again, and would wait for this lock until its timeout.</summary>
    public void ChangeReaderSlot(uint frames)
    {
        var before = _readerSlot;
        if (TryTakeReaderSlot(frames, except: before))
            file.TryLock(LockKind.None, SlotZero + before);
    }

    /// <summary>Reverses <see cref="TryUnpin"/>, around an action during which the log cannot restart.</summary>
    /// <returns>False while the app is copying.</returns>
    public bool TryRepin(Action action)
    {
        if (!TryPin(DrainMax))
            return false;
        action();
        return file.TryLock(LockKind.None, SlotZero + 1, Slots);
    }

    /// <summary>Makes the transactions that begin after the next commit wait for <see cref="TryQuiesce"/>, or renews
    /// that. Earlier ones are not delayed: they ignore the locked slot, whose mark is beyond the log's end.</summary>
    /// <returns>False if a transaction reads an earlier state, so that a checkpoint would fail anyway.</returns>
    public bool TrySetBarrier(uint frames)
    {
        lock (_barrierLock)
        {
            _hasBarrier = _hasBarrier || (Enumerable.Range(1, Slots).All(slot => TrySetMark(slot, frames))
                && file.TryLock(LockKind.Shared, SlotZero + 1, Slots)
                && Enumerable.Range(1, Slots).Any(slot => TryTake(slot, frames + 1)));
            if (_hasBarrier)
                (_barrierExpiry ??= new(_ => RemoveBarrier())).Change(BarrierMax, Timeout.InfiniteTimeSpan);
            else
                file.TryLock(LockKind.None, SlotZero + 1, Slots);
            return _hasBarrier;
        }
    }

    public void RemoveBarrier()
    {
        lock (_barrierLock)
        {
            if (TakeOverBarrier())
                file.TryLock(LockKind.None, SlotZero + 1, Slots);
        }
    }

    /// <summary>Closes the file, which the barrier's timer must not outlive.</summary>
    public void Dispose()
    {
        lock (_barrierLock)
        {
            _hasBarrier = false;
            _barrierExpiry?.Dispose();
            file.Dispose();
        }
    }

    public WalHeader ReadHeader()
    {
        WalHeader? header = null;
        return Poll(() => (header = TryReadHeader()) is not null, DrainMax) ? header!.Value
            : throw DatabaseException.Unreplicable("its -shm file was overwritten; let only SQLite write it");
    }

    /// <summary>Runs an action while no transaction does. New ones wait inside SQLite, without a busy handler.
    /// </summary>
    /// <returns>False if the action did, or if running transactions did not end in time.</returns>
    public bool TryQuiesce(Func<bool> action)
    {
        try
        {
            // New transactions wait for the slot with the highest mark. The shared lock keeps them from raising the
            // marks of the slots that are still in use.
            if (!TakeOverBarrier() && !Poll(() => file.TryLock(LockKind.Shared, SlotZero + 1, Slots), DrainMax))
                return false;
            var (newest, busy) = (ReadHeader().Frames, Enumerable.Range(1, Slots).Reverse().ToList());
            if (!Poll(() => busy.RemoveAll(slot => TryTake(slot, newest)) > 0 && busy.Count == 0, DrainMax))
                return false;
            for (var slot = 1; slot <= Slots; slot++)
                WriteWord(MarkOf(slot), UnusedMark);
            return action();
        }
        finally
        {
            file.TryLock(LockKind.None, SlotZero + 1, Slots);
        }
    }

    /// <summary>SQLite's protocol for a passive checkpoint, around an action that writes the main file.</summary>
    /// <returns>False if a transaction still reads an earlier state.</returns>
    public bool TryCheckpoint(uint frames, Action backfill)
    {
        try
        {
            if (!Poll(() => file.TryLock(LockKind.Exclusive, CheckpointLock)
                && Enumerable.Range(1, Slots).All(slot => TryAdvance(slot, frames))
                && file.TryLock(LockKind.Exclusive, SlotZero), DrainMax))
                return false;
            WriteWord(BackfillAttemptedAt, frames);
            backfill();
            WriteWord(BackfilledAt, frames);
            return true;
        }
        finally
        {
            file.TryLock(LockKind.Shared, SlotZero);
            file.TryLock(LockKind.None, CheckpointLock);
        }
    }

    static bool Poll(Func<bool> attempt, TimeSpan timeout)
    {
        for (var started = Stopwatch.GetTimestamp(); !attempt(); Thread.Sleep(1))
        {
            if (Stopwatch.GetElapsedTime(started) > timeout)
                return attempt();
        }
        return true;
    }

    static int MarkOf(int slot) => MarksAt + (slot * sizeof(uint));

    static WalHeader? Decode(ReadOnlySpan<byte> bytes)
    {
        var words = MemoryMarshal.Cast<byte, uint>(bytes);
        return words[0] != Version || default(WalSum).Add(bytes[..^WalSum.Bytes]) != new WalSum(words[^2], words[^1])
            ? null : new(Salt: MemoryMarshal.Read<ulong>(bytes[32..]), Frames: words[4], PageCount: words[5],
                Sum: new(words[6], words[7]));
    }

    /// <summary>A writer updates the second copy first, so one of them is intact even if it dies meanwhile.</summary>
    WalHeader? TryReadHeader()
    {
        Span<byte> copies = stackalloc byte[2 * HeaderBytes];
        return RandomAccess.Read(file.Handle, copies, 0) < copies.Length ? null
            : Decode(copies[..HeaderBytes]) ?? Decode(copies[HeaderBytes..]);
    }

    /// <returns>Whether there was a barrier, whose locks the caller must then release.</returns>
    bool TakeOverBarrier()
    {
        lock (_barrierLock)
        {
            (var hadBarrier, _hasBarrier) = (_hasBarrier, false);
            return hadBarrier;
        }
    }

    void LookAtReaders()
    {
        _looked = Stopwatch.GetTimestamp();
        for (var slot = 0; slot <= Slots; slot++)
        {
            uint? mark = file.IsLockedByAnother(SlotZero + slot) ? ReadWord(MarkOf(slot)) : null;
            if (mark != _inUse[slot]?.Mark)
                _inUse[slot] = mark is null ? null : (mark.Value, _looked);
        }
    }

    bool TryTakeReaderSlot(uint frames, int except)
    {
        foreach (var slot in Enumerable.Range(1, Slots).Where(slot => slot != except))
        {
            if (TryTake(slot, frames) && file.TryLock(LockKind.Shared, SlotZero + slot))
            {
                _readerSlot = slot;
                return true;
            }
        }
        return false;
    }

    bool TryAdvance(int slot, uint frames) => ReadWord(MarkOf(slot)) >= frames || TrySetMark(slot, frames);

    bool TrySetMark(int slot, uint mark)
        => ReadWord(MarkOf(slot)) == mark || (TryTake(slot, mark) && file.TryLock(LockKind.None, SlotZero + slot));

    bool TryTake(int slot, uint mark)
    {
        if (!file.TryLock(LockKind.Exclusive, SlotZero + slot))
            return false;
        WriteWord(MarkOf(slot), mark);
        return true;
    }

    uint ReadWord(int offset)
    {
        Span<uint> word = [0];
        RandomAccess.Read(file.Handle, MemoryMarshal.AsBytes(word), offset);
        return word[0];
    }

    void WriteWord(int offset, uint word) => RandomAccess.Write(file.Handle, MemoryMarshal.AsBytes([word]), offset);
}
