using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;

namespace QuilActors.Host.Apps;

/// <summary>The frames of a write-ahead log, numbered from 0. Each has a header and one page.</summary>
sealed class WalFile(SafeFileHandle file, int pageSize)
{
    const int HeaderBytes = 32, SaltAt = 16, FrameHeaderBytes = 24;

    /// <summary>In a frame's header. The checksum covers what precedes the salt, and the page.</summary>
    const int FrameSaltAt = 8, FrameSumAt = 16;
    const int ReadBytesMax = 256 << 10;

    /// <summary>The length of a file with this many frames.</summary>
    public long OffsetOf(long frame) => HeaderBytes + (frame * (FrameHeaderBytes + pageSize));

    /// <summary>Reads the committed frames from one on. Their checksums form a chain that ends in the index, which
    /// also reveals a frame that an earlier write has left. So no frame is certain before this returns.</summary>
    /// <param name="onFrame">Gets a frame, the number of its page, and the content.</param>
    public void ReadCommitted(uint first, WalHeader index, Action<uint, int, ReadOnlySpan<byte>> onFrame)
    {
        if (first == index.Frames)
            return;
        var (sum, size) = (SumBefore(first), FrameHeaderBytes + pageSize);
        var buffer = ArrayPool<byte>.Shared.Rent(ReadBytesMax);
        for (var frame = first; frame < index.Frames;)
        {
            var rest = buffer.AsSpan(0, (int)Math.Min(index.Frames - frame, ReadBytesMax / size) * size);
            ReadExactly(rest, OffsetOf(frame));
            for (; !rest.IsEmpty; rest = rest[size..])
            {
                sum = Verify(rest[..size], index.Salt, sum);
                onFrame(frame++, BinaryPrimitives.ReadInt32BigEndian(rest), rest[FrameHeaderBytes..size]);
            }
        }
        ArrayPool<byte>.Shared.Return(buffer);
        if (sum != index.Sum)
            throw DatabaseException.WrongBytes();
    }

    public void ReadPage(uint frame, Span<byte> page) => ReadExactly(page, OffsetOf(frame) + FrameHeaderBytes);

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

    static WalSum Verify(ReadOnlySpan<byte> frame, ulong salt, WalSum before)
    {
        var page = BinaryPrimitives.ReadInt32BigEndian(frame);
        // SQLite writes such a header when it means to add the checksum later.
        if (page > 0 && !frame[FrameSaltAt..FrameHeaderBytes].ContainsAnyExcept((byte)0))
            throw Overwritten();
        var sum = before.Add(frame[..FrameSaltAt]).Add(frame[FrameHeaderBytes..]);
        return page > 0 && MemoryMarshal.Read<ulong>(frame[FrameSaltAt..]) == salt
            && sum == WalSum.Read(frame[FrameSumAt..]) ? sum : throw DatabaseException.WrongBytes();
    }

    WalSum SumBefore(uint frame)
    {
        Span<byte> stored = stackalloc byte[WalSum.Bytes];
        ReadExactly(stored, frame == 0 ? HeaderBytes - WalSum.Bytes : OffsetOf(frame - 1) + FrameSumAt);
        return WalSum.Read(stored);
    }

    void ReadExactly(Span<byte> bytes, long offset)
    {
        if (RandomAccess.Read(file, bytes, offset) < bytes.Length)
            throw Overwritten();
    }

    (int Page, bool IsCommit)? ReadHeader(uint frame, ulong salt)
    {
        Span<byte> header = stackalloc byte[FrameHeaderBytes];
        return RandomAccess.Read(file, header, OffsetOf(frame)) == header.Length
            && MemoryMarshal.Read<ulong>(header[FrameSaltAt..]) == salt
            && BinaryPrimitives.ReadInt32BigEndian(header) is > 0 and var page
            ? (page, BinaryPrimitives.ReadInt32BigEndian(header[4..]) != 0) : null;
    }
}
