using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Detects changes since a recovery point, with the same result on every member and after a restart. It is the
/// xor of the hashes of all atoms and rows, except those that an idle account or a recovery point writes.</summary>
sealed class AccountFingerprint
{
    /// <summary>An unchanged shard is not read again. The keys are weak, since a map keeps LSM files alive.</summary>
    readonly ConditionalWeakTable<AtomMap, StrongBox<UInt128>> _shards = [];
    readonly ConditionalWeakTable<RowNode, StrongBox<UInt128>> _sections = [];

    public UInt128 Of(AccountAtoms atoms, Rows rows, ReadOnlySpan<byte> rootAccessKey)
    {
        var others = rows.Sections.Aggregate(Combine([Hashes.Sha256(rootAccessKey)]),
            (sum, section) => sum ^ _sections.GetValue(section, Scan).Value);
        return atoms.Shards.Aggregate(others, (sum, shard) => sum ^ _shards.GetValue(shard, Scan).Value);
    }

    static StrongBox<UInt128> Scan(AtomMap shard) => new(Combine(shard.All()
        .Where(static atom => !AccountAtoms.IsBookkeeping(atom))
        .Select(static atom => atom.ViewHash(AccountAtoms.Rules) ?? Bytes32.Zero)));

    static StrongBox<UInt128> Scan(RowNode section) => new(Combine(section.Scan(0)
        .Where(static row => PortableRows.Includes(row) && !PortableRows.IsBookkeeping(row))
        .Select(static row => Hashes.Sha256(Fields.Join(writer => Row.WriteAll(writer, [row]))))));

    static UInt128 Combine(IEnumerable<Bytes32> hashes) => hashes.Aggregate(
        UInt128.Zero, static (sum, hash) => sum ^ BinaryPrimitives.ReadUInt128BigEndian(hash.ToArray()));
}
