using System.Buffers;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A cache of the Merkle trees of a shard's blobs, 32 bytes per 64 KiB. A tree does not depend on the blob's
/// position, so each blob is read and hashed once.</summary>
public sealed class BlobTrees
{
    /// <summary>How many trees outside the layout are kept for a later cut.</summary>
    const int SpareMax = 4096;

    const byte Version = 1;

    // Trees that no layout uses yet.
    readonly Dictionary<BlobRef, PrunedTree> _others = [];
    PagedRows<NamedBlob>? _rows;
    PagedRows<HashedBlob> _hashed = new();
    ChunkTree? _last;

    /// <summary>The blobs of a layout that are not hashed yet. They may be added during the enumeration.</summary>
    public IEnumerable<BlobRef> Lacking(ChunkLayout layout)
    {
        Follow(layout);
        return Unhashed(layout).Select(row => layout.Rows[row].Blob).Where(blob => !_others.ContainsKey(blob));
    }

    /// <param name="blob">The hashed blob.</param>
    /// <param name="tree">From <see cref="Hash"/>.</param>
    public void Add(BlobRef blob, PrunedTree tree)
    {
        Invariant.Require(tree.LeafCount == ChunkLayout.ChunksOf(blob.Size), "a blob has the size its vertex says");
        _others[blob] = tree;
    }

    /// <summary>Hashes the chunks of a blob.</summary>
    public static PrunedTree Hash(ReadOnlyMemory<byte> data)
    {
        var chunks = ChunkLayout.ChunksOf((uint)data.Length);
        var runs = new Bytes32[PrunedTree.RunsOf(chunks)];
        for (var run = 0; run < runs.Length; run++)
            runs[run] = ListRoot.OfLeafHashes(ChunkLayout.LeafHashes((uint)run, ChunkLayout.Run(data, (uint)run).Span));
        return new PrunedTree(chunks, runs);
    }

    /// <summary>Builds the chunk tree of a layout whose blobs are all hashed.</summary>
    public ChunkTree Build(ChunkLayout layout)
    {
        Follow(layout);
        int[] rows = [.. Unhashed(layout)];
        foreach (var row in rows)
        {
            var tree = _others[layout.Rows[row].Blob];
            _hashed.Set(row, new HashedBlob(tree.Root, tree.Runs.Length > 1 ? tree : null));
        }
        foreach (var row in rows)
            _others.Remove(layout.Rows[row].Blob);
        if (_others.Count > SpareMax)
            _others.Clear();
        if (_others.Capacity > 2 * SpareMax)
            _others.TrimExcess();
        return _last = new ChunkTree(layout, _hashed);
    }

    /// <summary>Encodes the trees of the last layout, so that a restart need not read the blobs: version u8, then each
    /// blob's hash, size u32 and run hashes.</summary>
    public byte[] ToArray()
    {
        var count = _last?.Layout.BlobCount ?? 0;
        var output = new ArrayBufferWriter<byte>(8 + count * 72);
        var writer = new CanonicalWriter(output);
        writer.U8(Version);
        writer.Count(count);
        for (var place = 0; place < count; place++)
        {
            var blob = _last!.Layout[place];
            writer.B32(blob.Hash);
            writer.U32(blob.Size);
            foreach (var run in _last.TreeOf(place).Runs[..PrunedTree.RunsOf(ChunkLayout.ChunksOf(blob.Size))])
                writer.B32(run);
        }
        return output.WrittenSpan.ToArray();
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

    IEnumerable<int> Unhashed(ChunkLayout layout)
        => layout.Order.Where(row => _hashed[row].Root.IsZero && layout.Rows[row].Blob.Size > 0);

    // Rows are renumbered when the shard rebuilds its blob list.
    void Follow(ChunkLayout layout)
    {
        if (layout.Rows == _rows)
            return;
        for (var place = 0; _last?.Layout.Rows == _rows && place < _last?.Layout.BlobCount; place++)
            _others[_last.Layout[place]] = _last.TreeOf(place);
        (_rows, _hashed) = (layout.Rows, new PagedRows<HashedBlob>());
    }
}
