namespace QuilActors.Sandbox.Volumes;

/// <summary>Finds extents by comparing stored content with the store's own. It therefore needs no record of what has
/// changed since, and a wrong offer does no harm. Not thread-safe.</summary>
sealed class ExtentMatcher(VolumeStore store)
{
    const int Block = VolumeState.BlockBytes;

    /// <summary>Shorter runs within a file stay dirty, so that scattered writes do not inflate the manifest.</summary>
    const int RunBytesMin = 64 << 10;

    byte[] Local => field ??= new byte[Extent.BytesMax];

    byte[] Stored => field ??= new byte[Extent.BytesMax];

    /// <summary>Makes extents of the dirty blocks in a range that the object has too.</summary>
    public void Index(ExtentObject source, ObjectWrites writes, long id, long from, int length)
    {
        if (store.Find(id) is not { IsOrphan: false, LocalBlocks: > 0 } inode)
            return;
        var size = BlockEditor.BlocksOf(inode.Attributes.Size) * Block;
        length = (int)Math.Clamp(size - from, 0, length);
        if (!IsWorthwhile(0, length))
            return;
        store.ReadLocal(inode, from, Local.AsSpan(0, length));
        writes.Read(id, from, Stored.AsSpan(0, length));
        for (int start = 0, at = 0; at <= length; at += Block)
        {
            if (at < length && !(ExtentTable.Next(inode, from + at)?.From <= from + at)
                && Local.AsSpan(at, Block).SequenceEqual(Stored.AsSpan(at, Block)))
                continue;
            if (IsWorthwhile(start, at) && !store.IsScanWithin(inode, from + start, from + at)
                && VolumeHashes.OfBlocks(id, from + start, Stored.AsSpan(start..at)) is { Blocks: > 0 } sum)
                store.Extents.Add(new(inode, from + start, at - start, sum, Intern(source)) { IsPresent = true });
            start = at + Block;
        }

        bool IsWorthwhile(int start, int end) => end - start >= RunBytesMin || (end > start && from + end == size);
    }

    /// <summary>Replaces the extents in a range with that of a manifest, if it has the same content.</summary>
    /// <param name="canRepair">Set if its object is lost, and the content is here. That then stays as it is.</param>
    /// <returns>The bytes that it has read.</returns>
    public int Adopt(long id, ExtentRecord offered, ExtentObject source, ref bool canRepair)
    {
        var (from, to) = (offered.From, offered.From + offered.Length);
        if (store.Find(id) is not { IsOrphan: false } inode || store.IsScanWithin(inode, from, to))
            return 0;
        var old = ExtentTable.Overlapping(inode, from, to);
        var absent = ExtentTable.Absent(inode, from, to).Aggregate(default(ContentSum), (sum, one) => sum + one.Sum);
        var isSameRange = old is [var only] && (only.From, only.To) == (from, to);
        var (read, isPresent) = (isSameRange ? 0 : offered.Length, absent.Blocks == 0);
        canRepair |= isPresent && ReplayGaps.IsGap(source);
        if (ExtentTable.AbsentAtEdges(inode, from, to) is not []
            || (isSameRange ? old[0].Sum : absent + LocalSum(inode, from, read)) != offered.Sum)
            return read;
        canRepair |= source.IsLost && isPresent;
        // An extent is either present or absent, and only a verified object allows an eviction.
        if (source.IsLost || (!isPresent && absent != offered.Sum) || (isSameRange && old[0].Source.Key == source.Key))
            return read;
        store.Extents.Remove(inode, from, to);
        Invariant.Require(isPresent || old.All(static one => !one.IsPresent), "an adoption evicts nothing");
        store.Extents.Add(new(inode, from, offered.Length, offered.Sum, Intern(source)) { IsPresent = isPresent });
        return read;
    }

    ExtentObject Intern(ExtentObject source) => store.Extents.Intern(source);

    ContentSum LocalSum(Inode inode, long from, int length)
    {
        store.ReadLocal(inode, from, Local.AsSpan(0, length));
        return VolumeHashes.OfBlocks(inode.Id, from, Local.AsSpan(0, length));
    }
}
