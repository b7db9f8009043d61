using System.Globalization;
using System.Runtime.Versioning;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Keeps each app's copy in a folder that is named by its serial.</summary>
/// <param name="createMount">Throws a <see cref="Refusal"/> with the cause and the remedy.</param>
/// <param name="spareBytes">The free disk space beyond the node's reserve.</param>
[SupportedOSPlatform("linux")]
sealed class VolumeFiles(string root, Func<Task<FuseMount>> createMount, Func<long> spareBytes)
    : IVolumeFiles, IAsyncDisposable
{
    const string Temporary = "temporary";

    /// <summary>By folder: its open copy, and when it can be used again.</summary>
    readonly Dictionary<string, (VolumeFile? File, Task Free)> _folders = [];
    readonly Task _leftoversDeleted = Task.Run(() => FileTree.Delete(Path.Join(root, Temporary)));
    bool _canMount, _isDisposed;

    /// <summary>Gets the folder of a copy before it is opened, to put back what a stopping node has encrypted.
    /// </summary>
    public Action<string>? BeforeOpen { get; init; }

    /// <summary>For <see cref="OpenConfined"/>.</summary>
    public IProcessSandbox? Sandbox { get; init; }

    public bool HasCopy(long serial) => Directory.Exists($"{root}/{serial}") && Directory.EnumerateFileSystemEntries(
        $"{root}/{serial}").Any(static path => Path.GetFileName(path) != VolumeServer.LockFile);

    public bool HasPlainCopy(long serial) => new SetAsideContent($"{root}/{serial}").IsProtected;

    public void KeepCopy(long serial) => LastCopies.Mark($"{root}/{serial}", isLastCopy: true);

    public async Task<string?> FindProblemAsync(CancellationToken cancel)
    {
        try
        {
            if (!_canMount)
                await TryMountAsync().WaitAsync(cancel);
            _canMount = true;
            return null;
        }
        catch (Refusal refusal)
        {
            return refusal.Message;
        }
    }

    public IVolumeFile Open(long serial) => Open(serial.ToString(CultureInfo.InvariantCulture), isTemporary: false);

    public IVolumeFile OpenTemporary() => Open($"{Temporary}/{Guid.NewGuid():N}", isTemporary: true);

    public IVolumeFile OpenConfined() => Open($"{Temporary}/{Guid.NewGuid():N}", isTemporary: true,
        Sandbox ?? throw new InvalidOperationException("a confined copy needs a sandbox"));

    public Task DeleteAsync(Func<long, bool> isRemoved)
    {
        var stored = (Directory.Exists(root) ? Directory.GetDirectories(root) : []).Select(Path.GetFileName);
        lock (_folders)
        {
            var removed = stored.OfType<string>().Union(_folders.Keys)
                .Where(name => long.TryParse(name, CultureInfo.InvariantCulture, out var serial) && isRemoved(serial))
                .ToList();
            foreach (var name in removed)
                _folders[name] = (null, DeleteAfterAsync(Close(name), name));
            return Task.WhenAll(removed.Select(name => _folders[name].Free));
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_folders)
        {
            _isDisposed = true;
            return new(Task.WhenAll(_folders.Keys.Select(Close)));
        }
    }

    async Task TryMountAsync()
    {
        var mount = await createMount();
        mount.Device.Dispose();
        mount.Remove();
    }

    VolumeFile Open(string name, bool isTemporary, IProcessSandbox? sandbox = null)
    {
        var folder = Path.GetFullPath(Path.Join(root, name));
        lock (_folders)
        {
            if (_isDisposed)
                throw new DatabaseException(DatabaseFault.Closed, "the node is stopping");
            foreach (var (unused, _) in _folders.Where(static one => one.Value.Free.IsCompleted).ToList())
                _folders.Remove(unused);
            var free = PrepareAfterAsync(Close(name), folder);
            HelperClient helper = new(folder, !isTemporary, free, spareBytes, sandbox);
            var file = new VolumeFile(folder, helper, createMount);
            _folders[name] = (file, sandbox is not null ? DeleteConfinedAfterAsync(file.Ended, folder)
                : isTemporary ? DeleteAfterAsync(file.Ended, name) : file.Ended);
            return file;
        }
    }

    Task PrepareAfterAsync(Task closed, string folder) => Task.Run(async () =>
    {
        await closed;
        BeforeOpen?.Invoke(folder);
    });

    Task Close(string name)
    {
        if (!_folders.TryGetValue(name, out var use))
            return _leftoversDeleted;
        use.File?.Dispose();
        return use.Free;
    }

    /// <summary>Nothing in the folder is trusted, not even a mark.</summary>
    static Task DeleteConfinedAfterAsync(Task closed, string folder) => Task.Run(async () =>
    {
        await closed;
        await Blocking.RunAsync(() => FileTree.Delete(folder));
    });

    /// <summary>The checkpoint goes first, in case the node ends meanwhile.</summary>
    Task DeleteAfterAsync(Task closed, string name) => Task.Run(async () =>
    {
        await closed;
        var folder = Path.Join(root, name);
        if (LastCopies.IsMarked(folder))
            return;
        new CheckpointFile(folder).Delete();
        await Blocking.RunAsync(() => FileTree.Delete(folder));
    });
}

/// <summary>For a node that does not run on Linux.</summary>
sealed class NoVolumeFiles : IVolumeFiles
{
    const string Problem = "volumes need Linux; use a node there";

    public Task<string?> FindProblemAsync(CancellationToken cancel) => Task.FromResult<string?>(Problem);

    public IVolumeFile Open(long serial) => OpenTemporary();

    public IVolumeFile OpenConfined() => OpenTemporary();

    public IVolumeFile OpenTemporary() => throw new Refusal(IVolumeFiles.Unsupported, Problem);

    public Task DeleteAsync(Func<long, bool> isRemoved) => Task.CompletedTask;
}
