using System.Runtime.InteropServices;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The stored commitment to a shard's unstriped blobs, from chain level 6. It moves to another cut in two
/// phases: the differences are staged in a table, which sorts them, and enter the trie as their blobs are hashed. One
/// caller at a time may change it, while others read its versions. After an <see cref="IndexDamagedException"/>, the
/// next <see cref="Stage"/> rebuilds it.</summary>
sealed class BlobTrie
{
    public const string Owner = "proofs";

    const int StepBlobs = 1024;

    /// <summary>Below both, a start lists and hashes the shard so quickly that it needs no file.</summary>
    const long StoredAtomsMin = 2048, StoredBytesMin = 64 << 20;

    /// <summary>Fewer freed nodes wait for the next commit.</summary>
    const int FreedMin = 256;

    readonly Lock _gate = new();
    readonly IndexDatabase _database;
    readonly BlobNodes _nodes;
    readonly OrderedIndex _staged;
    HashSet<Bytes32> _unheld = [];
    BlobNode _root;
    long _oldest;
    int _atoms;
    volatile bool _isDamaged, _isClosed;

    public BlobTrie(IndexDatabase database)
    {
        (_database, _nodes, _staged) = (database, new BlobNodes(database), database.Table("staged"));
        if (database.Mark is { } mark)
        {
            (Ends, _root) = Fields.Split(mark, static (ref r)
                => (LogEnd.ReadAll(ref r), MemoryMarshal.Read<BlobNode>(r.Raw(r.Remaining))));
        }
    }

    /// <summary>The cut that the trie and the staged changes describe together; null if there is none.</summary>
    public IReadOnlyList<LogEnd>? Ends { get; private set; }

    public BlobTrieVersion Current => new(this, _root, _nodes.Version);

    /// <param name="unheld">Blobs that no member has. They stay staged, outside the trie.</param>
    public void Stage(BlobChanges changes, IReadOnlySet<Bytes32> unheld)
    {
        if (_isDamaged)
            Locked(Reset);
        var continues = Ends is not null && changes.From?.Ends.SequenceEqual(Ends) == true;
        Ends = null;
        if (continues) StageDifferences(changes);
        else StageAll(changes);
        if (!unheld.IsSubsetOf(_unheld))
            Locked(() => StageAgain(unheld));
        (Ends, _unheld, _atoms) = (changes.To.Ends, [.. unheld], changes.To.Atoms.Count);
    }

    /// <summary>Some of the staged changes, by ascending key.</summary>
    public List<(KeyedBlob Change, bool NeedsTree)> StagedAfter(Bytes32? key)
    {
        var found = new List<(KeyedBlob, bool)>();
        Locked(() => found.AddRange(
            from one in _staged.ScanRows<Staged>([], key is { } last ? [.. last.ToArray(), 0] : null).Take(StepBlobs)
            select (new KeyedBlob(new Bytes32(one.Key), one.Row.Blob), one.Row.IsAdded && !IsUnheld(one.Row))));
        return found;
    }

    /// <param name="edits">From <see cref="StagedAfter"/>, with the trees that they need.</param>
    public void Apply(List<BlobLeaf> edits) => Locked(() =>
    {
        _root = _nodes.Edit(_root, CollectionsMarshal.AsSpan(edits));
        foreach (var key in edits.Select(static edit => edit.Key.ToArray()))
        {
            if (_staged.FindRow<Staged>(key) is { } row && !IsUnheld(row))
                _staged.Remove(key);
        }
        if (_database.IsCommitDue)
            Commit();
    });

    public void Commit() => Locked(() =>
    {
        if (Ends is null || !(_database.IsWorthKeeping || _atoms >= StoredAtomsMin || _root.Bytes >= StoredBytesMin))
            return;
        _database.Commit(Fields.Join(writer =>
        {
            LogEnd.WriteAll(writer, Ends);
            writer.Raw(MemoryMarshal.AsBytes(new ReadOnlySpan<BlobNode>(in _root)));
        }));
    });

    /// <summary>Makes earlier versions unavailable, and returns their space.</summary>
    public void FreeBefore(long version) => Locked(() =>
    {
        Volatile.Write(ref _oldest, Math.Max(_oldest, version));
        if (_nodes.FreeBefore(version) >= FreedMin || _database.IsCommitDue)
            Commit();
    });

