namespace QuilActors.Protocols.Services.Apps;

/// <summary>Passes the files that a process has written outside its volumes from one sandbox to the next. Thread-safe.
/// </summary>
sealed class KeptFiles
{
    readonly Lock _lock = new();
    TaskCompletionSource? _holder;
    volatile string? _folder;
    bool _isDiscarded;

    /// <summary>Where the last sandbox has left them; null if there are none.</summary>
    public string? Folder => _folder;

    /// <summary>Where that sandbox had the folder.</summary>
    public string MountPoint { get; set; } = ProcessSpec.ImageRoot;

    /// <summary>Is called by a sandbox that has ended, and releases the one before it.</summary>
    /// <param name="folder">Null if the next one is to start with the image's files.</param>
    /// <returns>Completes when the caller may delete its folder.</returns>
    public Task HoldAsync(string? folder)
    {
        lock (_lock)
        {
            _holder?.SetResult();
            _folder = _isDiscarded ? null : folder;
            _holder = _folder is null ? null : new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _holder?.Task ?? Task.CompletedTask;
        }
    }

    /// <summary>Also applies to a sandbox that still runs.</summary>
    public void Discard()
    {
        lock (_lock)
        {
            _holder?.SetResult();
            (_holder, _folder, _isDiscarded) = (null, null, true);
        }
    }
}
