using System.Security.Cryptography;
using QuilActors.Actors.Shards;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Bench.Objects;

/// <summary>Gives a stopped, nearly empty node the signed batches and encrypted blocks that uploads would have left.
/// The node derives everything else from them when it starts.</summary>
sealed class ObjectSeeder(DevnetLayout home, string bucket, byte[] content)
{
    const int ObjectsAtOnce = 1024;

    /// <summary>As under concurrent uploads. A replay buffers a fixed number of batches, whatever their size.</summary>
    const int ObjectsPerBatch = 16;

    static readonly BatchCodec Codec = new();

    readonly OpSigner _signer = new(NodeKeys.Read(home.Nodes[0].Name, home.Nodes[0].KeyFile).Seed);
    readonly ShardPlacement _placement = GenesisSetup.Read(home.GenesisFile).Placement;
    readonly ReadOnlyMemory<byte> _clusterKey = SecretFile.ReadKey(home.ClusterKeyFile);
    readonly UInt128 _md5 = ETags.Number(MD5.HashData(content));
    readonly HybridClock _clock = new();
    readonly Dictionary<uint, (long Event, Batch? Batch)> _last = [];

    static Instant Now => new(DateTime.UtcNow.Ticks);

    public async Task WriteAsync(IEnumerable<string> keys)
    {
        var data = Path.Combine(home.Nodes[0].Folder, "data");
        using var blobs = DataFolder.OpenBlobs(data);
        await using var store = SqliteStore.Open(Path.Combine(data, DataFolder.JournalFile));
        await StorageEncryption.AttachAsync(store.Database, SecretFile.ReadKey(home.Nodes[0].KeyFile));
        foreach (var uploads in keys.Select(Plan).Chunk(ObjectsAtOnce))
        {
            await Task.WhenAll(uploads.Select(one => blobs.PutOwnAsync(one.Block.Hash, one.Block.Blob).AsTask()));
            foreach (var shard in uploads.GroupBy(one => one.Shard))
                await AppendAsync(store.Journal, new ShardName(Vocabulary.App, shard.Key), [.. shard]);
        }
    }

    Upload Plan(string name)
    {
        var shard = _placement.ShardOf(Vocabulary.ObjectAddress(bucket, name));
        var file = new Bytes32(AnyBytes(Bytes32.Length));
        while (_placement.ShardOf(file) != shard)
            file = new Bytes32(AnyBytes(Bytes32.Length));
        var (key, attempt) = (AnyBytes(ObjectKey.KeyBytes), new Attempt(file.Prefix, (ulong)content.Length));
        using var cipher = new BlockCipher(key, attempt.Id);
        var block = cipher.Seal(0, content);
        var body = new FileBody(name, attempt.Size, "binary/octet-stream", bucket, _md5, false, Now.UnixMilliseconds,
            ObjectKey.Wrap(_clusterKey.Span, file, key, AnyBytes(ObjectKey.NonceBytes)), [attempt], [])
        {
            OnlyBlock = block.Hash,
        };
        var put = new NameChange.Put(file, body, null) { Addition = new AddAtom(FileAtoms.File(file, body)) };
        return new Upload(shard, block, new NamePlanner(put, new NameState(BucketRules.None, null, false, null),
            isHeld: false, _placement, (_signer.PublicKey, Now, 0)).Plan().Ops);
    }

    async Task AppendAsync(IJournal journal, ShardName shard, Upload[] uploads)
    {
        if (!_last.TryGetValue(shard.Number, out var last))
        {
            await foreach (var earlier in journal.Replay(shard.JournalId, 1, long.MaxValue, long.MaxValue))
                last = (earlier.SequenceNumber, (Batch)Codec.Decode(earlier.Message));
        }
        var rows = new List<JournalRow>();
        foreach (var some in uploads.Chunk(ObjectsPerBatch))
        {
            var batch = Sign(shard, last.Batch, some);
            _last[shard.Number] = last = (last.Event + 1, batch);
            rows.Add(new(last.Event, Now.Ticks, Codec.Encode(batch), Codec.Identifier, Codec.Manifest, "bench"));
        }
        if (await journal.Write([new StoredWrite(shard.JournalId, [.. rows], null, 0)]) is [{ Error: { } error }])
            throw new InvalidOperationException(error);
    }

    Batch Sign(ShardName shard, Batch? previous, Upload[] uploads)
        => Batch.Sign(shard, (previous?.Sequence ?? 0) + 1, previous?.Hash ?? Bytes32.Zero,
            [.. uploads.SelectMany(one => one.Ops).Select(op => Op.Cover(op, _clock.Next(Now), _signer.PublicKey))],
            uploads.Select(one => new BlobRef(one.Block.Hash, (uint)one.Block.Blob.Length)), _signer);

    static byte[] AnyBytes(int count)
    {
        var bytes = new byte[count];
        Random.Shared.NextBytes(bytes);
        return bytes;
    }

    sealed record Upload(uint Shard, SealedBlock Block, IReadOnlyList<OpBody> Ops);
}
