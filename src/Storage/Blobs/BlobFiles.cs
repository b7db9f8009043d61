using System.Globalization;
using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Blobs;

/// <summary>A file per blob at <c>ab/cd/&lt;64 hex digits&gt;</c>. A blob is written to a temporary file, synced,
/// renamed to its place and synced again. The second sync is what makes the new name durable: .NET opens no folder to
/// sync it, and on journalling file systems (ext4, xfs, btrfs) syncing a renamed file commits the rename with it. What
/// a crash leaves behind is a temporary file, removed at the next start.</summary>
sealed class BlobFiles : IDisposable
{
    const int WritersMax = 4;
    const int NameTriesMax = 8;

    /// <summary>Windows renames, deletes or reads an open file only if every handle allows it.</summary>
    const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    readonly string _root;
    readonly string _temporary;
    readonly Func<long, Exception?> _lackOfRoom;
    readonly Action<SafeFileHandle> _forget;
    readonly SemaphoreSlim _writers = new(WritersMax);
    long _temporaries;

    /// <param name="root">Its folder; made when missing.</param>
    /// <param name="lackOfRoom">Why the disk does not take so many bytes; null when it does.</param>
    /// <param name="forget">Told of each file whose bytes are not read soon.</param>
    public BlobFiles(string root, Func<long, Exception?> lackOfRoom, Action<SafeFileHandle> forget)
    {
        (_root, _lackOfRoom, _forget) = (root, lackOfRoom, forget);
        _temporary = Path.Combine(_root, "tmp");
        Directory.CreateDirectory(_temporary);
        foreach (var left in Directory.EnumerateFiles(_temporary))
            File.Delete(left);
    }

    /// <summary>Stores a blob, or notes that one was given again.</summary>
    /// <param name="hash">Its name.</param>
    /// <param name="data">Its bytes.</param>
    /// <param name="isReadSoon">Whether the machine should keep them in memory.</param>
    public async Task PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data, bool isReadSoon)
    {
        await _writers.WaitAsync();
        try
        {
            // On a thread of its own: writers that wait for the disk would hold all of a small machine's pool, and the
            // next blocks could not be received meanwhile.
            await Task.Factory.StartNew(() => Write(hash, data, isReadSoon), CancellationToken.None,
                TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                TaskScheduler.Default);
        }
        finally
        {
            _writers.Release();
        }
    }

    public bool Contains(Bytes32 hash) => File.Exists(PathOf(hash));

    /// <summary>The whole blob, unchecked; null when it is not here.</summary>
    public async ValueTask<byte[]?> ReadAsync(Bytes32 hash)
    {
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

    /// <summary>Bytes from an offset on; how many, or -1 when the blob is not here.</summary>
    public async ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
    {
        try
        {
            using var file = File.OpenHandle(PathOf(hash), share: Shared, options: FileOptions.Asynchronous);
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
            // Nor is it there.
        }
    }

    public List<StoredBlob> List(byte first)
    {
        var now = TimeProvider.System.GetUtcNow();
        var folder = new DirectoryInfo(Path.Combine(_root, first.ToString("x2", CultureInfo.InvariantCulture)));
        var found = new List<StoredBlob>();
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
            // No blob begins with this byte.
        }
        return found;
    }

    public void Dispose() => _writers.Dispose();

    // Up to 65,536 folders that hold nothing would take as much room as many small blobs.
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
            // Another blob has come into it, or another deletion was faster.
        }
    }

    void Write(Bytes32 hash, ReadOnlyMemory<byte> data, bool isReadSoon)
    {
        var place = PathOf(hash);
        if (TryKeep(hash, place, data.Length))
            return;
        if (_lackOfRoom(data.Length) is { } lack)
            throw lack;
        var temporary = Path.Combine(_temporary, $"{hash}.{Interlocked.Increment(ref _temporaries)}");
        try
        {
            using var file = File.OpenHandle(temporary, FileMode.CreateNew, FileAccess.Write, Shared);
            RandomAccess.Write(file, data.Span, 0);
            RandomAccess.FlushToDisk(file);
            Name(temporary, place);
            RandomAccess.FlushToDisk(file);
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
                // The last blob of the folder was deleted just then, and the folder with it. Where that was between
                // making it and looking at it, .NET says that a file is in the way.
            }
        }
    }

    // A blob of the right length is kept unless its bytes went bad; writing it again then mends it.
    static bool TryKeep(Bytes32 hash, string place, int length)
    {
        try
        {
            if (new FileInfo(place) is not { Exists: true } file || file.Length != length
                || !BlobPack.HasHash(hash, File.ReadAllBytes(place)))
                return false;
            File.SetLastWriteTimeUtc(place, TimeProvider.System.GetUtcNow().UtcDateTime);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It was deleted just then, or cannot be read: a new file takes its place.
            return false;
        }
    }

    string PathOf(Bytes32 hash)
    {
        var name = hash.ToString();
        return Path.Combine(_root, name[..2], name[2..4], name);
    }
}
