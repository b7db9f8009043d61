namespace QuilActors.Sandbox.Volumes;

/// <summary>Chooses the objects of a copy for each job of the node. Call it under the store's lock.</summary>
sealed class ObjectSelector(ExtentTable table, SetAsideContent setAside)
{
    IEnumerable<ExtentObject> Stored => table.Objects.Values.Where(static one => !one.IsRebuild);

    /// <param name="known">Those of the manifest that was adopted last.</param>
    public IEnumerable<ExtentObject> Choose(ObjectChoice choice, long bound, List<ExtentObject> known) => choice switch
    {
        ObjectChoice.Lost => Stored.Where(static one => one.IsLost),
        ObjectChoice.Unread => Stored.Where(static one => one.IsUnread),
        ObjectChoice.Unlisted => Stored.Where(one => one.Sequence <= bound)
            .ExceptBy(known.Select(static one => one.Key), static one => one.Key),
        ObjectChoice.Sparse => UpTo(bound, Stored.Where(IsWasteful).OrderBy(LiveBytes),
            static one => one.BytesOf(arePresent: true) + one.BytesOf(arePresent: false)),
        ObjectChoice.Cold => UpTo(bound,
            Stored.Where(static one => one.Extents.Any(static extent => extent.IsPresent)).OrderBy(one => one.Used),
            static one => one.BytesOf(arePresent: true)),
        ObjectChoice.SetAside => UpTo(bound, Stored.Where(AwaitsCheck), static one => one.Bytes.Records),
        ObjectChoice.Unverified => UpTo(bound, Stored.Where(NeedsRereading), static one => one.Bytes.Records),
        ObjectChoice.Unrepaired => table.Objects.Values.Where(one => one.IsRebuild && one.ReadyAtRound <= table.Rounds),
        _ => Stored,
    };

    static IEnumerable<ExtentObject> UpTo(
        long bytes, IEnumerable<ExtentObject> objects, Func<ExtentObject, long> sizeOf)
    {
        foreach (var one in objects.TakeWhile(_ => bytes > 0))
        {
            bytes -= sizeOf(one);
            yield return one;
        }
    }

    static long LiveBytes(ExtentObject source) => source.Extents.Sum(LiveBytes);

    static long LiveBytes(Extent extent)
        => Math.Min(extent.Sum.Blocks * VolumeState.BlockBytes, extent.Inode.Attributes.Size - extent.From);

    /// <summary>Less than half of it is in use, or it is a large one with small files.</summary>
    static bool IsWasteful(ExtentObject source) => !source.IsLost && (2 * LiveBytes(source) < source.Bytes.Records
        || (source.Bytes.Records > 2 * ChunkCutter.SmallBytes && source.Bytes.Records < 4 * source.Extents
            .Where(static one => one.Inode.Attributes.Size <= ChunkCutter.SmallBytes).Sum(LiveBytes)));

    bool AwaitsCheck(ExtentObject source)
        => !(source.IsChecked = source.IsChecked || !source.Extents.Any(setAside.MayHave));

    bool NeedsRereading(ExtentObject source) => !source.IsLost
        && !source.WasVerifiedWithin(ExtentObject.RereadAge, table.Now) && source.BytesOf(arePresent: true) > 0;
}
