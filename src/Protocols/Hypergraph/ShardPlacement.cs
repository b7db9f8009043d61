using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Hash partitioning: an address belongs to the shard given by the first d bits of H("QA/hg/shard/v1" || app
/// || data). In the genesis these bits are the shard number. Each resharding creates a generation whose numbers are
/// 10,000 x generation + 1,000 x d + these bits, so a number is never reused and fully describes its shard.</summary>
sealed record ShardPlacement
{
    public const int ShardBitsMax = 16;

    /// <summary>The most shard bits after resharding.</summary>
    public const int LaterBitsMax = 8;

    /// <summary>Numbers of shards fit into 31 bits.</summary>
    public const uint GenerationMax = 200_000;

    const uint PerGeneration = 10_000, PerBit = 1_000;

    /// <param name="app">Application address.</param>
    /// <param name="shardBits">0 to 16; 2^bits shards.</param>
    /// <param name="generation">Splits and merges so far.</param>
    public ShardPlacement(Bytes32 app, int shardBits, uint generation = 0)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(shardBits);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(shardBits, generation == 0 ? ShardBitsMax : LaterBitsMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(generation, GenerationMax);
        (App, ShardBits, Generation) = (app, shardBits, generation);
    }

    public Bytes32 App { get; }

    public int ShardBits { get; }

    public uint Generation { get; }

    public uint ShardCount => 1u << ShardBits;

    /// <summary>The number of the first shard; the others follow it.</summary>
    public uint First => Generation == 0 ? 0 : (Generation * PerGeneration) + ((uint)ShardBits * PerBit);

    public IEnumerable<uint> Numbers => Enumerable.Range((int)First, (int)ShardCount).Select(static one => (uint)one);

    public bool Has(uint shard) => shard - First < ShardCount;

    /// <summary>The zero-based index of a shard of this generation.</summary>
    public int IndexOf(uint shard) => (int)(shard - First);

    /// <summary>The same as <see cref="IndexOf"/>, of any generation with at most 1,000 shards.</summary>
    public static uint IndexIn(uint shard) => shard % PerBit;

    /// <summary>The placement that contains a shard. The shard must belong to this one or to a generation above
    /// 0.</summary>
    public ShardPlacement Around(uint shard)
        => Has(shard) ? this : new(App, (int)(shard % PerGeneration / PerBit), shard / PerGeneration);

    public uint ShardOf(Bytes32 data)
    {
        if (ShardBits == 0)
            return First;
        Span<byte> address = stackalloc byte[64];
        App.CopyTo(address);
        data.CopyTo(address[32..]);
        return First + (uint)(Hashes.Shard.Of(address).Prefix >> (64 - ShardBits));
    }

    /// <summary>The shards of this generation and of the next one, in groups that hold the same addresses.</summary>
    public IEnumerable<(uint[] Parents, uint[] Heirs)> Families(ShardPlacement next)
    {
        var bits = Math.Min(ShardBits, next.ShardBits);
        return Numbers.Chunk(1 << (ShardBits - bits)).Zip(next.Numbers.Chunk(1 << (next.ShardBits - bits)));
    }

    /// <summary>The 32-byte shard id of entries and proofs on the chain: H("QA/hg/shardid/v1" || app || shardId u32).
    /// </summary>
    public Bytes32 ShardAddress(uint shardId) => ShardAddress(App, shardId);

    /// <inheritdoc cref="ShardAddress(uint)"/>
    public static Bytes32 ShardAddress(Bytes32 app, uint shardId)
    {
        Span<byte> name = stackalloc byte[36];
        app.CopyTo(name);
        BinaryPrimitives.WriteUInt32BigEndian(name[32..], shardId);
        return Hashes.ShardAddress.Of(name);
    }
}
