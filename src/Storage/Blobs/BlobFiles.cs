using System.Globalization;
using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Wire;
using QuilActors.Query.Ports;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Blobs;

/// <summary>Stores one file per blob at <c>ab/cd/&lt;64 hex digits&gt;</c>: write a temporary file, fsync, rename,
/// fsync again. The second fsync makes the name durable: .NET cannot sync a folder, and on journalling file systems
/// (ext4, xfs, btrfs) syncing a renamed file commits the rename. Temporary files left by a crash are removed at the
/// next start.</summary>
sealed class BlobFiles
{
    const int WritersMax = 4;
    const int NameTriesMax = 8;

    /// <summary>Windows renames, deletes or reads an open file only if every handle allows it.</summary>
    const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    readonly string _root;
    readonly string _temporary;
    readonly Func<long, Exception?> _lackOfRoom;
    readonly Action<SafeFileHandle> _forget;
    readonly WorkerThreads _writers = new("disk", WritersMax);
    long _temporaries;

    /// <param name="root">The folder; created if missing.</param>
    /// <param name="lackOfRoom">Returns an error if the disk lacks space for that many bytes, otherwise null.</param>
    /// <param name="forget">Evicts a file that will not be read soon from the page cache.</param>
    public BlobFiles(string root, Func<long, Exception?> lackOfRoom, Action<SafeFileHandle> forget)
    {
        (_root, _lackOfRoom, _forget) = (root, lackOfRoom, forget);
        _temporary = Path.Combine(_root, "tmp");
        Directory.CreateDirectory(_temporary);
        foreach (var left in Directory.EnumerateFiles(_temporary))
            File.Delete(left);
    }

    /// <summary>Stores a blob, or refreshes its timestamp if it exists.</summary>
    /// <param name="hash">Its name.</param>
    /// <param name="data">Its bytes.</param>
    /// <param name="isReadSoon">Whether to keep the bytes in the page cache.</param>
    /// <param name="borrowedBytes">How much of the disk's reserve counts as free.</param>
    public Task PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data, bool isReadSoon, long borrowedBytes = 0)
        => _writers.RunAsync(() => Write(hash, data, isReadSoon, borrowedBytes));

    public bool Contains(Bytes32 hash) => File.Exists(PathOf(hash));

    /// <summary>The whole blob, unchecked; null when it is not here.</summary>
    public async ValueTask<byte[]?> ReadAsync(Bytes32 hash)
    {
        if (!FilePresence.Exists(PathOf(hash)))
            return null;
        try
        {
            await using var file = new FileStream(
                PathOf(hash), FileMode.Open, FileAccess.Read, Shared, bufferSize: 0, useAsync: true);
            var data = new byte[file.Length <= Array.MaxLength ? file.Length : 0];
            await file.ReadExactlyAsync(data);
            return data;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Reads from an offset. Returns the byte count, or -1 if the blob is missing.</summary>
    /// <remarks>Every striped block is missing, so that case must not cost an exception.</remarks>
    public ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
        => PathOf(hash) is var path && FilePresence.Exists(path) ? ReadAsync(path, offset, destination) : new(-1);

    /// <summary>The same for any file.</summary>
    public static async ValueTask<int> ReadAsync(string path, long offset, Memory<byte> destination)
    {
        try
        {
            using var file = File.OpenHandle(path, share: Shared, options: FileOptions.Asynchronous);
            var read = 0;
            while (read < destination.Length)
            {
                var got = await RandomAccess.ReadAsync(file, destination[read..], offset + read);
                if (got == 0)
                    break;
                read += got;
            }
            return read;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return -1;
        }
    }

    public void Delete(Bytes32 hash)
    {
        try
        {
            var place = PathOf(hash);
            File.Delete(place);
            DeleteEmpty(Path.GetDirectoryName(place)!);
        }
        catch (DirectoryNotFoundException)
        {
            // The blob is already gone.
        }
    }

    public List<StoredBlob> List(byte first)
    {
        var now = TimeProvider.System.GetUtcNow();
        var folder = new DirectoryInfo(Path.Combine(_root, first.ToString("x2", CultureInfo.InvariantCulture)));
        var found = new List<StoredBlob>();
        if (!folder.Exists)
            return found;
        try
        {
            foreach (var file in folder.EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true }))
            {
                if (Bytes32.TryParse(file.Name, out var hash))
                    found.Add(new StoredBlob(hash, file.Length, now - file.LastWriteTimeUtc));
            }
        }
        catch (DirectoryNotFoundException)
        {
            // The last blob that begins with this byte was just deleted.
        }
        return found;
    }

    // Up to 65,536 empty folders would take as much space as many small blobs.
    void DeleteEmpty(string folder)
    {
        try
        {
            for (; folder != _root && !Directory.EnumerateFileSystemEntries(folder).Any();
                folder = Path.GetDirectoryName(folder)!)
                Directory.Delete(folder);
        }
        catch (IOException)
        {
            // A blob was added concurrently, or the folder is already deleted.
        }
    }

    /// <summary>Stores a blob on the calling thread.</summary>
    public void Write(Bytes32 hash, ReadOnlyMemory<byte> data, bool isReadSoon, long borrowedBytes = 0)
    {
        var place = PathOf(hash);
        if (TryKeep(hash, place))
            return;
        if (_lackOfRoom(data.Length - borrowedBytes) is { } lack)
            throw lack;
        var temporary = Path.Combine(_temporary, $"{hash}.{Interlocked.Increment(ref _temporaries)}");
        try
        {
            using var file = File.OpenHandle(temporary, FileMode.CreateNew, FileAccess.Write, Shared);
            RandomAccess.Write(file, data.Span, 0);
            DiskSyncs.Sync(file);
            Name(temporary, place);
            DiskSyncs.Sync(file);
            if (!isReadSoon)
                _forget(file);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }

    static void Name(string temporary, string place)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                Directory.CreateDirectory(Path.GetDirectoryName(place)!);
                File.Move(temporary, place, overwrite: true);
                return;
            }
            catch (IOException) when (tries < NameTriesMax)
            {
                // The folder was deleted concurrently with its last blob. If that happens inside CreateDirectory, .NET
                // reports that a file with the name exists.
            }
        }
    }

    // Keeps an existing intact blob, whatever the new bytes are. A corrupt one is repaired by writing it again.
    static bool TryKeep(Bytes32 hash, string place)
    {
        try
        {
            if (!File.Exists(place) || !BlobPack.HasHash(hash, File.ReadAllBytes(place)))
                return false;
            File.SetLastWriteTimeUtc(place, TimeProvider.System.GetUtcNow().UtcDateTime);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The file was just deleted or is unreadable, so write a new one.
            return false;
        }
    }

    public string PathOf(Bytes32 hash)
    {
        var name = hash.ToString();
        return Path.Combine(_root, name[..2], name[2..4], name);
    }
}
