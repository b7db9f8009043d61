using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>The body of a reshard request (kind 10): split all shards in two, or merge them in pairs.</summary>
/// <param name="Generation">The generation of the new shards, which makes the request idempotent.</param>
/// <param name="ShardBits">There will be 2^bits shards.</param>
sealed record Reshard(uint Generation, byte ShardBits) : ICanonical<Reshard>
{
    public void Write(CanonicalWriter writer)
    {
        writer.U32(Generation);
        writer.U8(ShardBits);
    }

    public static Reshard Read(ref CanonicalReader reader) => new(reader.U32(), reader.U8());
}
