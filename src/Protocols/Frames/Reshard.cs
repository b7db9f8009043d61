using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>Body of a request of kind 10: all shards shall be split in two, or merged in pairs.</summary>
/// <param name="Generation">That the new shards will be; so the same wish counts once.</param>
/// <param name="ShardBits">There will be 2^bits.</param>
public sealed record Reshard(uint Generation, byte ShardBits) : ICanonical<Reshard>
{
    public void Write(CanonicalWriter writer)
    {
        writer.U32(Generation);
        writer.U8(ShardBits);
    }

    public static Reshard Read(ref CanonicalReader reader) => new(reader.U32(), reader.U8());
}
