using System.Buffers;
using System.Buffers.Binary;
using QuilActors.Protocols.Hypergraph.Lsm;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The last journal event that an LSM manifest includes.</summary>
/// <param name="Number">The event's sequence number.</param>
/// <param name="Hash">Distinguishes it from the event with that number in a different journal.</param>
/// <param name="Stale">The number of ops up to this event that no snapshot covers.</param>
/// <param name="SavedAtoms">The number of atoms in the newest snapshot.</param>
readonly record struct JournalMark(long Number, Bytes32 Hash, long Stale, int SavedAtoms);

/// <summary>An LSM manifest: the key ranges and sorted runs of a fully flushed shard, from which recovery can start.
/// Everything in it can be rebuilt from the journal.</summary>
/// <param name="Mark">The journal position at the time of the flush.</param>
/// <param name="Past">The snapshot header: the log ends, without ops.</param>
/// <param name="Atoms">The map that <see cref="LsmWriter"/> returned.</param>
sealed record LsmManifest(JournalMark Mark, ShardSnapshot Past, AtomMap Atoms)
{
    /// <summary>Increase this when the format of packed atoms, sorted runs or the manifest changes. A manifest of
    /// another version is ignored, and the shard is rebuilt from its journal.</summary>
    const int Version = 1;

    const byte Nothing = 0, Branch = 1, Shelf = 2;

    public IReadOnlyList<IAtomFile> Files => [.. Atoms.Top.Parts(-1).OfType<AtomRange>()
        .SelectMany(static shelf => shelf.Runs).Select(static layer => layer.File).Distinct()];

    /// <param name="bytes">The output of <see cref="ToArray"/>, possibly corrupt.</param>
    /// <param name="open">Opens a file by number and length; returns null if no file matches.</param>
    /// <returns>Null if the manifest is unusable.</returns>
    public static LsmManifest? Read(ReadOnlySpan<byte> bytes, Func<long, long, IAtomFile?> open)
    {
        var reader = new CanonicalReader(bytes);
        // Sorted runs use the machine's byte order, so the version does too.
        if (Checksum.Of(bytes) != 0 || !reader.Raw(sizeof(int)).SequenceEqual(BitConverter.GetBytes(Version)))
            return null;
        var mark = new JournalMark(reader.I64(), reader.B32(), reader.I64(), (int)reader.U32());
        var isRead = ShardSnapshot.TryRead(reader.Bytes(int.MaxValue).ToArray(), out var past);
        var words = AtomDictionary.Read(ref reader);
        var files = reader.List(ushort.MaxValue, 2 * sizeof(long), (ref r) => open(r.I64(), r.I64()));
        return isRead && !files.Contains(null)
            ? new LsmManifest(mark, past!, new AtomMap(Read(ref reader, 0, files!), words))
            : null;
    }

    public byte[] ToArray()
    {
        var output = new ArrayBufferWriter<byte>(1024 + Atoms.Count);
        var writer = new CanonicalWriter(output);
        writer.Raw(BitConverter.GetBytes(Version));
        writer.I64(Mark.Number);
        writer.B32(Mark.Hash);
        writer.I64(Mark.Stale);
        writer.U32((uint)Mark.SavedAtoms);
        writer.Bytes(Past.ToArray());
        Atoms.Words.Write(writer);
        List<IAtomFile> files = [.. Files];
        writer.Count(files.Count);
        foreach (var file in files)
        {
            writer.I64(file.Number);
            writer.I64(file.Length);
        }
        Write(writer, Atoms.Top, files);
        writer.U32(BinaryPrimitives.ReverseEndianness(Checksum.Of(output.WrittenSpan)));
        return output.WrittenSpan.ToArray();
    }

    static void Write(CanonicalWriter writer, AtomNode node, List<IAtomFile> files)
    {
        writer.U8(node is AtomBranch ? Branch : node is AtomRange ? Shelf : Nothing);
        if (node is AtomBranch branch)
        {
            Write(writer, branch.Low, files);
            Write(writer, branch.High, files);
            return;
        }
        Invariant.Require(
            ((node as AtomRange)?.Memtable ?? node) is AtomBucket { Entries: 0 }, "all atoms are flushed");
        if (node is not AtomRange shelf)
            return;
        foreach (var count in (ReadOnlySpan<int>)[shelf.Count, shelf.Counts.Statements, shelf.Counts.MayBeGone])
            writer.U32((uint)count);
        writer.B32(shelf.KnownRoot ?? default);
        writer.Count(shelf.Runs.Length);
        foreach (var layer in shelf.Runs)
        {
            writer.U16((ushort)files.IndexOf(layer.File));
            writer.I64(layer.Offset);
            writer.U32((uint)layer.Rows);
            writer.U32((uint)layer.EntryBytes);
            writer.U32(layer.TagsSum);
            writer.U32(layer.LeavesSum);
        }
    }

    static AtomNode Read(ref CanonicalReader reader, int bit, IAtomFile[] files)
    {
        switch (reader.U8())
        {
            case Branch:
                return new AtomBranch(Read(ref reader, bit + 1, files), Read(ref reader, bit + 1, files), bit);
            case Shelf:
                var counts = new AtomCounts((int)reader.U32(), (int)reader.U32(), (int)reader.U32());
                var root = reader.B32();
                var layers = reader.List(files.Length, 1, (ref r)
                    => new SortedRun(files[r.U16()], r.I64(), (int)r.U32(), (int)r.U32(), r.U32(), r.U32()));
                return new AtomRange(layers, AtomBucket.Empty, counts) { KnownRoot = root.IsZero ? null : root };
            default:
                return AtomBucket.Empty;
        }
    }
}
