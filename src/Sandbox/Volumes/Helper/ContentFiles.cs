using System.Globalization;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Files;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Keeps content in files that are named by inode number, so no name, owner or link of the app reaches the
/// host's file system. A file that has gone missing is an error. Not thread-safe.</summary>
sealed class ContentFiles(string folder, Action beforeChange, Action beforeCacheChange) : IVolumeContent
{
    const int OpenMax = 512, Subfolders = 256, NeighbourBits = 10;

    /// <summary>With more changed files, one sync of the whole file system is cheaper.</summary>
    const int SyncedSinglyMax = 128;

    readonly Dictionary<long, SafeFileHandle> _open = [];
    readonly Queue<long> _openOrder = [];
    readonly HashSet<string> _subfolders = [];

    // Null if there are too many, or an earlier process may have left some.
    HashSet<long>? _unsynced = [];

    /// <summary>For files whose changes concern no checkpoint.</summary>
    public static ContentFiles At(string folder) => new(folder, static () => { }, static () => { });

    public static void Read(SafeFileHandle file, long offset, Span<byte> bytes)
    {
        var done = 0;
        while (done < bytes.Length && RandomAccess.Read(file, bytes[done..], offset + done) is > 0 and var count)
            done += count;
        bytes[done..].Clear();
    }

    public bool Has(long inode) => File.Exists(PathOf(inode));

    public void Create(long inode)
    {
        OnChange(inode);
        Close(inode);
        if (_subfolders.Add(SubfolderOf(inode)))
            Directory.CreateDirectory(SubfolderOf(inode));
        Keep(inode, RawFiles.Create(PathOf(inode)));
    }

    public void Read(long inode, long offset, Span<byte> bytes) => Read(HandleOf(inode), offset, bytes);

    public bool TryReadCached(long inode, long offset, Span<byte> bytes)
    {
        var file = HandleOf(inode);
        var count = RawFiles.ReadCached(file, bytes, offset);
        bytes[count..].Clear();
        return count == bytes.Length || offset + count >= RandomAccess.GetLength(file);
    }

    /// <summary>A handle that the caller owns, and may read on any thread.</summary>
    public SafeFileHandle Open(long inode) => RawFiles.Open(PathOf(inode));

    /// <summary>Brings a range into the page cache. Any thread may call it.</summary>
    public void Prefetch(UpcomingRead read, byte[] buffer)
    {
        try
        {
            using var file = Open(read.Inode);
            Read(file, read.Offset, buffer.AsSpan(0, read.Length));
        }
        catch (IOException)
        {
            // The app has deleted the file, or the real read reports the fault.
        }
    }

    public long? NextData(long inode, long offset) => RawFiles.NextData(HandleOf(inode), offset);

    public void Write(long inode, long offset, ReadOnlySpan<byte> blocks)
    {
        OnChange(inode);
        RandomAccess.Write(HandleOf(inode), blocks, offset);
    }

    public void PunchHole(long inode, long offset, int length)
    {
        OnChange(inode);
        if (!SparseFiles.TryPunchHole(HandleOf(inode), offset, length))
            Write(inode, offset, new byte[length]);
    }

    public void Delete(long inode)
    {
        beforeChange();
        _unsynced?.Remove(inode);
        Close(inode);
        if (Has(inode))
            File.Delete(PathOf(inode));
    }

    public void BeforeCacheChange() => beforeCacheChange();

    /// <param name="aside">If set, the files are moved to this folder instead.</param>
    public void DeleteAll(string? aside = null)
    {
        CloseAll();
        _subfolders.Clear();
        _unsynced = [];
        if (aside is not null && Directory.Exists(folder))
            Directory.Move(folder, aside);
        FileTree.Delete(folder);
    }

    public void CloseAll()
    {
        while (_openOrder.TryDequeue(out var inode))
            Close(inode);
    }

    /// <summary>Takes over the files of an earlier process, and deletes all but these.</summary>
    /// <returns>Whether all of them exist.</returns>
    public bool Adopt(HashSet<long> inodes, bool areSynced)
    {
        _unsynced = areSynced ? [] : null;
        var found = 0;
        foreach (var file in Directory.CreateDirectory(folder).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            if (long.TryParse(file.Name, CultureInfo.InvariantCulture, out var inode) && inodes.Contains(inode))
                found++;
            else
                file.Delete();
        }
        return found == inodes.Count;
    }

    public void Sync()
    {
        using var top = NativeFiles.OpenUnlocked(Directory.CreateDirectory(folder).FullName);
        if (_unsynced is null)
            RawFiles.SyncFileSystem(top);
        foreach (var inode in _unsynced ?? [])
            RandomAccess.FlushToDisk(HandleOf(inode));
        foreach (var inode in _unsynced?.DistinctBy(SubfolderOf) ?? [])
            NativeFiles.SyncName(PathOf(inode));
        RandomAccess.FlushToDisk(top);
        _unsynced = [];
    }

    string SubfolderOf(long inode) => $"{folder}/{(inode >> NeighbourBits) % Subfolders:x2}";

    string PathOf(long inode) => $"{SubfolderOf(inode)}/{inode}";

    void OnChange(long inode)
    {
        beforeChange();
        if (_unsynced?.Add(inode) == true && _unsynced.Count > SyncedSinglyMax)
            _unsynced = null;
    }

    SafeFileHandle HandleOf(long inode) => _open.GetValueOrDefault(inode) ?? Keep(inode, Open(inode));

    SafeFileHandle Keep(long inode, SafeFileHandle file)
    {
        if (_openOrder.Count == OpenMax)
            Close(_openOrder.Dequeue());
        _openOrder.Enqueue(inode);
        return _open[inode] = file;
    }

    void Close(long inode)
    {
        if (_open.Remove(inode, out var file))
            file.Dispose();
    }
}
