using System.Buffers.Binary;
using QuilActors.Storage.Databases;

namespace QuilActors.Storage.Journal;

/// <summary>SQLite takes a wrong frame in a write-ahead log for an interrupted write, and silently drops all later
/// commits. A journal syncs each commit before the next, so two commits in a row after that frame prove damage.
/// </summary>
static class WalCheck
{
    const int HeaderBytes = 32, PageSizeAt = 8, SaltAt = 16, SaltBytes = 8;
    const int FrameHeaderBytes = 24, CommitAt = 4, FrameSaltAt = 8, FrameSumAt = 16;

    /// <summary>Call it before SQLite opens the journal.</summary>
    /// <exception cref="JournalCorruptException">Acknowledged commits would be dropped.</exception>
    public static void Require(string journal)
    {
        if (FindDamage(journal) is { } damage)
            throw new JournalCorruptException(journal, damage);
    }

    /// <returns>Null if no commit would be dropped, except perhaps the last two.</returns>
    public static string? FindDamage(string journal)
    {
        if (new FileInfo(journal + "-wal") is not { Exists: true, Length: > HeaderBytes } file)
            return null;
        using var log = file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        return FindDamage(log) is { } offset ? $"{file.Name} is intact only in its first {offset} bytes" : null;
    }

    static long? FindDamage(Stream log)
    {
        var header = new byte[HeaderBytes];
        log.ReadExactly(header);
        var sum = WalSum.Read(header.AsSpan(^WalSum.Bytes));
        if (default(WalSum).Add(header.AsSpan(..^WalSum.Bytes)) != sum)
            return 0;
        var frame = new byte[FrameHeaderBytes + BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(PageSizeAt))];
        long? damage = null;
        for (var commits = 0; log.ReadAtLeast(frame, frame.Length, throwOnEndOfStream: false) == frame.Length;)
        {
            var (before, isCommit) = (sum, BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(CommitAt)) != 0);
            sum = WalSum.Read(frame.AsSpan(FrameSumAt));
            if (!frame.AsSpan(FrameSaltAt, SaltBytes).SequenceEqual(header.AsSpan(SaltAt, SaltBytes))
                || before.Add(frame.AsSpan(0, FrameSaltAt)).Add(frame.AsSpan(FrameHeaderBytes)) != sum)
                (damage, commits) = (damage ?? log.Position - frame.Length, 0);
            else if (damage is not null && isCommit && ++commits == 2)
                return damage;
        }
        return null;
    }
}
