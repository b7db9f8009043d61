namespace QuilActors.Sandbox.Volumes;

/// <summary>The extents that a replay should have changed, but whose objects are lost. Each then names an object that
/// never exists, so only its own range fails. Their sums are unknown until the replay ends. Not thread-safe.</summary>
sealed class ReplayGaps(VolumeStore store)
{
    const string Suffix = ".changed";
    const int Block = VolumeState.BlockBytes;

    readonly List<Extent> _open = [];

    /// <summary>While this holds, the store's checksum is not that of the log.</summary>
    public bool AreOpen => _open.Exists(IsInUse);

    public static bool IsGap(ExtentObject source) => source.Key.EndsWith(Suffix, StringComparison.Ordinal);

    public bool IsOpen(Extent extent) => _open.Count > 0 && IsGap(extent.Source) && _open.Contains(extent);

    /// <summary>Fetches an absent extent that a replay changes, or makes it a gap.</summary>
    /// <returns>Empty for a gap.</returns>
    /// <exception cref="Refusal">The disk has damaged dirty content. Only the log before this record has
    /// it.</exception>
    public ReadOnlySpan<byte> Load(Extent absent)
    {
        if (absent.Source.IsRebuild)
            throw new Refusal(IVolumeExtents.WrongBytes, UnreadableExtentException.WrongBytes);
        try
        {
            return IsOpen(absent) ? [] : store.Extents.Load(absent);
        }
        catch (UnreadableExtentException unreadable) when (unreadable.IsFinal)
        {
            _open.Add(GiveUp(absent, absent.Source.Key + (IsGap(absent.Source) ? "" : Suffix), absent.Source.Sequence));
            return [];
        }
    }

    /// <summary>Makes a damaged block that the history cannot rebuild lost, so that another copy may supply it.
    /// </summary>
    public void GiveUp(Extent unrepaired) => GiveUp(unrepaired, $"lost/{unrepaired.Inode.Id}{Suffix}", sequence: 0);

    /// <summary>Gives the gaps sums that add up to the log's checksum. Those are the true ones if there is only one
    /// gap, or if an earlier copy has them all. Otherwise no content matches them.</summary>
    /// <param name="earlier">For each earlier copy, the sum that it has in the range of an extent.</param>
    public void Close(DatabaseImage image, IEnumerable<Func<Extent, ContentSum>> earlier)
    {
        _open.RemoveAll(static one => !IsInUse(one));
        if (!earlier.Any(sumOf => TryAssign(image, sumOf)))
        {
            TryAssign(image, static one => one.Sum with { Hash = ~one.Sum.Hash });
            TryAssign(image, one => one.Sum + Lacking(store.Settle()));
        }
        _open.Clear();

        ContentSum Lacking(VolumeState own) => new((image.Bytes - own.Bytes) / Block, image.Checksum ^ own.Checksum);
    }

    static bool IsInUse(Extent extent) => extent.Source.Extents.Contains(extent);

    Extent GiveUp(Extent absent, string key, long sequence)
        => store.ReplaceAbsent(absent, absent.Sum, store.Extents.Intern(new(key, sequence) { IsLost = true }));

    bool TryAssign(DatabaseImage image, Func<Extent, ContentSum> sumOf)
    {
        for (var index = 0; index < _open.Count; index++)
        {
            var (gap, sum) = (_open[index], sumOf(_open[index]));
            // An extent without blocks would read as zeros.
            sum = sum with { Blocks = Math.Clamp(sum.Blocks, 1, gap.Length / Block) };
            _open[index] = store.ReplaceAbsent(gap, sum, gap.Source);
        }
        return store.Settle().ToImage() == image;
    }
}
