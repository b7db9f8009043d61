using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Files;

namespace QuilActors.Sandbox;

/// <summary>A node's unpacked archives, each in a folder named by its hash. Thread-safe.</summary>
/// <remarks>Syncing thousands of files would be slow, so they are trusted only until the machine restarts.</remarks>
[SupportedOSPlatform("linux")]
sealed class ArchiveCache : IDisposable
{
    public const long IdleBytesMax = 4L << 30;

    /// <summary>An unused archive is kept at least for the first time, and at most for the second.</summary>
    public static readonly TimeSpan IdleMin = TimeSpan.FromMinutes(20), IdleMax = TimeSpan.FromDays(7);

    /// <summary>Replaces <see cref="IdleMin"/> when an app cannot start otherwise.</summary>
    public static readonly TimeSpan IdleMinWhenFull = TimeSpan.FromMinutes(1);

    readonly Dictionary<string, Cached> _archives = [];
    readonly SemaphoreSlim _unpacking = new(2);
    readonly string _folder;
    readonly int? _owner;
    readonly TimeProvider _time;

    /// <summary>Blocks while it deletes what cannot be trusted.</summary>
    public ArchiveCache(string root, int? owner, TimeProvider time)
    {
        var boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        (_folder, _owner, _time) = (Path.Join(root, $"{boot}-{owner ?? 0}"), owner, time);
        Directory.CreateDirectory(_folder);
        foreach (var other in Directory.GetDirectories(root).Where(path => path != _folder))
            FileTree.Delete(other);
        foreach (var path in Directory.GetDirectories(_folder))
        {
            if (Path.GetFileName(path) is var name && IsHash(name))
                _archives[name] = new(time.GetTimestamp());
            else
                FileTree.Delete(path);
        }
    }

    public Func<string, (long Free, long Total)> DiskOf { get; init; } = FileTree.DiskOf;

    /// <summary>Stands for an archive's hash where it is unpacked with its owners. The number changes with the
    /// way that ids and modes are given.</summary>
    public static string KeyWithOwners(string hash) => Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{hash} 2 {SubordinateIds.OfThisProcess.First}")));

    public string PathOf(string hash) => IsHash(hash) ? Path.Join(_folder, hash)
        : throw new Refusal(IProcessSandbox.InvalidArchive, $"'{hash}' is not a SHA-256 hash");

    /// <inheritdoc cref="IProcessSandbox.UnpackAsync"/>
    public Task UnpackAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
        => UnpackAsync(archive, source, setOwners: null, cancel);

    /// <param name="setOwners">Null if one user owns all files.</param>
    public async Task UnpackAsync(
        AppFile archive, IAppArchives source, Action<TreeOwners>? setOwners, CancellationToken cancel)
    {
        var key = setOwners is null ? archive.Sha256 : KeyWithOwners(archive.Sha256);
        var target = PathOf(key);
        using var pin = Hold(key);
        await pin.Turn.WaitAsync(cancel);
        try
        {
            if (!Directory.Exists(target))
                await DownloadAsync(archive, source, target, setOwners, cancel);
        }
        catch (InvalidDataException fault)
        {
            throw new Refusal(IProcessSandbox.InvalidArchive, $"cannot unpack {archive.Path}: {fault.Message}");
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            throw new Refusal(Refusal.Unavailable, $"cannot unpack {archive.Path}: {fault.Message}");
        }
        finally
        {
            pin.Turn.Release();
        }
    }

    /// <summary>Keeps an unpacked archive from eviction until the result is disposed.</summary>
    public IDisposable Use(string hash)
    {
        lock (_archives)
        {
            return Directory.Exists(PathOf(hash)) ? Hold(hash)
                : throw new Refusal(Refusal.Unavailable, $"the archive {hash} is not unpacked on this node");
        }
    }

    /// <summary>Deletes unused archives, the least recently used first. It blocks.</summary>
    public void Evict() => Evict(IdleMin);

