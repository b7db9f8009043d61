using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Blobs;

/// <summary>A blob in a pack.</summary>
/// <param name="Pack">Which.</param>
/// <param name="Offset">Of its record.</param>
/// <param name="Length">Of the blob.</param>
readonly record struct BlobPlace(BlobPack Pack, long Offset, int Length)
{
    public long RecordBytes => BlobPack.RecordBytes(Length);
}

/// <summary>A file of many small blobs, one behind the other. A record is check u32 (CRC-32C of length and hash),
/// length u32, when the blob was given u64 (milliseconds since 1970; 0 = deleted), hash 32, the blob, zeros up to a
/// multiple of 8; little endian. Only the time is ever changed in place: 8 bytes of one sector.</summary>
sealed class BlobPack : IDisposable
{
    const int HeaderBytes = 48;
    const int GivenOffset = 8;
    const int Alignment = 8;
    const int SectorBytes = 512;

    /// <summary>Stands where a blob was deleted for when it was given.</summary>
    static readonly byte[] Never = new byte[sizeof(long)];

    readonly string _path;
    readonly SafeFileHandle _file;
    readonly ReadAt _read;

    BlobPack(string path, SafeFileHandle file, ReadAt? read = null)
        => (_path, _file, _read) = (path, file, read ?? RandomAccess.Read);

    public delegate int ReadAt(SafeFileHandle file, Span<byte> buffer, long offset);

    /// <summary>Where the next record goes.</summary>
    public long End { get; private set; }

    /// <summary>Of records that are not deleted. The owner keeps it.</summary>
    public long LiveBytes { get; set; }

    /// <summary>Nothing is added to it any more.</summary>
    public bool IsGivenUp { get; set; }

    /// <summary>Opens a pack that only this process may write; makes it when missing.</summary>
    /// <exception cref="IOException">Another process has it.</exception>
    public static BlobPack Open(string path) => new(path, File.OpenHandle(path, FileMode.OpenOrCreate,
        FileAccess.ReadWrite, OperatingSystem.IsWindows() ? FileShare.Read : FileShare.None));

    /// <summary>For backups, which read beside the owner: on Unix its lock is advisory. Takes the handle.</summary>
    public static BlobPack ForReading(string path, SafeFileHandle file, ReadAt? read = null) => new(path, file, read);

    public static long RecordBytes(int length) => (HeaderBytes + (long)length + Alignment - 1) / Alignment * Alignment;

    /// <summary>The record of a blob as pieces of a file.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Record(Bytes32 hash, ReadOnlyMemory<byte> data, long givenMs)
    {
        var header = new byte[HeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(4), data.Length);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(GivenOffset), givenMs);
        hash.CopyTo(header.AsSpan(16));
        BinaryPrimitives.WriteUInt32LittleEndian(header, CheckOf(header));
        yield return header;
        yield return data;
        yield return new byte[RecordBytes(data.Length) - HeaderBytes - data.Length];
    }

    /// <summary>Finds the records from the start of the file on, and its end. What is no record is stepped over: bytes
    /// that went bad cost no other blob.</summary>
    /// <param name="isTail">Writes to this pack may have been under way at a crash: each blob is read and checked, and
    /// what stands behind the last good one is cut off.</param>
    /// <param name="onUnreadable">Is told of each sector that cannot be read, which is then skipped. If it is null, the
    /// error is thrown.</param>
    public IEnumerable<(Bytes32 Hash, BlobPlace Place, long GivenMs)> Scan(bool isTail, Action? onUnreadable = null)
    {
        var length = RandomAccess.GetLength(_file);
        var header = new byte[HeaderBytes];
        for (var offset = 0L; offset + HeaderBytes <= length;)
        {
            try
            {
                _read(_file, header, offset);
            }
            catch (IOException) when (onUnreadable is not null)
            {
                onUnreadable();
                offset += SectorBytes - offset % SectorBytes;
                continue;
            }
            var size = BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(4));
            var hash = new Bytes32(header.AsSpan(16));
            if (BinaryPrimitives.ReadUInt32LittleEndian(header) != CheckOf(header) || size <= 0
                || offset + RecordBytes(size) > length
                || (isTail && !HasHash(hash, Read(new BlobPlace(this, offset, size)))))
            {
                offset += Alignment;
                continue;
            }
            var place = new BlobPlace(this, offset, size);
            End = offset += place.RecordBytes;
            yield return (hash, place, BinaryPrimitives.ReadInt64LittleEndian(header.AsSpan(GivenOffset)));
        }
        if (isTail) RandomAccess.SetLength(_file, End);
        else End = length;
    }

    /// <summary>Adds records and makes them durable. When that fails, nothing of them stays.</summary>
    public void Append(IReadOnlyList<ReadOnlyMemory<byte>> records)
    {
        try
        {
            RandomAccess.Write(_file, records, End);
            RandomAccess.FlushToDisk(_file);
        }
        catch
        {
            RandomAccess.SetLength(_file, End);
            throw;
        }
        End += records.Sum(static piece => (long)piece.Length);
    }

    /// <summary>Notes that a blob is deleted. Nobody waits until that is durable: at worst it is there again after a
    /// crash, and deleted again.</summary>
    public void MarkDeleted(BlobPlace place)
    {
        try
        {
            RandomAccess.Write(_file, Never, place.Offset + GivenOffset);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The pack is gone, or its disk ill.
        }
    }

    /// <summary>Bytes of a blob from a place in it on.</summary>
    public ValueTask<int> ReadAsync(BlobPlace place, long from, Memory<byte> destination)
    {
        var count = (int)Math.Clamp(place.Length - from, 0, destination.Length);
        return RandomAccess.ReadAsync(_file, destination[..count], place.Offset + HeaderBytes + from);
    }

    public byte[] Read(BlobPlace place)
    {
        var data = new byte[place.Length];
        _read(_file, data, place.Offset + HeaderBytes);
        return data;
    }

    public void Dispose() => _file.Dispose();

    /// <summary>Removes the file. Where that fails, all in it is marked as deleted, and the next start tries again.
    /// </summary>
    public void Delete()
    {
        Dispose();
        try
        {
            File.Delete(_path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Only its room is missed.
        }
    }

    public static bool HasHash(Bytes32 hash, ReadOnlySpan<byte> data)
    {
        Span<byte> digest = stackalloc byte[Bytes32.Length];
        SHA256.HashData(data, digest);
        return new Bytes32(digest) == hash;
    }

    static uint CheckOf(ReadOnlySpan<byte> header)
    {
        var check = BitOperations.Crc32C(~0u, BinaryPrimitives.ReadUInt32LittleEndian(header[4..]));
        for (var i = 16; i < HeaderBytes; i += sizeof(ulong))
            check = BitOperations.Crc32C(check, BinaryPrimitives.ReadUInt64LittleEndian(header[i..]));
        return ~check;
    }
}
