using System.Buffers;
using System.Runtime.InteropServices;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A cache of the Merkle trees of a shard's blobs, 32 bytes per 64 KiB. A tree does not depend on the blob's
/// position, so each blob is read and hashed once.</summary>
sealed class BlobTrees
{
    /// <summary>How many trees outside the layout are kept for a later cut.</summary>
    const int SpareMax = 4096;

    const int PartPages = 32;
    const byte Version = 1;

    readonly IndexStore _store;

    // Trees that no layout uses yet: the root, then the runs.
    readonly OrderedIndex _others;
    readonly IndexDatabase _scratch;
    HashedPage[] _last = [];
    ChunkLayout? _followed;

    public BlobTrees()
        : this(IndexStore.InMemory)
    {
    }

    /// <param name="scratch">Is never committed; null to use memory.</param>
    internal BlobTrees(IndexStore store, IndexDatabase? scratch = null)
    {
        (_store, _scratch) = (store, scratch ?? new IndexDatabase());
        _others = _scratch.Table("trees");
    }

    /// <summary>The blobs of a layout that are not hashed yet. They may be added during the enumeration.</summary>
    public IEnumerable<BlobRef> Lacking(ChunkLayout layout)
    {
        Follow(layout);
        return Compare(layout).Where(static one => one.Tree is null).Select(static one => one.Blob)
            .Where(blob => FindOther(blob) is null);
    }

    /// <param name="blob">The hashed blob.</param>
    /// <param name="tree">From <see cref="Hash"/>.</param>
    public void Add(BlobRef blob, PrunedTree tree)
    {
        Invariant.Require(tree.LeafCount == ChunkLayout.ChunksOf(blob.Size), "a blob has the size its vertex says");
        AddOther(blob, HashedOf(tree));
    }

    /// <summary>Hashes the chunks of a blob.</summary>
    public static PrunedTree Hash(ReadOnlyMemory<byte> data)
    {
        var chunks = ChunkLayout.ChunksOf((uint)data.Length);
        var runs = new Bytes32[PrunedTree.RunsOf(chunks)];
        Span<Bytes32> room = stackalloc Bytes32[PrunedTree.RunLeaves];
        for (var run = 0u; run < runs.Length; run++)
        {
            var bytes = ChunkLayout.Run(data, run).Span;
            var leaves = room[..(int)ChunkLayout.ChunksOf((uint)bytes.Length)];
            MerkleHash.ListLeaves(run * PrunedTree.RunLeaves, bytes, ChunkLayout.ChunkBytes, leaves);
            runs[run] = ListRoot.OfLeafHashes(leaves);
        }
        return new PrunedTree(chunks, runs);
    }

    /// <summary>Builds the chunk tree of a layout whose blobs are all hashed.</summary>
    public ChunkTree Build(ChunkLayout layout)
    {
        Follow(layout);
        var (kept, used) = (_last.ToDictionary(static hashed => hashed.Page), new List<BlobRef>());
        using var rows = Compare(layout).Where(static one => !one.HasLeft).GetEnumerator();
        _last = Array.ConvertAll(layout.Pages, page => kept.GetValueOrDefault(page)
            ?? new HashedPage(_store, page, [.. Enumerable.Range(0, page.Count).Select(_ => NextTree())]));
        used.ForEach(blob => _others.Remove(KeyOf(blob)));
        if (_others.Count > SpareMax)
            _scratch.Clear();
        return new ChunkTree(layout, _last);

        HashedBlob NextTree()
        {
            rows.MoveNext();
            var (blob, tree, _) = rows.Current;
            // A larger index is discarded as a whole.
            if (tree is null && _others.Count <= 4 * SpareMax)
                used.Add(blob);
            return tree ?? FindOther(blob) ?? throw new KeyNotFoundException($"blob {blob.Hash} is not hashed");
        }
    }

    /// <summary>Encodes the trees of the last layout, so that a restart need not read the blobs: version u8, then each
    /// blob's hash, size u32 and run hashes.</summary>
    public byte[] ToArray() => Encode(_last);

    /// <summary>The same in parts of at most a few megabytes, each of which <see cref="Read"/> decodes.</summary>
    internal IEnumerable<byte[]> ToParts() => _last.Chunk(PartPages).Select(Encode);

    /// <summary>Takes the trees of one of <see cref="ToParts"/>, before any other call. The parts are in the order of
    /// an earlier layout, so they are joined with this one in a single pass.</summary>
    /// <param name="from">0, and then the result for the previous part.</param>
    internal int Recall(ChunkLayout layout, int from, IEnumerable<(BlobRef Blob, PrunedTree Tree)> part)
    {
        var noted = part.DistinctBy(static one => one.Blob).ToDictionary();
        var found = new List<(NamedBlob Row, HashedBlob Tree)>();
        var (at, (page, first)) = (from, layout.Locate(from));
        foreach (var row in layout.Pages.Skip(page).SelectMany(static one => one.Read()).Skip(first))
        {
            if (noted.Count == 0 || at++ - from > SpareMax)
                break;
            if (!noted.Remove(row.Blob, out var tree))
                continue;
            found.Add((row, HashedOf(tree)));
            from = at;
        }
        _last = [.. _last, .. found.Chunk(LayoutPage.RowsMax).Select(PageOf)];
        foreach (var (blob, tree) in noted)
            Add(blob, tree);
        return from;
    }

