using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Files;

namespace QuilActors.Sandbox;

/// <summary>What an archive is unpacked for: one user's files, the root of a container, or a read-only bind in one.
/// </summary>
enum ArchiveUse { Plain, Image, Bound }

/// <summary>A node's unpacked archives, each in a folder named by its hash. Thread-safe.</summary>
/// <remarks>Syncing thousands of files would be slow, so they are kept only until the machine restarts. Until then,
/// <see cref="TreeCheck"/> compares them with their checksums.</remarks>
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
            if (Path.GetFileName(path) is var name && IsKey(name) && File.Exists(path + TreeSums.Suffix))
                _archives[name] = new(time.GetTimestamp(), new(Now));
            else
                FileTree.Delete(path);
        }
        foreach (var file in Directory.GetFiles(_folder).Where(one => !Path.Exists(Path.ChangeExtension(one, null))))
            File.Delete(file);
    }

    public Func<string, (long Free, long Total)> DiskOf { get; init; } = FileTree.DiskOf;

    public DiskFaults? DiskFaults { get; init; }

    /// <summary>Runs a check where the files of containers can be read.</summary>
    public Func<TreeCheck, TreeChecked> CheckOwned { get; init; } = static check => check.Run();

    /// <summary>Ends the processes that run from a damaged archive.</summary>
    public Func<string, Task> StopUsersAsync { get; init; } = static _ => Task.CompletedTask;

    TimeSpan Now => _time.GetElapsedTime(0);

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

    public static bool IsKey(string text) => IsHash(text is [OwnersMark, .. var rest] ? rest : text);

    public bool IsDamaged(string key) => File.Exists(PathOf(key) + TreeCheck.DamageSuffix);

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
            await DiscardIfDamagedAsync(key, pin.Checks, pin.Checks.WantsFullCheck(Now) ? new(target) : null);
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

    /// <summary>Discards an unpacked archive if it is damaged.</summary>
    /// <param name="slice">Null for all of it.</param>
    public async Task VerifyAsync(string key, TreeCheck? slice = null)
    {
        using var pin = Hold(key);
        await pin.Turn.WaitAsync();
        try
        {
            await DiscardIfDamagedAsync(key, pin.Checks, slice ?? new(PathOf(key)));
        }
        finally
        {
            pin.Turn.Release();
        }
    }

    /// <summary>Verifies the next slices of the archives that are in use. A start waits only for a suspect slice.
    /// </summary>
    public async Task ScrubAsync()
    {
        List<KeyValuePair<string, Cached>> due;
        lock (_archives)
            due = [.. _archives.Where(pair => pair.Value.Users > 0 && pair.Value.Checks.Due <= Now)];
        due.RemoveAll(pair => !Directory.Exists(PathOf(pair.Key)));
        var budget = CheckSchedule.StepBytes;
        foreach (var (key, archive) in due.OrderBy(pair => pair.Value.Checks.Due).TakeWhile(_ => budget > 0))
        {
            var slice = new TreeCheck(PathOf(key), archive.Checks.Next, budget);
            var result = await CheckAsync(key, slice);
            archive.Checks.OnSlice(result, Now);
            budget -= result.Cost;
            if (result.IsDamaged || IsDamaged(key))
                await VerifyAsync(key, slice);
        }
    }

    /// <summary>After repeated failures of a process, its archives are verified before the next start.</summary>
    public void Suspect(string key)
    {
        lock (_archives)
            _archives.GetValueOrDefault(key)?.Checks.OnFailure();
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

    /// <summary>Deletes an archive, unless it is in use. It blocks.</summary>
    public bool Discard(string key)
    {
        Cached? archive;
        lock (_archives)
            archive = _archives.GetValueOrDefault(key);
        return archive is not null && TryDelete(key, archive, TimeSpan.Zero);
    }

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
            DeleteNotes(hash);
            _archives.Remove(hash);
        }
        FileTree.Delete(trash);
        return true;
    }

    public void Dispose() => _unpacking.Dispose();

    static bool IsHash(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);

    static Refusal NoHash(string text) => new(IProcessSandbox.InvalidArchive, $"'{text}' is not a SHA-256 hash");

    bool IsIdle(Cached archive, TimeSpan time) => archive.Users == 0 && _time.GetElapsedTime(archive.Used) >= time;

    string TemporaryPath() => Path.Join(_folder, $"temporary-{Guid.NewGuid():N}");

    Pin Hold(string hash)
    {
        lock (_archives)
        {
            var archive = _archives[hash] = _archives.GetValueOrDefault(hash)
                ?? new(_time.GetTimestamp(), new(Now));
            archive.Users++;
            return new(this, archive);
        }
    }

    void DeleteNotes(string key)
    {
        File.Delete(PathOf(key) + TreeSums.Suffix);
        File.Delete(PathOf(key) + TreeCheck.DamageSuffix);
    }

    async Task<TreeChecked> CheckAsync(string key, TreeCheck check)
    {
        try
        {
            return await Blocking.RunAsync(() => key[0] == OwnersMark ? CheckOwned(check) : check.Run());
        }
        catch (Exception fault) when (fault is Refusal || FileTree.IsFileError(fault))
        {
            // A check that cannot run, as for lack of descriptors, must not keep the app from starting.
            return new(IsDamaged: false, Next: 0, Cost: 0);
        }
    }

    /// <summary>The caller has the archive's turn.</summary>
    /// <param name="check">Null to look only whether another process has found damage.</param>
    async Task DiscardIfDamagedAsync(string key, CheckSchedule checks, TreeCheck? check)
    {
        if (!Directory.Exists(PathOf(key)))
            return;
        var began = Now;
        if (check is not null && (await CheckAsync(key, check)).IsDamaged)
            await File.WriteAllBytesAsync(PathOf(key) + TreeCheck.DamageSuffix, []);
        if (check is { CostMax: long.MaxValue })
            checks.OnFullCheck(began, Now);
        if (!IsDamaged(key))
            return;
        DiskFaults?.Note("the unpacked files of an app");
        await StopUsersAsync(key);
        var trash = TemporaryPath();
        Directory.Move(PathOf(key), trash);
        await Blocking.RunAsync(() => FileTree.Delete(trash));
        DeleteNotes(key);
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
            List<uint> sums = [];
            await source.ReadAsync(
                archive, async content => sums = await TreeSums.CopyAsync(content, file, cancel), cancel);
            await Blocking.RunAsync(() => RequireSame(file, sums));
            await Blocking.RunAsync(() => Extract(file, Path.Join(temporary, "files"), use, setOwners, cancel));
            var key = KeyOf(archive.Sha256, use);
            DeleteNotes(key);
            File.Move(Path.Join(temporary, "files" + TreeSums.Suffix), PathOf(key) + TreeSums.Suffix);
            Directory.Move(Path.Join(temporary, "files"), PathOf(key));
        }
        finally
        {
            _unpacking.Release();
            await Blocking.RunAsync(() => FileTree.Delete(temporary));
        }
    }

    void RequireSame(FileStream archive, List<uint> sums)
    {
        archive.Position = 0;
        if (TreeSums.Copy(archive, Stream.Null).SequenceEqual(sums))
            return;
        DiskFaults?.Note("a downloaded archive");
        throw new IOException("this node's disk has returned wrong bytes for it; check that disk");
    }

    void Extract(
        FileStream archive, string folder, ArchiveUse use, Action<TreeOwners>? setOwners, CancellationToken cancel)
    {
        var tree = new TreeWriter(folder, _owner) { IsContainer = setOwners is not null, Sums = new() };
        var written = archive.Length;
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
        tree.Sums.Save(folder + TreeSums.Suffix);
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

    sealed class Cached(long used, CheckSchedule checks)
    {
        public CheckSchedule Checks => checks;

        public SemaphoreSlim Turn { get; } = new(1);

        public long Used { get; set; } = used;

        public int Users { get; set; }

        public long? Bytes { get; set; }
    }

    sealed class Pin(ArchiveCache cache, Cached archive) : IDisposable
    {
        /// <summary>Held while the archive is unpacked.</summary>
        public SemaphoreSlim Turn => archive.Turn;

        public CheckSchedule Checks => archive.Checks;

        public void Dispose()
        {
            lock (cache._archives)
                (archive.Users, archive.Used) = (archive.Users - 1, cache._time.GetTimestamp());
        }
    }
}
