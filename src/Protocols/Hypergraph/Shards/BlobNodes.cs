using System.Runtime.InteropServices;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph.Lsm;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A leaf of the <see cref="BlobTrie"/>.</summary>
/// <param name="Tree">Null in an edit that removes the key.</param>
readonly record struct BlobLeaf(Bytes32 Key, BlobRef Blob, PrunedTree? Tree);

/// <summary>Refers to a stored subtree; the default is the empty one.</summary>
/// <param name="First">Its lowest key.</param>
/// <param name="Bit">The first bit in which the keys of a branch differ.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
readonly record struct BlobNode(long Id, Bytes32 First, ChunkSum Sum, long Blobs, long Bytes, long Bit = 0)
{
    /// <summary>A subtree of up to this many blobs is stored as one row. No hash depends on it.</summary>
    public const int PageBlobsMax = 32;

    public bool IsPage => Blobs <= PageBlobsMax;
}

/// <summary>A compressed binary Merkle sum trie in a table. Its hashes depend only on its leaves. Nodes are copied on
/// write and numbered in sequence, so a change appends rows, and earlier roots stay readable until they are freed.
/// </summary>
sealed class BlobNodes(IndexDatabase database)
{
    readonly OrderedIndex _nodes = database.Table("nodes");

    // For each version, the nodes that it replaced.
    readonly OrderedIndex _obsolete = database.Table("obsolete");
    readonly IndexCounter _lastId = database.Counter("last node");
    readonly List<long> _replaced = [];

    /// <summary>Increases with each edit.</summary>
    public long Version
    {
        get => _lastId.Value;
        set => _lastId.Value = value;
    }

