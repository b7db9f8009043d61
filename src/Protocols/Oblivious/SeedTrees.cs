using System.Runtime.InteropServices;
using QuilActors.Crypto.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>A punctured PRF: 32 GGM trees of 16 seeds. The builder knows all seeds. The other side learns all but one
/// per tree, selected by four bits of its secret, and the builder does not learn which. For each level the builder
/// sends the XOR of the left nodes and of the right nodes, masked with the two keys of a base transfer.</summary>
static class SeedTrees
{
    public const int Count = 32;
    public const int Depth = 4;
    public const int Leaves = 1 << Depth;
    public const int MessageBytes = Count * (2 * Depth * Aes128.BlockBytes + 2 * Bytes32.Length);

    static readonly TaggedHash Children = new("qa/ot/children");
    static readonly TaggedHash Witness = new("qa/ot/witness");
    static readonly TaggedHash AllWitnesses = new("qa/ot/tree");
    static readonly TaggedHash RowKey = new("qa/ot/row");

    public static (byte[] Message, Aes128[] Generators) Grow(Bytes32 session, UInt128[] bothKeys, Entropy entropy)
    {
        var generators = new List<Aes128>();
        var message = Fields.Join(writer =>
        {
            for (var tree = 0; tree < Count; tree++)
            {
                UInt128[] nodes = [BitConverter.ToUInt128(entropy(Aes128.BlockBytes))];
                for (var bit = Depth - 1; bit >= 0; bit--)
                {
                    nodes = Below(session, tree, nodes);
                    for (var side = 0; side < 2; side++)
                        writer.U128(SumOf(nodes, side) ^ bothKeys[2 * (Depth * tree + bit) + side]);
                }
                var witnesses = Hashes(Witness, session, tree, nodes);
                writer.Raw(witnesses.Aggregate(Xor));
                writer.B32(DigestOf(witnesses));
                generators.AddRange(Hashes(RowKey, session, tree, nodes).Select(GeneratorOf));
            }
        });
        return (message, [.. generators]);
    }

    /// <summary>Rebuilds the trees from the keys chosen by ~delta. In each tree, generator y belongs to leaf y ^ the
    /// missing leaf, so generator 0 is unusable. Null if the message is malformed or inconsistent.</summary>
    public static Aes128[]? Puncture(Bytes32 session, UInt128 delta, UInt128[] keys, ReadOnlySpan<byte> message)
    {
        var reader = new CanonicalReader(message);
        var (generators, isWhole) = (new List<Aes128>(), true);
        for (var tree = 0; tree < Count; tree++)
        {
            var missing = (int)(delta >> (Depth * tree)) & (Leaves - 1);
            UInt128[] nodes = [0];
            for (var bit = Depth - 1; bit >= 0; bit--)
            {
                nodes = Below(session, tree, nodes);
                UInt128[] sums = [reader.U128(), reader.U128()];
                var sibling = (missing >> bit) ^ 1;
                nodes[sibling] ^= SumOf(nodes, sibling & 1) ^ sums[sibling & 1] ^ keys[Depth * tree + bit];
            }
            var witnesses = Hashes(Witness, session, tree, nodes);
            witnesses[missing] = reader.B32().ToArray();
            witnesses[missing] = witnesses.Aggregate(Xor);
            isWhole &= DigestOf(witnesses) == reader.B32();
            var rowKeys = Hashes(RowKey, session, tree, nodes);
            generators.AddRange(Enumerable.Range(0, Leaves).Select(y => GeneratorOf(rowKeys[y ^ missing])));
        }
        return isWhole && reader.Complete ? [.. generators] : null;
    }

    static UInt128[] Below(Bytes32 session, int tree, UInt128[] nodes) => [.. Hashes(Children, session, tree, nodes)
        .SelectMany(static both => MemoryMarshal.Cast<byte, UInt128>(both).ToArray())];

    static byte[][] Hashes(TaggedHash hash, Bytes32 session, int tree, UInt128[] nodes) => [.. nodes.Select((node, i)
        => hash.Of([.. session.ToArray(), (byte)tree, (byte)(nodes.Length + i), .. BitConverter.GetBytes(node)])
            .ToArray())];

    static UInt128 SumOf(UInt128[] nodes, int side)
    {
        UInt128 sum = 0;
        for (var i = side; i < nodes.Length; i += 2)
            sum ^= nodes[i];
        return sum;
    }

    static Bytes32 DigestOf(byte[][] witnesses) => AllWitnesses.Of([.. witnesses.SelectMany(static one => one)]);

    static byte[] Xor(byte[] left, byte[] right) => [.. left.Zip(right, static (a, b) => (byte)(a ^ b))];

    static Aes128 GeneratorOf(byte[] hash) => new(hash.AsSpan(0, Aes128.BlockBytes));
}
