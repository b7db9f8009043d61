using System.Buffers;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Shards;

/// <summary>The journal codec for batches: the compressed canonical encoding, including the signature.</summary>
sealed class BatchCodec : IEventCodec
{
    public int Identifier => 1001;

    public string Manifest => "hg.batch.2";

    public bool Handles(object payload) => payload is Batch;

    public byte[] Encode(object payload) => Packing.Pack(((Batch)payload).Bytes.Span, BatchDictionary.All);

    public object Decode(ReadOnlySpan<byte> bytes)
        => Packing.TryUnpack(bytes, BatchDictionary.All, HypergraphLimits.BatchBytesMax, out var batch)
            ? Read(batch)
            : throw new InvalidDataException($"cannot decompress a batch of {bytes.Length} bytes");

    /// <summary>Decodes an uncompressed batch.</summary>
    public static Batch Read(ReadOnlySpan<byte> bytes)
        => Batch.TryRead(bytes, out var batch, out var refusal)
            ? batch!
            : throw new InvalidDataException($"cannot decode a batch of {bytes.Length} bytes: {refusal}");
}

/// <summary>The codec for compressed shard snapshots. One received from another replica is stored as an
/// event.</summary>
sealed class ShardSnapshotCodec : IEventCodec
{
    public int Identifier => 1001;

    public string Manifest => "hg.past";

    public bool Handles(object payload) => payload is ShardSnapshot;

    public byte[] Encode(object payload) => Packing.Pack(((ShardSnapshot)payload).ToArray(), BatchDictionary.All);

    public object Decode(ReadOnlySpan<byte> bytes)
        => Packing.TryUnpack(bytes, BatchDictionary.All, int.MaxValue, out var data)
            && ShardSnapshot.TryRead(data, out var past)
            ? past!
            : throw new InvalidDataException($"cannot decode a shard snapshot of {bytes.Length} bytes");
}

/// <summary>A page of a snapshot that is too large for one event. It takes effect with the following
/// <see cref="ShardSnapshot"/> of the same cut.</summary>
sealed record ShardSnapshotPart(ShardSnapshot Page);

sealed class ShardSnapshotPartCodec : IEventCodec
{
    readonly ShardSnapshotCodec _page = new();

    public int Identifier => 1001;

    public string Manifest => "hg.past.part";

    public bool Handles(object payload) => payload is ShardSnapshotPart;

    public byte[] Encode(object payload) => _page.Encode(((ShardSnapshotPart)payload).Page);

    public object Decode(ReadOnlySpan<byte> bytes) => new ShardSnapshotPart((ShardSnapshot)_page.Decode(bytes));
}

/// <summary>The last page of a snapshot that repairs a forked log, after any
/// <see cref="ShardSnapshotPart"/>s.</summary>
sealed record MergedSnapshot(ShardSnapshot Page);

sealed class MergedSnapshotCodec : IEventCodec
{
    readonly ShardSnapshotCodec _page = new();

    public int Identifier => 1001;

    public string Manifest => "hg.past.merged";

    public bool Handles(object payload) => payload is MergedSnapshot;

    public byte[] Encode(object payload) => _page.Encode(((MergedSnapshot)payload).Page);

    public object Decode(ReadOnlySpan<byte> bytes) => new MergedSnapshot((ShardSnapshot)_page.Decode(bytes));
}

/// <summary>The compression dictionary for batches. Stored journals depend on it, so any change needs a new event
/// manifest.</summary>
static class BatchDictionary
{
    public static byte[] All { get; } = Write();

    static byte[] Write()
    {
        var output = new ArrayBufferWriter<byte>(1024);
        var writer = new CanonicalWriter(output);
        foreach (var type in (string[])["image/png", "image/jpeg", "text/html", "application/json", "text/plain",
            "application/pdf", "binary/octet-stream", "application/octet-stream"])
            writer.Text(type);
        WriteType(writer, Vocabulary.Bucket, AddressMode.Chosen);
        WriteType(writer, Vocabulary.Block, AddressMode.Content);
        WriteType(writer, Vocabulary.FileBlocks, AddressMode.Content);
        WriteType(writer, Vocabulary.ObjectName, AddressMode.Chosen);
        WriteType(writer, Vocabulary.File, AddressMode.Chosen);
        WriteRegister(writer, Vocabulary.Created, ValueTag.I64);
        WriteRegister(writer, Vocabulary.Current, ValueTag.AtomRef);
        writer.U8((byte)AtomKind.Hyperedge);
        writer.B32(Vocabulary.App);
        writer.U8((byte)AtomKind.Vertex);
        writer.B32(Vocabulary.App);
        return output.WrittenSpan.ToArray();
    }

    // The fields of a record between its data address and its body.
    static void WriteType(CanonicalWriter writer, string type, AddressMode mode)
    {
        writer.U16(0);
        writer.U32(0);
        writer.U8((byte)mode);
        writer.U128(0);
        writer.Text(type);
        writer.B32(Bytes32.Zero);
    }

    // The fields of a register update after the data address.
    static void WriteRegister(CanonicalWriter writer, Bytes32 property, ValueTag value)
    {
        writer.U16(0);
        writer.U32(0);
        writer.B32(property);
        writer.U8(1);
        writer.U8((byte)value);
        writer.U8((byte)AtomKind.Vertex);
        writer.B32(Vocabulary.App);
    }
}
