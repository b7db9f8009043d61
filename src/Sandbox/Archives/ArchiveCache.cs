using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Files;

namespace QuilActors.Sandbox;

/// <summary>What an archive is unpacked for: one user's files, the root of a container, or a read-only bind in one.
/// </summary>
enum ArchiveUse { Plain, Image, Bound }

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

    const char OwnersMark = 'o';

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
            if (Path.GetFileName(path) is var name && IsKey(name))
                _archives[name] = new(time.GetTimestamp());
            else
                FileTree.Delete(path);
        }
    }

    public Func<string, (long Free, long Total)> DiskOf { get; init; } = FileTree.DiskOf;

    /// <summary>Names an unpacked archive. The number changes with the way that ids and modes are given.</summary>
    /// <remarks>Without the mark, whoever uploaded the hashed text as an archive would get another app's image.
    /// </remarks>
    public static string KeyOf(string hash, ArchiveUse use) => !IsHash(hash) ? throw NoHash(hash)
        : use == ArchiveUse.Plain ? hash : OwnersMark + Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{hash} 3 {use} {SubordinateIds.OfThisProcess.First}")));

    /// <summary>For a mount that has an archive. That of a writable bind is only copied.</summary>
    public static string KeyOf(ServiceMount mount)
        => KeyOf(mount.Archive!.Sha256, mount.Kind == MountKind.Project ? ArchiveUse.Bound : ArchiveUse.Plain);

    /// <summary>What the cache in a folder has unpacked of these archives. It blocks.</summary>
    public static long SizeIn(string root, IEnumerable<string> hashes) => (
        from folder in Directory.Exists(root) ? Directory.GetDirectories(root) : []
        from hash in hashes.Where(IsHash).Distinct()
        from use in Enum.GetValues<ArchiveUse>()
        select FileTree.Size(Path.Join(folder, KeyOf(hash, use)))).Sum();

    public string PathOf(string key) => IsKey(key) ? Path.Join(_folder, key) : throw NoHash(key);

    /// <inheritdoc cref="IProcessSandbox.UnpackAsync"/>
    public Task UnpackAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
        => UnpackAsync(archive, source, ArchiveUse.Plain, setOwners: null, cancel);

    /// <param name="setOwners">Null if one user owns all files.</param>
    public async Task UnpackAsync(
        AppFile archive, IAppArchives source, ArchiveUse use, Action<TreeOwners>? setOwners, CancellationToken cancel)
    {
        var key = KeyOf(archive.Sha256, use);
        var target = PathOf(key);
        using var pin = Hold(key);
        await pin.Turn.WaitAsync(cancel);
        try
        {
            if (!Directory.Exists(target))
                await DownloadAsync(archive, source, use, setOwners, cancel);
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

    /// <inheritdoc cref="IProcessSandbox.ShrinkArchivesAsync"/>
    public long Shrink(long bytes, IEnumerable<string> kept)
    {
        var spared = kept.Where(IsHash).SelectMany(_ => Enum.GetValues<ArchiveUse>(), KeyOf).ToHashSet();
        List<KeyValuePair<string, Cached>> unused;
        lock (_archives)
            unused = [.. _archives.Where(pair => pair.Value.Users == 0).OrderBy(pair => pair.Value.Used)];
        var left = 0L;
        foreach (var (key, archive) in unused.Where(one => !spared.Contains(one.Key) && Path.Exists(PathOf(one.Key))))
        {
            var size = archive.Bytes ??= FileTree.Size(PathOf(key));
            if (bytes > 0 && TryDelete(key, archive, IdleMinWhenFull))
                bytes -= size;
            else
                left += size;
        }
        return left;
    }

    void Evict(TimeSpan idleMin)
    {
        List<KeyValuePair<string, Cached>> idle;
        lock (_archives)
            idle = [.. _archives.Where(pair => IsIdle(pair.Value, idleMin)).OrderByDescending(pair => pair.Value.Used)];
        var room = DiskOf(_folder).Free < IProcessSandbox.BytesMax ? 0 : IdleBytesMax;
        foreach (var (hash, archive) in idle)
        {
            room -= archive.Bytes ??= FileTree.Size(PathOf(hash));
            TryDelete(hash, archive, room < 0 ? idleMin : IdleMax);
        }
    }

    bool TryDelete(string hash, Cached archive, TimeSpan idleMin)
    {
        var trash = TemporaryPath();
        lock (_archives)
        {
            if (_archives.GetValueOrDefault(hash) != archive || !IsIdle(archive, idleMin))
                return false;
            if (Directory.Exists(PathOf(hash)))
                Directory.Move(PathOf(hash), trash);
            _archives.Remove(hash);
        }
        FileTree.Delete(trash);
        return true;
    }

    public void Dispose() => _unpacking.Dispose();

    static bool IsHash(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);

    static bool IsKey(string text) => IsHash(text is [OwnersMark, .. var rest] ? rest : text);

    static Refusal NoHash(string text) => new(IProcessSandbox.InvalidArchive, $"'{text}' is not a SHA-256 hash");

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
        AppFile archive, IAppArchives source, ArchiveUse use, Action<TreeOwners>? setOwners, CancellationToken cancel)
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
            await Blocking.RunAsync(() => Extract(file, Path.Join(temporary, "files"), use, setOwners, cancel));
            Directory.Move(Path.Join(temporary, "files"), PathOf(KeyOf(archive.Sha256, use)));
        }
        finally
        {
            _unpacking.Release();
            await Blocking.RunAsync(() => FileTree.Delete(temporary));
        }
    }

    void Extract(
        FileStream archive, string folder, ArchiveUse use, Action<TreeOwners>? setOwners, CancellationToken cancel)
    {
        var (tree, written) = (new TreeWriter(folder, _owner) { IsContainer = setOwners is not null }, archive.Length);
        var owners = setOwners is null ? null
            : new TreeOwners(Path.GetFullPath(folder), SubordinateIds.OfThisProcess.RangeFor(_owner), [], []);
        foreach (var entry in ArchiveEntry.ReadAll(archive))
        {
            cancel.ThrowIfCancellationRequested();
            RequireSpace(entry.Length, written);
            tree.Add(entry);
            owners?.Add(entry, use);
            written += Math.Max(entry.Length, FileTree.BlockBytes);
        }
        tree.DateDirectories();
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