    public bool Has(long version) => !_isDamaged && !_isClosed && version >= Volatile.Read(ref _oldest);

    /// <returns>Null if the version is not available.</returns>
    public ChunkLocation? Locate(BlobTrieVersion version, ulong chunk)
    {
        ChunkLocation? found = null;
        try
        {
            Locked(() => found = Has(version.Number) ? _nodes.Locate(version.Top, chunk) : null);
        }
        catch (IndexDamagedException)
        {
            // The next challenge finds no version, and so has the trie rebuilt.
        }
        return found;
    }

    public void Close()
    {
        _isClosed = true;
        lock (_gate)
            _database.Close();
    }

    bool IsUnheld(Staged row) => row.IsAdded && _unheld.Contains(row.Hash);

    void StageDifferences(BlobChanges changes)
    {
        foreach (var (before, after) in changes.Differences())
        {
            if (before is { } removed)
                Put(removed.Key, removed.Blob, isAdded: false);
            if (after is { } added)
                Put(added.Key, added.Blob, isAdded: true);
        }
    }

    // Every leaf is removed unless an atom confirms it, so the blobs that stay are not read again.
    void StageAll(BlobChanges changes)
    {
        Locked(() =>
        {
            _staged.Clear();
            foreach (var leaf in _nodes.LeavesOf(_root))
                Put(leaf.Key, leaf.Blob, isAdded: false);
        });
        _unheld = [];
        foreach (var (key, blob) in changes.All())
        {
            Locked(() =>
            {
                if (_staged.RemoveRow<Staged>(key.ToArray())?.Blob != blob)
                    Put(key, blob, isAdded: true);
            });
        }
    }

    void StageAgain(IReadOnlySet<Bytes32> hashes)
    {
        foreach (var leaf in _nodes.LeavesOf(_root))
        {
            if (hashes.Contains(leaf.Blob.Hash) && _staged.Find(leaf.Key.ToArray()) is null)
                Put(leaf.Key, leaf.Blob, isAdded: true);
        }
    }

    void Put(Bytes32 key, BlobRef blob, bool isAdded)
        => Locked(() => _staged.PutRow(key.ToArray(), new Staged(blob.Hash, blob.Size, isAdded)));

    // The numbers go on, so that no earlier version finds a new node.
    void Reset()
    {
        Volatile.Write(ref _oldest, _nodes.Version + 1);
        _database.Clear();
        (_nodes.Version, _root, Ends, _isDamaged) = (_oldest, default, null, false);
    }

    void Locked(Action work)
    {
        lock (_gate)
        {
            try
            {
                if (_isClosed)
                    throw new IndexDamagedException("the shard has stopped");
                work();
            }
            catch (IndexDamagedException)
            {
                _isDamaged = true;
                throw;
            }
        }
    }

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    readonly record struct Staged(Bytes32 Hash, uint Size, bool IsAdded)
    {
        public BlobRef Blob => new(Hash, Size);
    }
}

/// <summary>A <see cref="BlobTrie"/> as it was at one cut.</summary>
sealed record BlobTrieVersion(BlobTrie Trie, BlobNode Top, long Number) : IChunkTree
{
    public Bytes32 Root => Top.Sum.Hash;

    public int BlobCount => int.CreateSaturating(Top.Blobs);

    public bool IsAvailable => Trie.Has(Number);

    public ShardEntry Describe(ShardEntry entry) => entry.WithTrie(Top.Sum) with { Bytes = (ulong)Top.Bytes };

    public ChunkLocation? Locate(uint index, Bytes32 seed) => Trie.Locate(this, Top.Sum.ChunkAt(index, seed));

    public ChunkProof Prove(IReadOnlyList<OpenedChunk> chunks) => ChunkProof.InTrie([.. chunks.Select(Open)]);

    static BlobOpening Open(OpenedChunk opened)
    {
        var (index, at, leaves) = opened;
        var inBlob = at.Tree.Prove([at.Chunk], new Dictionary<uint, Bytes32[]> { [at.Run] = leaves });
        return new BlobOpening(index, inBlob) { Path = at.Path };
    }
}