    /// <param name="root">The newest one.</param>
    /// <param name="edits">By ascending key.</param>
    public BlobNode Edit(BlobNode root, ReadOnlySpan<BlobLeaf> edits)
    {
        _replaced.Clear();
        var edited = Merge(root, edits);
        if (_replaced.Count > 0)
            _obsolete.Put(KeyOf(++Version), MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(_replaced)));
        return edited;
    }

    /// <summary>Deletes the nodes that only earlier versions have.</summary>
    /// <returns>Their number.</returns>
    public long FreeBefore(long version)
    {
        var before = _nodes.Count;
        foreach (var (key, ids) in _obsolete.Scan(new ScanRange(KeyOf(0), KeyOf(version + 1))))
        {
            foreach (var id in MemoryMarshal.Cast<byte, long>(ids.AsSpan()))
                _nodes.Remove(KeyOf(id));
            _obsolete.Remove(key);
        }
        return before - _nodes.Count;
    }

    public BlobNode Join(BlobNode low, BlobNode high)
    {
        if (low.Blobs == 0 || high.Blobs == 0)
            return low.Blobs == 0 ? high : low;
        if (low.Blobs + high.Blobs <= BlobNode.PageBlobsMax)
            return WritePage([.. ReadPage(Replace(low)), .. ReadPage(Replace(high))]);
        ReadOnlySpan<BlobNode> halves = [low, high];
        return new BlobNode(Write(MemoryMarshal.AsBytes(halves)), low.First, ChunkSum.OfBranch(low.Sum, high.Sum),
            low.Blobs + high.Blobs, low.Bytes + high.Bytes, Bytes32.CommonBits(low.First, high.First));
    }

    public IEnumerable<BlobLeaf> LeavesOf(BlobNode node)
        => node.IsPage ? ReadPage(node) : ReadBranch(node).SelectMany(LeavesOf);

    public ChunkLocation Locate(BlobNode node, ulong chunk)
    {
        var siblings = new Stack<(bool IsLow, ChunkSum Sum)>();
        while (!node.IsPage)
        {
            var halves = ReadBranch(node);
            node = DescendsHigh(halves[0].Sum, halves[1].Sum) ? halves[1] : halves[0];
        }
        var leaves = ReadPage(node).AsSpan();
        while (leaves.Length > 1)
        {
            var middle = Middle(leaves);
            var isHigh = DescendsHigh(SumOf(leaves[..middle]), SumOf(leaves[middle..]));
            leaves = isHigh ? leaves[middle..] : leaves[..middle];
        }
        return new ChunkLocation(leaves[0].Blob, leaves[0].Tree!, (uint)chunk, new BlobPath([.. siblings]));

        bool DescendsHigh(ChunkSum low, ChunkSum high)
        {
            var isHigh = chunk >= low.Chunks;
            siblings.Push((IsLow: isHigh, isHigh ? low : high));
            chunk -= isHigh ? low.Chunks : 0;
            return isHigh;
        }
    }

    static byte[] KeyOf(long id) => Fields.Join(writer => writer.I64(id));

    static int Middle(ReadOnlySpan<BlobLeaf> leaves)
        => Middle(leaves, Bytes32.CommonBits(leaves[0].Key, leaves[^1].Key));

    static int Middle(ReadOnlySpan<BlobLeaf> leaves, int bit)
    {
        var middle = 0;
        while (middle < leaves.Length && !leaves[middle].Key.Bit(bit))
            middle++;
        return middle;
    }

    static ChunkSum SumOf(ReadOnlySpan<BlobLeaf> leaves)
    {
        if (leaves is [{ Tree: { } tree }])
            return ChunkSum.OfBlob(tree.Root, tree.LeafCount);
        var middle = Middle(leaves);
        return ChunkSum.OfBranch(SumOf(leaves[..middle]), SumOf(leaves[middle..]));
    }

    static BlobLeaf ReadLeaf(ref CanonicalReader reader)
    {
        var (key, blob) = (reader.B32(), new BlobRef(reader.B32(), reader.U32()));
        var chunks = ChunkLayout.ChunksOf(blob.Size);
        var runs = MemoryMarshal.Cast<byte, Bytes32>(reader.Raw(PrunedTree.RunsOf(chunks) * Bytes32.Length));
        return new BlobLeaf(key, blob, new PrunedTree(chunks, runs.ToArray()));
    }

    BlobNode Merge(BlobNode node, ReadOnlySpan<BlobLeaf> edits)
    {
        if (edits.IsEmpty)
            return node;
        if (node.IsPage)
        {
            var leaves = AtomRange.Merge(ReadPage(Replace(node)), edits.ToArray(), static leaf => leaf.Key);
            return Build(Array.FindAll(leaves, static leaf => leaf.Tree is not null));
        }
        // Keys that leave the branch's prefix get a new branch above it.
        var shared = Math.Min(
            Bytes32.CommonBits(node.First, edits[0].Key), Bytes32.CommonBits(node.First, edits[^1].Key));
        var halves = shared >= node.Bit ? ReadBranch(Replace(node))
            : node.First.Bit(shared) ? [default, node] : [node, default];
        var middle = Middle(edits, Math.Min(shared, (int)node.Bit));
        return Join(Merge(halves[0], edits[..middle]), Merge(halves[1], edits[middle..]));
    }

    BlobNode Build(ReadOnlySpan<BlobLeaf> leaves)
    {
        if (leaves.Length <= BlobNode.PageBlobsMax)
            return leaves.IsEmpty ? default : WritePage(leaves);
        var middle = Middle(leaves);
        return Join(Build(leaves[..middle]), Build(leaves[middle..]));
    }

    BlobNode Replace(BlobNode node)
    {
        if (node.Blobs > 0)
            _replaced.Add(node.Id);
        return node;
    }

    BlobNode WritePage(ReadOnlySpan<BlobLeaf> leaves)
    {
        var (output, bytes) = (Scratch.Rent(), 0L);
        var writer = new CanonicalWriter(output);
        writer.Count(leaves.Length);
        foreach (var (key, blob, tree) in leaves)
        {
            writer.B32(key);
            writer.B32(blob.Hash);
            writer.U32(blob.Size);
            writer.Raw(MemoryMarshal.AsBytes(tree!.Runs));
            bytes += blob.Size;
        }
        return new BlobNode(Write(Scratch.Finish(output)), leaves[0].Key, SumOf(leaves), leaves.Length, bytes);
    }

    long Write(ReadOnlySpan<byte> row)
    {
        _nodes.Put(KeyOf(++Version), row);
        return Version;
    }

    BlobLeaf[] ReadPage(BlobNode node) => node.Blobs == 0 ? []
        : Fields.Split(Read(node), static (ref r) => r.List(BlobNode.PageBlobsMax, 1, ReadLeaf));

    BlobNode[] ReadBranch(BlobNode node) => MemoryMarshal.Cast<byte, BlobNode>(Read(node).AsSpan()).ToArray();

    byte[] Read(BlobNode node)
        => _nodes.Find(KeyOf(node.Id)) ?? throw new IndexDamagedException("the index of storage proofs lacks a node");
}
