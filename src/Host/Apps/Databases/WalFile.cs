using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Apps;

/// <summary>The frames of a write-ahead log, numbered from 0. Each has a header and one page.</summary>
sealed class WalFile(SafeFileHandle file, int pageSize)
{
    const int HeaderBytes = 32, SaltAt = 16, FrameHeaderBytes = 24;

    /// <summary>The length of a file with this many frames.</summary>
    public long OffsetOf(long frame) => HeaderBytes + (frame * (FrameHeaderBytes + pageSize));

    /// <summary>The page that a committed frame holds.</summary>
    public int PageOf(uint frame, ulong salt) => ReadHeader(frame, salt)?.Page ?? throw Overwritten();

    public void ReadPage(uint frame, Span<byte> page)
    {
        if (RandomAccess.Read(file, page, OffsetOf(frame) + FrameHeaderBytes) < page.Length)
            throw Overwritten();
    }

    /// <summary>Whether the file has a commit that the index does not.</summary>
    public bool HasCommitAfter(WalHeader index)
    {
        Span<ulong> salt = [0];
        RandomAccess.Read(file, MemoryMarshal.AsBytes(salt), SaltAt);
        for (var frame = salt[0] == index.Salt ? index.Frames : 0; ReadHeader(frame, salt[0]) is { } header; frame++)
        {
            if (header.IsCommit)
                return OffsetOf(frame + 1) <= RandomAccess.GetLength(file);
        }
        return false;
    }

    public static DatabaseException Overwritten()
        => DatabaseException.Unreplicable("its -wal file was truncated or overwritten; let only SQLite write it");

    (int Page, bool IsCommit)? ReadHeader(uint frame, ulong salt)
    {
        Span<byte> header = stackalloc byte[FrameHeaderBytes];
        return RandomAccess.Read(file, header, OffsetOf(frame)) == header.Length
            && MemoryMarshal.Read<ulong>(header[8..]) == salt
            && BinaryPrimitives.ReadInt32BigEndian(header) is > 0 and var page
            ? (page, BinaryPrimitives.ReadInt32BigEndian(header[4..]) != 0) : null;
    }
}
