using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Blobs;

namespace QuilActors.Storage.Pieces;

/// <summary>A holder's disk: a file per piece, and <c>deal.log</c>. The list is kept beside the pieces, not in a
/// journal, so both are moved, lost and restored together. The folder is created at the first write.</summary>
sealed class PieceFolder : IHolderDisk, IDisposable
{
    public const string Name = "pieces", LogName = "deal.log";

    readonly string _data, _root;
    readonly long _reserveBytes;
    readonly RecordLogFile _log;
    readonly Lock _opening = new();
    BlobFiles? _files;
    volatile bool _isClosed;

    /// <param name="data">The node's data folder, which the caller has locked.</param>
    /// <param name="reserveBytes">Space to leave free, capped at half of the disk.</param>
    /// <param name="syncName">Makes the name of a new or renamed file durable.</param>
    /// <param name="name">The folder's name in <paramref name="data"/>.</param>
    public PieceFolder(string data, long reserveBytes, Action<string> syncName, string name = Name)
    {
        (_data, _root, _reserveBytes) = (data, Path.GetFullPath(Path.Combine(data, name)), reserveBytes);
        _log = new RecordLogFile(Path.Combine(_root, LogName), path =>
        {
            syncName(path);
            syncName(_root);
        });
    }

    public long FreeBytes => FreeBytesAt(Directory.Exists(_root) ? _root : _data, _reserveBytes);

    public static long FreeBytesAt(string folder, long reserveBytes) => Guard(() =>
    {
        var drive = new DriveInfo(folder);
        return Math.Max(0, drive.AvailableFreeSpace - Math.Min(reserveBytes, drive.TotalSize / 2));
    });

    public void Write(Bytes32 root, ReadOnlyMemory<byte> piece)
        => Guard(() => Open().Write(root, piece, isReadSoon: true));

    public bool TryRead(Bytes32 root, int offset, Span<byte> destination)
    {
        try
        {
            using var file = File.OpenHandle(Open().PathOf(root), share: FileShare.ReadWrite | FileShare.Delete);
            while (!destination.IsEmpty && RandomAccess.Read(file, destination, offset) is > 0 and var read)
            {
                destination = destination[read..];
                offset += read;
            }
            return destination.IsEmpty;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is FileNotFoundException or DirectoryNotFoundException ? false : throw Failure(e);
        }
    }

    public void Delete(Bytes32 root) => Guard(() => Open().Delete(root));

    public IReadOnlyList<PieceEntry> List(byte first) => Guard(() => Open().List(first)
        .ConvertAll(static file => new PieceEntry(file.Hash, int.CreateSaturating(file.Length))));

    public void ReadLog(Action<byte[]> apply) => Guard(() => _log.Read(apply));

    public void AppendLog(byte[] record) => Guard(() =>
    {
        Open();
        _log.Append(record);
    });

    public void ReplaceLog(IEnumerable<byte[]> records) => Guard(() => _log.Replace(records));

    public void Dispose()
    {
        _isClosed = true;
        _files?.Dispose();
    }

    BlobFiles Open()
    {
        if (_isClosed)
            throw new HolderDiskException($"{_root} is no longer in use");
        lock (_opening)
        {
            return _files ??= new BlobFiles(_root, bytes => bytes <= FreeBytes
                ? null : new HolderDiskException($"the disk of {_root} is full", isFull: true), static _ => { });
        }
    }

    /// <summary>Turns the errors of a file system into <see cref="HolderDiskException"/>.</summary>
    public static void Guard(Action work) => Guard(() =>
    {
        work();
        return true;
    });

    public static T Guard<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failure(e);
        }
    }

    static HolderDiskException Failure(Exception e) => new(e.Message, DiskFull.Is(e), e);
}
