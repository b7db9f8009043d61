using System.Globalization;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Query;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Lsm;

/// <summary>The LSM directory of one shard: its numbered files and its manifest.</summary>
sealed class LsmDirectory : ILsmFiles
{
    const string Ending = ".atoms";
    const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Less obsolete space is not worth a full garbage collection.</summary>
    internal const long ReclaimedBytesMin = 2 << 20;

    readonly Lock _gate = new();
    readonly string _folder;
    readonly Action _onDamage;

    // These references keep the finalizers from deleting the files that a manifest lists.
    IReadOnlyList<IAtomFile> _confirmed = [];
    IReadOnlyList<IAtomFile>? _proposed;
    LsmManifest? _found;
    long _numbers;
    bool _isClosed;

    public LsmDirectory(string folder, Action onDamage, StorageKey? key = null)
    {
        (_folder, _onDamage, Key) = (folder, onDamage, key);
        if (!Directory.Exists(folder))
            return;
        Try(() => _found = ReadManifest() is { } bytes ? LsmManifest.Read(bytes, Find) : null);
        _confirmed = _found?.Files ?? [];
        foreach (var file in _confirmed)
            ((SortedRunFile)file).Own();
        var kept = _confirmed.Select(file => PathOf(file.Number)).Append(_found is null ? "" : ManifestPath);
        Try(() => Directory.GetFiles(folder).Except(kept).ToList().ForEach(File.Delete));
    }

    public StorageKey? Key { get; }

    /// <summary>Finalizers delete the obsolete files, but an idle node may never collect its garbage.</summary>
    public Action Reclaim { get; init; } = static () => ThreadPool.QueueUserWorkItem(static _ => GC.Collect());

    public bool IsDiscarded { get; private set; }

    static ReadOnlySpan<byte> ManifestLabel => "shelves/2"u8;

    string ManifestPath => Path.Combine(_folder, "list");

    string NextPath => Path.Combine(_folder, "list.next");

    public LsmManifest? TakeFound() => Interlocked.Exchange(ref _found, null);

    public IAtomOutput Create() => Writing(() =>
    {
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(_folder);
        else Directory.CreateDirectory(_folder, OwnerOnly);
        var number = ++_numbers;
        return new SortedRunOutput(new SortedRunFile(this, number, PathOf(number), FileMode.CreateNew));
    });

    public void Propose(LsmManifest list)
    {
        var (files, bytes) = (list.Files, list.ToArray());
        foreach (var file in files)
            ((SortedRunFile)file).Sync();
        using var next = Writing(() =>
        {
            File.Delete(NextPath);
            return File.OpenHandle(NextPath, FileMode.CreateNew, FileAccess.Write);
        });
        RandomAccess.Write(next, Key?.Encrypt(bytes, ManifestLabel) ?? bytes, 0);
        DiskSyncs.Sync(next);
        lock (_gate)
            _proposed = files;
    }

    // If a power failure undoes the rename, recovery finds the previous manifest or no usable one.
    public void Confirm()
    {
        lock (_gate)
        {
            if (_proposed is null || _isClosed || IsDiscarded)
                return;
            Try(() => File.Move(NextPath, ManifestPath, overwrite: true));
            (_confirmed, _proposed) = (_proposed, null);
            Try(ReclaimIfMostlyObsolete);
        }
    }

    public void Discard()
    {
        lock (_gate)
        {
            if (!_isClosed)
                Try(() => File.Delete(ManifestPath));
            IsDiscarded = true;
        }
    }

    public Task<T> RunAsync<T>(Func<T> work) => OwnThread.Run(work);

    public void Dispose()
    {
        lock (_gate)
            _isClosed = true;
    }

    /// <summary>Deletes a file that has no readers left. Once the directory is closed, that name may belong to the
    /// shard's next incarnation, so the check and the deletion are atomic.</summary>
    public void Delete(long number)
    {
        lock (_gate)
        {
            if (!_isClosed)
                Try(() => File.Delete(PathOf(number)));
        }
    }

    public InvalidDataException Damaged(string path, Exception? cause)
    {
        lock (_gate)
        {
            var isNews = !IsDiscarded && !_isClosed;
            Discard();
            if (isNews)
                _onDamage();
        }
        var state = cause is IOException ? "cannot be read" : "is damaged";
        return new InvalidDataException($"{path} {state}; its shard will be rebuilt from the journal", cause);
    }

    /// <summary>Ignores I/O errors. They cost only a journal replay, or disk space until the next start.</summary>
    public static void Try(Action work)
    {
        try
        {
            work();
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
        }
    }

    void ReclaimIfMostlyObsolete()
    {
        var stored = new DirectoryInfo(_folder).EnumerateFiles("*" + Ending).Sum(static file => file.Length);
        if (stored >= ReclaimedBytesMin + 4 * _confirmed.Sum(static file => file.Length))
            Reclaim();
    }

    T Writing<T>(Func<T> work)
    {
        lock (_gate)
        {
            try
            {
                return _isClosed ? throw new IOException("the shard has stopped") : work();
            }
            catch (UnauthorizedAccessException fault)
            {
                throw new IOException(fault.Message, fault);
            }
        }
    }

    byte[]? ReadManifest()
    {
        var stored = File.ReadAllBytes(ManifestPath);
        return Key is null ? stored : Key.Decrypt(stored, ManifestLabel);
    }

    SortedRunFile? Find(long number, long length)
    {
        _numbers = Math.Max(_numbers, number);
        return new SortedRunFile(this, number, PathOf(number), FileMode.Open) is var file && file.Length == length
            ? file
            : null;
    }

    string PathOf(long number) => Path.Combine(_folder, number.ToString(CultureInfo.InvariantCulture) + Ending);
}
