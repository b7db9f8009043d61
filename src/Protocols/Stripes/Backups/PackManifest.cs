using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The root of a scheduled backup. It names every pack that the backup needs, and no other backup.</summary>
/// <param name="MissingBlocks">Blocks that the members could not read.</param>
/// <param name="Origin">The time of the backup from which its network was restored, in milliseconds; or 0.</param>
sealed record PackManifest(RecoveryHeader Header, IReadOnlyList<PackEntry> Packs, long MissingBlocks, long Origin)
{
    public long Bytes => Packs.Sum(static pack => (long)pack.Bytes);

    public long Losses => MissingBlocks + Header.Point.OmittedObjects;

    public static PackManifest Read(ref CanonicalReader reader) => new(RecoveryHeader.Read(ref reader),
        reader.List(int.MaxValue, sizeof(uint), PackEntry.Read), reader.I64(), reader.I64());

    public StoredBackupView ToView(BackupRunId run) => new($"{run}", Header.Point, Bytes, Losses);

    public void Write(CanonicalWriter writer)
    {
        Header.Write(writer);
        writer.Count(Packs.Count);
        foreach (var pack in Packs)
            pack.Write(writer);
        writer.I64(MissingBlocks);
        writer.I64(Origin);
    }
}

/// <summary>A pack, as one backup uses it.</summary>
/// <param name="Count">The number of its items.</param>
/// <param name="Verified">The number of the last backup that read all of it.</param>
sealed record PackEntry(string Name, bool HasBlocks, int Bytes, int Count, ulong Verified)
{
    /// <summary>The target's tag for the verified bytes; empty if it has none.</summary>
    public string Tag { get; init; } = "";

    /// <summary>A bit for each item, set if the backup includes it.</summary>
    public byte[] Used { get; init; } = new byte[(Count + 7) / 8];

    /// <summary>The share of <see cref="Bytes"/> that those items take.</summary>
    public int UsedBytes { get; init; }

    public static PackEntry Read(ref CanonicalReader reader)
        => new(reader.Text(int.MaxValue), reader.Flag(), (int)reader.U32(), (int)reader.U32(), reader.U64())
        {
            Tag = reader.Text(int.MaxValue),
            Used = reader.Bytes(int.MaxValue).ToArray(),
            UsedBytes = (int)reader.U32(),
        };

    public bool Uses(int item) => (Used[item / 8] & (1 << (item % 8))) != 0;

    public PackEntry WithAllUsed()
        => this with { Used = [.. Enumerable.Repeat(byte.MaxValue, Used.Length)], UsedBytes = Bytes };

    public void Write(CanonicalWriter writer)
    {
        writer.Text(Name);
        writer.Flag(HasBlocks);
        writer.Count(Bytes);
        writer.Count(Count);
        writer.U64(Verified);
        writer.Text(Tag);
        writer.Bytes(Used);
        writer.Count(UsedBytes);
    }
}

/// <summary>A block, or an item of a <see cref="RecoverySegment"/>.</summary>
/// <param name="Digest">The first half of its SHA-256.</param>
readonly record struct PackItem(UInt128 Digest, ReadOnlyMemory<byte> Data);

/// <summary>The start of a pack, which says what it contains.</summary>
sealed record PackContents(bool HasBlocks, IReadOnlyList<(UInt128 Digest, int Bytes)> Items)
{
    const int ItemBytes = RecoverySegment.DigestBytes + sizeof(uint);

    public static int SizeOf(int items) => sizeof(byte) + sizeof(uint) + (items * ItemBytes);

    public static PackContents Read(ref CanonicalReader reader)
        => new(reader.Flag(), reader.List(int.MaxValue, ItemBytes, static (ref r) => (r.U128(), (int)r.U32())));

    public void Write(CanonicalWriter writer)
    {
        writer.Flag(HasBlocks);
        writer.Count(Items.Count);
        foreach (var (digest, bytes) in Items)
        {
            writer.U128(digest);
            writer.Count(bytes);
        }
    }
}
