namespace QuilActors.Host.Servers;

/// <summary>Finds a library of the system that an update has replaced while this process runs, as needrestart does.
/// The package keeps that program from restarting all servers at once, so the health must ask for it. Thread-safe.
/// </summary>
sealed class ReplacedLibraries(TimeProvider time, string maps = "/proc/self/maps")
{
    const string Deleted = " (deleted)";

    static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    volatile Result? _last;

    /// <returns>The file name of one of them; null if there is none.</returns>
    public string? Find()
    {
        if (_last is not { } last || (last.Name is null && time.GetElapsedTime(last.Time) >= Interval))
            _last = last = new(time.GetTimestamp(), File.Exists(maps) ? FirstIn(File.ReadLines(maps)) : null);
        return last.Name;
    }

    static string? FirstIn(IEnumerable<string> lines) => (
        from line in lines
        where line.EndsWith(Deleted, StringComparison.Ordinal) && line.Contains('/')
        let path = line[line.IndexOf('/')..^Deleted.Length]
        where path.Split('/') is ["", "usr" or "lib" or "lib64", .., var name] && name.Split('.').Contains("so")
        select Path.GetFileName(path)).FirstOrDefault();

    sealed record Result(long Time, string? Name);
}
