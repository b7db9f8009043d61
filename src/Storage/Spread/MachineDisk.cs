using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Spread;

/// <summary>The blob store of one of a node's machines.</summary>
/// <param name="name">Unique among the node's machines, and the same after a restart.</param>
/// <param name="store">The store, local or remote.</param>
sealed class MachineDisk(string name, IBlobStore store)
{
    readonly ulong _seed = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    public string Name { get; } = name;

    public IBlobStore Store { get; } = store;

    /// <summary>Ranks the disks for a blob by rendezvous hashing, so adding or removing a disk moves only the blobs
    /// that belong on it.</summary>
    public static MachineDisk[] OrderFor(Bytes32 hash, IReadOnlyList<MachineDisk> disks)
    {
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        hash.CopyTo(bytes);
        var blob = BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]);
        var order = new MachineDisk[disks.Count];
        var draws = new ulong[disks.Count];
        for (var i = 0; i < order.Length; i++)
            (order[i], draws[i]) = (disks[i], ~Mix(blob ^ disks[i]._seed));
        Array.Sort(draws, order);
        return order;
    }

    // The finalizer of SplitMix64: each bit of the input changes half of the output.
    static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
