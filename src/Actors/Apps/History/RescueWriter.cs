using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Which damage the restore of a volume accepts.</summary>
enum RescueMode
{
    None,

    /// <summary>A log can have a wrong one where an app wrote into a block that the disk had damaged. The
    /// records are intact, so the replay has every acknowledged write.</summary>
    WrongChecksum,

    /// <summary>Also objects of the log that no member has. Their changes are left out.</summary>
    LostChanges,
}

/// <param name="Lost">See <see cref="RescueWriter.Lost"/>.</param>
sealed record RescueResult(NamedFiles Doubtful, IReadOnlyList<(long First, long Last)> Lost)
{
    const int ShownMax = 10;

    /// <summary>Null if no change was left out.</summary>
    public string? Warning => Lost is [] ? null : "changes of these positions are lost, so a file that only they have "
        + "changed is missing or older, and cannot be named: "
        + string.Join(", ", Lost.Take(ShownMax).Select(static one
            => one.First == one.Last ? $"{one.First}" : $"{one.First} to {one.Last}"))
        + (Lost.Count > ShownMax ? $" and {Lost.Count - ShownMax} more" : "");
}

/// <summary>Lets the restore of a volume go on to the end of a damaged log, so that one fault does not cost all later
/// writes. It has the copy note the files that may be affected.</summary>
sealed class RescueWriter(IPageWriter inner, IVolumeFile file, RescueMode mode) : IPageWriter
{
    (long Blocks, ulong Checksum) _difference;
    bool _hasJustSkipped;

    public bool HasMetDamage { get; private set; }

    /// <summary>The ranges of positions whose changes are incomplete.</summary>
    public SortedSet<(long First, long Last)> Lost { get; } = [];

    public DatabaseImage Image => inner.Image;

    public bool SkipsLost => mode == RescueMode.LostChanges;

    public bool HasGaps => inner.HasGaps;

    public bool ChecksBulk => true;

    public Task BeginBulkAsync(BatchObjects batch) => inner.BeginBulkAsync(batch);

    public Task CloseGapsAsync(DatabaseImage image) => inner.CloseGapsAsync(image);

    public Task WriteAsync(DatabaseImage image, ReadOnlyMemory<byte> chunk) => inner.WriteAsync(image, chunk);

    public void OnSkipped(long first, long last)
    {
        Lost.Add((first, last));
        (HasMetDamage, _hasJustSkipped) = (true, true);
    }

    public async Task<bool> AcceptsAsync(DatabaseImage logged)
    {
        var before = _difference;
        _difference = (Image.PageCount - logged.PageCount, Image.Checksum ^ logged.Checksum);
        HasMetDamage |= _difference != default;
        await file.JudgeWritesAsync(
            _hasJustSkipped ? Doubt.Changed : _difference != before ? Doubt.Written : Doubt.None);
        _hasJustSkipped = false;
        return Lost.Count > 0 || (Image.Kind, Image.Files) == (logged.Kind, logged.Files);
    }

    public void Dispose() => inner.Dispose();
}