    void Evict(TimeSpan idleMin)
    {
        List<KeyValuePair<string, Cached>> idle;
        lock (_archives)
            idle = [.. _archives.Where(pair => IsIdle(pair.Value, idleMin)).OrderByDescending(pair => pair.Value.Used)];
        var room = DiskOf(_folder).Free < IProcessSandbox.BytesMax ? 0 : IdleBytesMax;
        foreach (var (hash, archive) in idle)
        {
            room -= archive.Bytes ??= FileTree.Size(PathOf(hash));
            var trash = TemporaryPath();
            lock (_archives)
            {
                if (_archives.GetValueOrDefault(hash) != archive || !IsIdle(archive, room < 0 ? idleMin : IdleMax))
                    continue;
                if (Directory.Exists(PathOf(hash)))
                    Directory.Move(PathOf(hash), trash);
                _archives.Remove(hash);
            }
            FileTree.Delete(trash);
        }
    }

    public void Dispose() => _unpacking.Dispose();

    static bool IsHash(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);

    bool IsIdle(Cached archive, TimeSpan time) => archive.Users == 0 && _time.GetElapsedTime(archive.Used) >= time;

    string TemporaryPath() => Path.Join(_folder, $"temporary-{Guid.NewGuid():N}");

    Pin Hold(string hash)
    {
        lock (_archives)
        {
            var archive = _archives[hash] = _archives.GetValueOrDefault(hash) ?? new(_time.GetTimestamp());
            archive.Users++;
            return new(this, archive);
        }
    }

    async Task DownloadAsync(
        AppFile archive, IAppArchives source, string target, Action<TreeOwners>? setOwners, CancellationToken cancel)
    {
        var temporary = TemporaryPath();
        await _unpacking.WaitAsync(cancel);
        try
        {
            Directory.CreateDirectory(temporary);
            await Blocking.RunAsync(Evict);
            await Blocking.RunAsync(() => RequireSpace(archive.Size, written: 0));
            // It is stored first, so that nothing is parsed before its hash is verified.
            await using var file = File.Create(Path.Join(temporary, "archive"));
            await source.ReadAsync(archive, content => content.CopyToAsync(file, cancel), cancel);
            await Blocking.RunAsync(() => Extract(file, Path.Join(temporary, "files"), setOwners, cancel));
            Directory.Move(Path.Join(temporary, "files"), target);
        }
        finally
        {
            _unpacking.Release();
            await Blocking.RunAsync(() => FileTree.Delete(temporary));
        }
    }

    void Extract(FileStream archive, string folder, Action<TreeOwners>? setOwners, CancellationToken cancel)
    {
        var (tree, written) = (new TreeWriter(folder, _owner) { IsContainer = setOwners is not null }, archive.Length);
        var owners = setOwners is null ? null
            : new TreeOwners(Path.GetFullPath(folder), SubordinateIds.OfThisProcess.RangeFor(_owner), []);
        foreach (var entry in ArchiveEntry.ReadAll(archive))
        {
            cancel.ThrowIfCancellationRequested();
            RequireSpace(entry.Length, written);
            tree.Add(entry);
            owners?.Add(entry);
            written += Math.Max(entry.Length, FileTree.BlockBytes);
        }
        setOwners?.Invoke(owners!);
    }

    /// <param name="written">Of this archive. The policy's allowance for a small app is for all its files. A
    /// large image must leave more, so that it stops no other app.</param>
    void RequireSpace(long bytes, long written)
    {
        if (Fits())
            return;
        Evict(IdleMinWhenFull);
        if (!Fits())
            throw new Refusal(IProcessSandbox.NoSpace, "the node's disk has no room for the app's files; free some");

        bool Fits()
        {
            var (free, total) = DiskOf(_folder);
            return bytes <= IProcessSandbox.BytesMax - written
                ? written + bytes <= DiskPolicy.SpareBytes(DiskUse.ExistingData, (free + written, total))
                : bytes <= free - DiskPolicy.ReserveOf(DiskUse.Pieces, total);
        }
    }

    sealed class Cached(long used)
    {
        public SemaphoreSlim Turn { get; } = new(1);

        public long Used { get; set; } = used;

        public int Users { get; set; }

        public long? Bytes { get; set; }
    }

    sealed class Pin(ArchiveCache cache, Cached archive) : IDisposable
    {
        /// <summary>Held while the archive is unpacked.</summary>
        public SemaphoreSlim Turn => archive.Turn;

        public void Dispose()
        {
            lock (cache._archives)
                (archive.Users, archive.Used) = (archive.Users - 1, cache._time.GetTimestamp());
        }
    }
}
