using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>One admitted batch: an author's next ops in one shard, in order, and the blobs they name. It is the unit of
/// the journal and of replication. Each batch names its predecessor, so an author's log in a shard is one chain that
/// cannot fork unseen. Canonical form: version u8=2, app 32, shard u32, author 32, sequence u64, previous 32, list of
/// ops (number u8, fields, hlc u64), list of blobs (hash 32, size u32) ascending, sig 64 over
/// H("QA/hg/batch/v1" || all before sig). In version 1, which is read and not written, each op has a u32 length and is
/// signed itself. Version 3 carries ops of an older shard, whoever wrote them: each has its author before it.
/// Version 4 has the same layout, for ops from the losing branch of a forked log.</summary>
sealed class Batch
{
    /// <summary>A batch with this many ops is retained in its encoded form.</summary>
    internal const int ManyOps = 256;

    const byte Version = 2;
    const byte SignedOpsVersion = 1;
    const byte CarryVersion = 3;
    const byte SalvageVersion = 4;
    const int SignatureBytes = 64;

    readonly byte _version;
    ReadOnlyMemory<byte> _encoded;

    Batch(byte version, ShardName shard, Bytes32 author, ulong sequence, Bytes32 previous, Op[] ops, BlobRef[] blobs,
        byte[] signature, Bytes32 hash, int length)
    {
        _version = version;
        Shard = shard;
        Author = author;
        Sequence = sequence;
        Previous = previous;
        Ops = ops;
        Blobs = blobs;
        Signature = signature;
        Hash = hash;
        Length = length;
    }

    /// <summary>Whether the batch signature replaces the signatures of the ops.</summary>
    public bool CoversOps => _version != SignedOpsVersion;

    /// <summary>Whether resharding migrated its ops from an old shard. They may have any author.</summary>
    public bool Carries => _version == CarryVersion;

    /// <summary>Its ops are from the losing branch of a forked log, and may have any author.</summary>
    internal bool Salvages => _version == SalvageVersion;

    public ShardName Shard { get; }

    public Bytes32 Author { get; }

    /// <summary>1, 2, .. of this author in this shard.</summary>
    public ulong Sequence { get; }

    /// <summary>Hash of the author's batch before; zero for the first.</summary>
    public Bytes32 Previous { get; }

    public IReadOnlyList<Op> Ops { get; }

    public IReadOnlyList<BlobRef> Blobs { get; }

    public ReadOnlyMemory<byte> Signature { get; }

    public Bytes32 Hash { get; }

    /// <summary>The length of the canonical encoding.</summary>
    public int Length { get; }

    /// <summary>The canonical encoding. Small batches do not cache it, which would double their memory.</summary>
    public ReadOnlyMemory<byte> Bytes
    {
        get
        {
            if (!_encoded.IsEmpty)
                return _encoded;
            var output = new ArrayBufferWriter<byte>(Length);
            WriteSigned(output);
            output.Write(Signature.Span);
            return output.WrittenMemory;
        }
    }

    public static Batch Sign(
        ShardName shard, ulong sequence, Bytes32 previous, IReadOnlyList<Op> ops, IEnumerable<BlobRef> blobs,
        IOpSigner signer, bool carries = false)
        => Sign(carries ? CarryVersion : Version, shard, sequence, previous, ops, blobs, signer);

    internal static Batch Salvage(
        ShardName shard, LogEnd after, IReadOnlyList<Op> ops, IEnumerable<BlobRef> blobs, IOpSigner signer)
        => Sign(SalvageVersion, shard, after.Sequence + 1, after.Hash, ops, blobs, signer);

    static Batch Sign(byte version, ShardName shard, ulong sequence, Bytes32 previous, IReadOnlyList<Op> ops,
        IEnumerable<BlobRef> blobs, IOpSigner signer)
    {
        BlobRef[] sorted = [.. blobs.Distinct().OrderBy(blob => blob.Hash)];
        Op[] all = [.. ops];
        var unsigned = new Batch(version, shard, signer.PublicKey, sequence, previous, all, sorted, [], default, 0);
        var output = new ArrayBufferWriter<byte>(1024 + (int)all.Sum(static op => op.Body.Size));
        unsigned.WriteSigned(output);
        var hash = Hashes.Batch.Of(output.WrittenSpan);
        var signature = signer.Sign(hash);
        output.Write(signature);
        return new Batch(
            version, shard, signer.PublicKey, sequence, previous, all, sorted, signature, hash, output.WrittenCount)
        { _encoded = all.Length >= ManyOps ? output.WrittenSpan.ToArray() : default };
    }

