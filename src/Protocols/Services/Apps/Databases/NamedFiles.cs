namespace QuilActors.Protocols.Services.Apps;

/// <summary>The paths of the first of some files of a volume, as the app sees them.</summary>
/// <param name="Count">Of all those files.</param>
sealed record NamedFiles(IReadOnlyList<string> Paths, int Count)
{
    const int ShownMax = 10;

    /// <summary>A list for a message.</summary>
    public override string ToString() => string.Join(", ", Paths.Take(ShownMax).Select(AppPaths.Quote))
        + (Count - Math.Min(Paths.Count, ShownMax) is > 0 and var more ? $" and {more} more" : "");
}
