using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Detects edits in an app's folder. It polls, which also works on network and container mounts.</summary>
sealed class ProjectWatcher(string folder)
{
    const int RepeatsMax = 3;

    /// <summary>The files at the last deploy and at the last poll.</summary>
    HashSet<Stamp> _handled = [], _polled = [];

    /// <summary>The files that changed during the last build.</summary>
    HashSet<string> _outputs = [];

    /// <summary>The files that were edited between builds.</summary>
    readonly HashSet<string> _sources = [];

    int _repeats;
    bool _mustRepeat = true;

    /// <summary>From the last valid app.conf.</summary>
    public AppManifest? Manifest { get; set; }

    /// <summary>What a process app leaves out. Setting it takes the files as they are now for deployed.</summary>
    public IgnoreRules? Ignored
    {
        get;
        set
        {
            field = value;
            if (value is not null)
                _handled = _polled = Scan();
        }
    }

    /// <summary>True once for each change, when the files have stayed the same between two polls.</summary>
    public bool Poll()
    {
        var previous = _polled;
        _polled = Scan();
        if (!_mustRepeat && (!_polled.SetEquals(previous) || _polled.SetEquals(_handled)))
            return false;
        if (!_mustRepeat)
        {
            _repeats = 0;
            _sources.UnionWith(_polled.Except(_handled).Select(static stamp => stamp.Path));
        }
        (_handled, _mustRepeat) = (_polled, false);
        return true;
    }

    /// <summary>Keeps a build's output from starting builds forever. If a file was modified that is not a known
    /// output, the user may have saved it meanwhile, so the next poll reports a change.</summary>
    public void OnBuildEnded()
    {
        var after = Scan();
        var changed = after.Except(_handled).Select(static stamp => stamp.Path).ToHashSet();
        _mustRepeat = _handled.Select(static stamp => stamp.Path).Intersect(changed)
            .Any(path => _sources.Contains(path) || !_outputs.Contains(path));
        if (_mustRepeat && ++_repeats > RepeatsMax)
        {
            // The build itself rewrites these files, as a formatter does.
            _sources.ExceptWith(changed);
            _mustRepeat = false;
        }
        (_handled, _outputs) = (after, changed);
    }

    HashSet<Stamp> Scan()
    {
        try
        {
            return [.. new ProjectFiles(folder, Manifest)
                .List(path => Ignored?.Omits(path, isFolder: true) != true && IsReadable(path))
                .Where(one => Ignored?.Omits(one.Path, isFolder: false) != true)
                .Where(static one => Path.GetExtension(one.Path) != ".log" && one.File.Exists)
                .Select(static one => new Stamp(one.Path, one.File.Length, one.File.LastWriteTimeUtc))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A folder disappeared during the scan. The next poll sees the result.
            return _polled;
        }
    }

    bool IsReadable(string path) => Directory.EnumerateFileSystemEntries(
        Path.Combine(folder, path), "*", new EnumerationOptions { AttributesToSkip = 0 }).Any();

    sealed record Stamp(string Path, long Length, DateTime Modified);
}
