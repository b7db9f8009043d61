using QuilActors.Crypto.Files;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Keeps the content files that restores of a copy have replaced, in numbered folders, since they may be the
/// last copy of a damaged object. They stay until the history has been read. Inode numbers are the same in all copies,
/// so they can stand in for any extent whose sum they have. Not thread-safe.</summary>
/// <param name="folder">That of the copy.</param>
sealed class SetAsideContent(string folder)
{
    readonly string _root = $"{folder}/replaced", _mark = $"{folder}/used", _dropped = $"{folder}/dropped";

    /// <summary>The inodes that were looked for here.</summary>
    readonly HashSet<long> _damaged = [];
    bool _isMarked;

    public int Count => Copies.Count;

    /// <summary>Whether the folder has content that must not be deleted before its history has been read.</summary>
    public bool IsProtected => File.Exists(_mark) || Count > 0;

    public IEnumerable<Func<Extent, ContentSum>> Sums
        => Copies.Select(copy => (Func<Extent, ContentSum>)(extent => Read(copy, extent, new byte[extent.Length])));

    List<ContentFiles> Copies
        => field ??= [.. (Directory.Exists(_root) ? Directory.GetDirectories(_root) : []).Select(ContentFiles.At)];

    /// <summary>Notes that the current content is more than the result of an unfinished restore.</summary>
    public void Protect()
    {
        if (!_isMarked && !File.Exists(_mark))
        {
            File.Create(_mark).Dispose();
            NativeFiles.SyncName(_mark);
        }
        _isMarked = true;
    }

    /// <summary>Empties the current content.</summary>
    /// <param name="isLastCopy">It is then kept even if it dates from before snapshots shared objects.</param>
    public void Take(ContentFiles content, bool isLastCopy)
    {
        var next = Enumerable.Range(0, Count + 1).Select(one => $"{_root}/{one}").First(one => !Path.Exists(one));
        var isKept = File.Exists(_mark) || (isLastCopy && Count == 0);
        if (isKept)
            Directory.CreateDirectory(_root);
        content.DeleteAll(isKept ? next : null);
        if (Directory.Exists(next))
            Copies.Add(ContentFiles.At(next));
        File.Delete(_mark);
        _isMarked = false;
    }

    public bool MayHave(Extent extent) => Copies.Exists(copy => copy.Has(extent.Inode.Id));

    public bool TryRead(Extent extent, byte[] buffer)
    {
        if (MayHave(extent))
            _damaged.Add(extent.Inode.Id);
        return Copies.Exists(copy => Read(copy, extent, buffer) == extent.Sum);
    }

    /// <returns>A folder that the caller deletes, which can take long.</returns>
    public string Drop(bool keepsDamaged)
    {
        if (keepsDamaged && _damaged.Count > 0)
        {
            Copies.ForEach(copy => copy.Adopt(_damaged, areSynced: true));
        }
        else if (Count > 0)
        {
            FileTree.Delete(_dropped);
            Directory.Move(_root, _dropped);
            Copies.Clear();
            _damaged.Clear();
        }
        return _dropped;
    }

    static ContentSum Read(ContentFiles copy, Extent extent, byte[] buffer)
    {
        if (!copy.Has(extent.Inode.Id))
            return default;
        // What cannot be read keeps the buffer's content, and so fails its sum unless it is right.
        copy.Prefetch(new(extent.Inode.Id, extent.From, extent.Length), buffer);
        return VolumeHashes.OfBlocks(extent.Inode.Id, extent.From, buffer.AsSpan(0, extent.Length));
    }
}
