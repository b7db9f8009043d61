namespace QuilActors.Protocols.Services.Apps;

/// <summary>A folder of a sandbox with files that the app has written, and that end with the sandbox.</summary>
/// <param name="Example">The path of one of them.</param>
/// <param name="Service">Null for the app's own processes.</param>
sealed record WrittenFolder(string Path, string Example, string? Service = null)
{
    /// <summary>The id of the instance that has reported it.</summary>
    public long Instance { get; init; }
}
