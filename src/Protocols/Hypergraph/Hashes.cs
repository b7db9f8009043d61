using System.Buffers;
using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>H(prefix || x): SHA-256 under an ASCII prefix such as <c>QA/hg/rec/v1</c>, written without padding.
/// </summary>
sealed class PrefixHash(string prefix)
{
    readonly byte[] _prefix = Encoding.ASCII.GetBytes(prefix);

    public Bytes32 Of(ReadOnlySpan<byte> data) => JoinedHash.Of(_prefix, data);

    public Bytes32 Of(Action<IBufferWriter<byte>> write)
    {
        var buffer = Scratch.Rent();
        write(buffer);
        var hash = Of(buffer.WrittenSpan);
        Scratch.Return(buffer);
        return hash;
    }
}

/// <summary>The named hashes of the hypergraph, each with its own prefix.</summary>
static class Hashes
{
    public static readonly PrefixHash Address = new("QA/hg/addr/v1");
    public static readonly PrefixHash Type = new("QA/hg/type/v1");
    public static readonly PrefixHash Property = new("QA/hg/prop/v1");
    public static readonly PrefixHash Record = new("QA/hg/rec/v1");
    public static readonly PrefixHash Op = new("QA/hg/op/v1");
    public static readonly PrefixHash Batch = new("QA/hg/batch/v1");
    public static readonly PrefixHash Shard = new("QA/hg/shard/v1");
    public static readonly PrefixHash ShardAddress = new("QA/hg/shardid/v1");
    public static readonly PrefixHash Atom = new("QA/hg/atom/v1");
    public static readonly PrefixHash Root = new("QA/hg/root/v2");

    public static Bytes32 Sha256(ReadOnlySpan<byte> data) => JoinedHash.Of(data);

    /// <summary>H("QA/hg/root/v2" || app || shardId u32 || frame u64 || root of the atoms).</summary>
    public static Bytes32 ContentRoot(ShardName shard, Bytes32 atoms, ulong frame) => Root.Of(output =>
    {
        var writer = new CanonicalWriter(output);
        writer.B32(shard.App);
        writer.U32(shard.Number);
        writer.U64(frame);
        writer.B32(atoms);
    });
}
