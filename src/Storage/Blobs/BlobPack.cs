using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Blobs;

/// <summary>The location of a blob in a pack.</summary>
/// <param name="Pack">The pack.</param>
/// <param name="Offset">The record's offset.</param>
/// <param name="Length">The blob's length.</param>
readonly record struct BlobLocation(BlobPack Pack, long Offset, int Length)
{
    public long RecordBytes => BlobPack.RecordBytes(Length);
}

/// <summary>An append-only file of small blobs. A record is a <see cref="BlobHeader"/>, the blob, and zero padding to a
/// multiple of 8.</summary>
sealed class BlobPack : IDisposable
{
    const int HeaderBytes = BlobHeader.Bytes;
    const int Alignment = 8;
    const int SectorBytes = 512;

    readonly string _path;
    readonly SafeFileHandle _file;
    readonly ReadAt _read;

    BlobPack(string path, SafeFileHandle file, ReadAt? read = null)
        => (_path, _file, _read) = (path, file, read ?? RandomAccess.Read);

    public delegate int ReadAt(SafeFileHandle file, Span<byte> buffer, long offset);

    public string Path => _path;

    /// <summary>Where the next record goes.</summary>
    public long End { get; private set; }

    /// <summary>The size of the live records, maintained by the owner.</summary>
    public long LiveBytes { get; set; }

    /// <summary>Whether the pack is being compacted and accepts no more records.</summary>
    public bool IsRetired { get; set; }

    /// <summary>Whether <see cref="Scan"/> has found something other than a header where a record should begin.
    /// </summary>
    public bool HasDamagedHeader { get; private set; }

    /// <summary>Whether <see cref="RecordsBefore"/> has skipped a sector, whose blobs the index may lack.</summary>
    public bool HasUnreadPart { get; private set; }

    /// <summary>Opens or creates a pack for exclusive writing.</summary>
    /// <exception cref="IOException">Another process has it open.</exception>
    public static BlobPack Open(string path, ReadAt? read = null) => new(path, File.OpenHandle(
        path, FileMode.OpenOrCreate, FileAccess.ReadWrite,
        OperatingSystem.IsWindows() ? FileShare.Read : FileShare.None), read);

    /// <summary>Wraps and owns a handle for a backup, which reads while the node runs (Unix locks are
    /// advisory).</summary>
    public static BlobPack ForReading(string path, SafeFileHandle file, ReadAt? read = null) => new(path, file, read);

    public static long RecordBytes(int length) => (HeaderBytes + (long)length + Alignment - 1) / Alignment * Alignment;

    /// <summary>Encodes a record as buffers for a gather write.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Record(Bytes32 hash, ReadOnlyMemory<byte> data, long givenMs)
    {
        yield return new BlobHeader(hash, data.Length, givenMs).ToArray();
        yield return data;
        yield return new byte[RecordBytes(data.Length) - HeaderBytes - data.Length];
    }

    /// <summary>Enumerates the records and finds the end of the pack. Invalid bytes are skipped, so corruption does not
    /// affect other blobs.</summary>
    /// <param name="isTail">The pack may have a torn write: verify each blob and truncate after the last good
    /// one.</param>
    /// <param name="onUnreadable">Called for each unreadable sector, which is skipped. If null, the error is
    /// thrown.</param>
    /// <param name="from">The end of the records that the caller knows already.</param>
    public IEnumerable<(Bytes32 Hash, BlobLocation Place, long GivenMs)> Scan(
        bool isTail, Action? onUnreadable = null, long from = 0)
    {
        var length = RandomAccess.GetLength(_file);
        var header = new byte[HeaderBytes];
        for (var offset = End = from; offset + HeaderBytes <= length;)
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
            if (BlobHeader.Read(header) is not var (hash, size, givenMs) || offset + RecordBytes(size) > length
                || (isTail && !HasHash(hash, Read(new BlobLocation(this, offset, size)))))
            {
                HasDamagedHeader |= offset == End && BlobHeader.Read(header) is null;
                offset += Alignment;
                continue;
            }
            var place = new BlobLocation(this, offset, size);
            End = offset += place.RecordBytes;
            yield return (hash, place, givenMs);
        }
        if (isTail) RandomAccess.SetLength(_file, End);
        else End = length;
    }

    /// <summary>The readable records before an offset. Others may be appended meanwhile.</summary>
    public IEnumerable<(Bytes32 Hash, BlobLocation Place, long GivenMs)> RecordsBefore(long end)
        => ForReading(_path, _file, _read).Scan(isTail: false, () => HasUnreadPart = true)
            .TakeWhile(record => record.Place.Offset < end)
            .Select(record => (record.Hash, record.Place with { Pack = this }, record.GivenMs));

    /// <returns>Null if no record begins there.</returns>
    public BlobHeader? HeaderAt(long offset)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        return _read(_file, header, offset) == HeaderBytes ? BlobHeader.Read(header) : null;
    }

    /// <summary>Appends records without a sync; truncates them on failure.</summary>
    public void Append(IReadOnlyList<ReadOnlyMemory<byte>> records)
    {
        try
        {
            RandomAccess.Write(_file, records, End);
        }
        catch
        {
            RandomAccess.SetLength(_file, End);
            throw;
        }
        End += records.Sum(static piece => (long)piece.Length);
    }

    public void Sync(BlobDisk disk) => disk.Sync(_file, _path);

    /// <summary>Marks a blob as deleted without syncing. At worst it reappears after a crash and is deleted
    /// again.</summary>
    public void MarkDeleted(BlobLocation place)
    {
        try
        {
            RandomAccess.Write(_file, BlobHeader.Deleted, place.Offset + BlobHeader.TimestampOffset);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The pack is gone, or the disk is failing.
        }
    }

    /// <summary>Reads part of a blob, starting at an offset.</summary>
    public ValueTask<int> ReadAsync(BlobLocation place, long from, Memory<byte> destination)
    {
        var count = (int)Math.Clamp(place.Length - from, 0, destination.Length);
        return RandomAccess.ReadAsync(_file, destination[..count], place.Offset + HeaderBytes + from);
    }

    public byte[] Read(BlobLocation place)
    {
        var data = new byte[place.Length];
        _read(_file, data, place.Offset + HeaderBytes);
        return data;
    }

    public void Dispose() => _file.Dispose();

    /// <summary>Deletes the file. On failure the next start retries, since all its records are marked
    /// deleted.</summary>
    public void Delete()
    {
        Dispose();
        try
        {
            File.Delete(_path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // This only wastes disk space.
        }
    }

    public static bool HasHash(Bytes32 hash, ReadOnlySpan<byte> data)
    {
        Span<byte> digest = stackalloc byte[Bytes32.Length];
        SHA256.HashData(data, digest);
        return new Bytes32(digest) == hash;
    }
}