    /// <summary>Reads a batch from exactly these bytes. Signatures are not checked.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out Batch? batch, out OpRefusal refusal)
    {
        batch = null;
        refusal = bytes.Length > HypergraphLimits.BatchBytesMax ? OpRefusal.TooLarge : OpRefusal.NotCanonical;
        if (bytes.Length is < SignatureBytes or > HypergraphLimits.BatchBytesMax)
            return false;
        var reader = new CanonicalReader(bytes);
        var version = reader.U8();
        if (version is not (Version or SignedOpsVersion or CarryVersion or SalvageVersion))
            return false;
        var shard = new ShardName(reader.B32(), reader.U32());
        var author = reader.B32();
        var sequence = reader.U64();
        var previous = reader.B32();
        var ops = version == SignedOpsVersion
            ? ReadSignedOps(ref reader, ref refusal)
            : ReadOps(ref reader, version == Version ? author : null);
        var blobs = ReadBlobs(ref reader);
        var signature = reader.Raw(SignatureBytes).ToArray();
        if (ops is null || !reader.Complete || sequence == 0 || previous.IsZero != (sequence == 1))
            return false;
        refusal = OpRefusal.None;
        batch = new Batch(version, shard, author, sequence, previous, ops, blobs, signature,
            Hashes.Batch.Of(bytes[..^SignatureBytes]), bytes.Length);
        return true;
    }

    void WriteSigned(ArrayBufferWriter<byte> output)
    {
        var writer = new CanonicalWriter(output);
        writer.U8(_version);
        writer.B32(Shard.App);
        writer.U32(Shard.Number);
        writer.B32(Author);
        writer.U64(Sequence);
        writer.B32(Previous);
        writer.Count(Ops.Count);
        foreach (var op in Ops)
        {
            if (Carries || Salvages) writer.B32(op.Author);
            if (CoversOps) op.WriteCovered(ref writer);
            else writer.Bytes(op.ToArray());
        }
        writer.Count(Blobs.Count);
        foreach (var blob in Blobs)
        {
            writer.B32(blob.Hash);
            writer.U32(blob.Size);
        }
    }

    static Op[] ReadOps(ref CanonicalReader reader, Bytes32? author)
    {
        var ops = new Op[reader.Count(HypergraphLimits.OpsPerBatchMax, Op.CoveredBytesMin)];
        for (var i = 0; i < ops.Length && !reader.Failed; i++)
            ops[i] = Op.ReadCovered(ref reader, author ?? reader.B32());
        return ops;
    }

    static Op[]? ReadSignedOps(ref CanonicalReader reader, ref OpRefusal refusal)
    {
        var count = reader.Count(HypergraphLimits.OpsPerBatchMax, 4 + Op.BytesMin);
        if (reader.Failed)
            return null;
        var ops = new Op[count];
        for (var i = 0; i < count; i++)
        {
            if (!Op.TryRead(reader.Bytes(HypergraphLimits.BatchBytesMax), out var op, out refusal))
                return null;
            ops[i] = op!;
        }
        refusal = OpRefusal.NotCanonical;
        return ops;
    }

    static BlobRef[] ReadBlobs(ref CanonicalReader reader)
    {
        var blobs = new BlobRef[reader.Count(HypergraphLimits.BlobsPerBatchMax, Bytes32.Length + 4)];
        for (var i = 0; i < blobs.Length; i++)
        {
            blobs[i] = new BlobRef(reader.B32(), reader.U32());
            if (i > 0 && blobs[i].Hash <= blobs[i - 1].Hash)
                reader.Fail();
        }
        return blobs;
    }

    /// <summary>A summary without the ops' content, which may be secret.</summary>
    public override string ToString()
        => $"batch {Sequence} of {Author.ToShortString()}: {Ops.Count} ops, {Blobs.Count} blobs, {Length} bytes";
}

/// <summary>A shard of an application.</summary>
readonly record struct ShardName(Bytes32 App, uint Number)
{
    /// <summary>The 32-byte shard id of entries and proofs on the chain.</summary>
    public Bytes32 Address => ShardPlacement.ShardAddress(App, Number);

    /// <summary>Persistence id of its journal.</summary>
    public string JournalId => $"hg/{App}/{Number}";
}
