using System.Diagnostics;
using System.Runtime.InteropServices;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Apps;

/// <param name="Salt">Changes whenever the write-ahead log restarts from its first frame.</param>
/// <param name="Frames">The committed frames: SQLite's mxFrame.</param>
/// <param name="PageCount">The size of the database, if there are frames.</param>
readonly record struct WalHeader(ulong Salt, uint Frames, uint PageCount);

/// <summary>The header and the locks of a -shm file; see https://sqlite.org/walformat.html. The file is never mapped
/// into memory, where an app could crash the node by truncating it.</summary>
sealed class WalIndex(SharedFile file)
{
    const int HeaderBytes = 48, BackfilledAt = 96, MarksAt = 100, BackfillAttemptedAt = 128;
    const int WriteLock = 120, CheckpointLock = 121, SlotZero = 123, InUseLock = 128, Slots = 4;
    const uint Version = 3_007_000, UnusedMark = uint.MaxValue;

    /// <summary>How long a checkpoint waits for running transactions.</summary>
    static readonly TimeSpan DrainMax = TimeSpan.FromMilliseconds(100);

    /// <summary>The frames that are in the main file: SQLite's nBackfill.</summary>
    public uint Backfilled => ReadWord(BackfilledAt);

    public bool HasWriter => file.IsLockedByAnother(WriteLock);

    /// <summary>Keeps the index alive, and holds read slot 0, without which nobody else can checkpoint.</summary>
    public bool TryPin(TimeSpan timeout)
        => Poll(() => file.TryLock(LockKind.Shared, InUseLock) && file.TryLock(LockKind.Shared, SlotZero), timeout);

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
            if (!Poll(() => file.TryLock(LockKind.Shared, SlotZero + 1, Slots), DrainMax))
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
        var (first, second) = (0u, 0u);
        for (var at = 0; at < words.Length - 2; at += 2)
        {
            first = unchecked(first + words[at] + second);
            second = unchecked(second + words[at + 1] + first);
        }
        return words[0] != Version || (first, second) != (words[^2], words[^1]) ? null
            : new(Salt: MemoryMarshal.Read<ulong>(bytes[32..]), Frames: words[4], PageCount: words[5]);
    }

    /// <summary>A writer updates the second copy first, so one of them is intact even if it dies meanwhile.</summary>
    WalHeader? TryReadHeader()
    {
        Span<byte> copies = stackalloc byte[2 * HeaderBytes];
        return RandomAccess.Read(file.Handle, copies, 0) < copies.Length ? null
            : Decode(copies[..HeaderBytes]) ?? Decode(copies[HeaderBytes..]);
    }

    bool TryAdvance(int slot, uint frames)
        => ReadWord(MarkOf(slot)) >= frames || (TryTake(slot, frames) && file.TryLock(LockKind.None, SlotZero + slot));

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