    /// <summary>Decodes the output of <see cref="ToArray"/>; empty for invalid input.</summary>
    public static IReadOnlyList<(BlobRef Blob, PrunedTree Tree)> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        if (reader.U8() != Version)
            reader.Fail();
        var trees = reader.List(int.MaxValue, Bytes32.Length + 4, static (ref r) =>
        {
            var blob = new BlobRef(r.B32(), r.U32());
            var chunks = ChunkLayout.ChunksOf(blob.Size);
            // The remaining input bounds the allocation.
            var runs = new Bytes32[Math.Min(PrunedTree.RunsOf(chunks), r.Remaining / Bytes32.Length)];
            if (runs.Length < PrunedTree.RunsOf(chunks))
            {
                r.Fail();
                return (default(BlobRef), new PrunedTree(0, []));
            }
            for (var run = 0; run < runs.Length; run++)
                runs[run] = r.B32();
            return (blob, new PrunedTree(chunks, runs));
        });
        return reader.Complete ? trees : [];
    }

    static byte[] Encode(HashedPage[] pages)
    {
        var count = pages.Sum(static hashed => hashed.Page.Count);
        var output = new ArrayBufferWriter<byte>(8 + count * 72);
        var writer = new CanonicalWriter(output);
        writer.U8(Version);
        writer.Count(count);
        foreach (var (row, tree) in pages.SelectMany(static page => page.Read()))
        {
            writer.B32(row.Blob.Hash);
            writer.U32(row.Blob.Size);
            if (tree.Runs.IsEmpty && row.Blob.Size > 0)
                writer.B32(tree.Root);
            foreach (var run in tree.Runs.Span)
                writer.B32(run);
        }
        return output.WrittenSpan.ToArray();
    }

    static byte[] KeyOf(BlobRef blob) => [.. blob.Hash.ToArray(), .. BitConverter.GetBytes(blob.Size)];

    static HashedBlob HashedOf(PrunedTree tree) => new(tree.Root, tree.Runs.Length > 1 ? tree.Runs.ToArray() : default);

    HashedPage PageOf((NamedBlob Row, HashedBlob Tree)[] rows) => new(_store,
        new LayoutPage(_store, [.. rows.Select(static one => one.Row)]), [.. rows.Select(static one => one.Tree)]);

    void AddOther(BlobRef blob, HashedBlob tree)
    {
        ReadOnlySpan<Bytes32> hashes = [tree.Root, .. tree.Runs.Span];
        _others.Put(KeyOf(blob), MemoryMarshal.AsBytes(hashes));
    }

    HashedBlob? FindOther(BlobRef blob)
    {
        if (blob.Size == 0)
            return default(HashedBlob);
        var hashes = MemoryMarshal.Cast<byte, Bytes32>(_others.Find(KeyOf(blob)).AsSpan());
        return hashes.IsEmpty ? null : new HashedBlob(hashes[0], hashes[1..].ToArray());
    }

    // A blob that has left may return in a later cut, or belong to another vertex now.
    void Follow(ChunkLayout layout)
    {
        if (layout == _followed)
            return;
        foreach (var (blob, tree, _) in Compare(layout).Where(static one => one.HasLeft))
            AddOther(blob, tree!.Value);
        _followed = layout;
    }

    /// <summary>A merge join of the pages that a layout does not share with the last one. It returns every blob of the
    /// new pages in order, with its tree if it had one, and the blobs that have left.</summary>
    IEnumerable<(BlobRef Blob, HashedBlob? Tree, bool HasLeft)> Compare(ChunkLayout layout)
    {
        using var old = _last.ExceptBy(layout.Pages, static hashed => hashed.Page)
            .SelectMany(static page => page.Read()).GetEnumerator();
        var hasOld = old.MoveNext();
        foreach (var row in layout.Pages.Except(_last.Select(static hashed => hashed.Page))
            .SelectMany(static page => page.Read()))
        {
            HashedBlob? tree = null;
            for (; tree is null && hasOld && old.Current.Row.Vertex.CompareTo(row.Vertex) <= 0; hasOld = old.MoveNext())
            {
                if (old.Current.Row.Blob == row.Blob) tree = old.Current.Tree;
                else yield return (old.Current.Row.Blob, old.Current.Tree, true);
            }
            yield return (row.Blob, tree, false);
        }
        for (; hasOld; hasOld = old.MoveNext())
            yield return (old.Current.Row.Blob, old.Current.Tree, true);
    }
}
