using System.Diagnostics;
using QuilActors.Protocols.Files;

namespace QuilActors.Sandbox;

/// <summary>Measures one sandbox against its limits. Create it before the command starts. Thread-safe.</summary>
/// <param name="keptBytes">What it had written before its restart, which still counts.</param>
sealed class LimitWatch(LaunchPlan plan, long keptBytes, Action<SandboxUsage> report)
{
    // A fall in free space by this much causes a measurement at once, since a disk can fill within a second.
    const long SuddenBytes = DiskPolicy.ReserveBytes / 4;

    // A sandbox that has written less is not blamed for a full disk.
    const long HarmlessBytes = DiskPolicy.SmallAppBytes;

    // Measuring many files takes at most one part in this many of a processor.
    const int RestFactor = 50;

    const int WarningPercent = 80;

    static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    readonly Lock _turn = new();
    readonly Stopwatch _clock = Stopwatch.StartNew();
    readonly long _initialBytes = plan.Writable.Sum(FileTree.Size) - keptBytes;
    readonly long _reserveBytes = DiskPolicy.ReserveOf(DiskUse.NewData, FileTree.DiskOf(plan.Writable[0]).Total);
    readonly long _totalBytes = FileTree.DiskOf(plan.Writable[0]).Total;
    TimeSpan _due, _diskDue;
    long _freeBytes, _diskBytes = keptBytes, _diskBytesMax;
    string? _diskWarning;
    ProcessTable? _measured;

    /// <summary>The first limit that was exceeded.</summary>
    public ProcessExit? Violation { get; private set; }

    public void CheckIfDue(int group)
    {
        lock (_turn)
        {
            var isFilling = _freeBytes - FreeBytes() > SuddenBytes;
            if (!isFilling && (_clock.Elapsed < _due || ProcessTable.Recent() == _measured))
                return;
            _measured = ProcessTable.Recent();
            Violation ??= Check(_measured.Of(group), isFilling || _clock.Elapsed >= _diskDue);
        }
    }

    public void CheckNow(int group)
    {
        lock (_turn)
            Violation ??= Check(ProcessTable.Read().Of(group), includesDisk: true);
    }

    ProcessExit? Check(List<ProcessTable.Entry> members, bool includesDisk)
    {
        _due = _clock.Elapsed + Interval;
        var earlierBytes = _diskBytes;
        if (includesDisk)
            MeasureDisk(members);
        var memory = MeasureMemory(members);
        var threads = members.Sum(one => one.Threads);
        report(new(memory, _diskBytes, threads, new(members.Sum(one => one.ProcessorTime.Ticks)))
        {
            DiskWarning = _diskWarning,
        });

        return threads > plan.Threads ? plan.Exceeded(ExitCause.ProcessLimit, 1)
            : memory > plan.MemoryBytes ? plan.Exceeded(ExitCause.MemoryLimit, 1)
            : _diskBytes > _diskBytesMax ? plan.Exceeded(ExitCause.DiskLimit, 1)
            : _freeBytes < _reserveBytes && _diskBytes > Math.Max(earlierBytes, HarmlessBytes)
                ? new(ExitCause.DiskLimit, 1, "kept writing while the node's disk had less than "
                    + $"{_reserveBytes >> 20} MiB free; free some space there")
            : null;
    }

    long MeasureMemory(List<ProcessTable.Entry> members)
    {
        var files = TmpfsBytes();
        var rough = files + members.Sum(one => one.ResidentBytes());
        return rough <= plan.MemoryBytes ? rough : members.Sum(one => one.ProportionalBytes())
            + Math.Max(0, files - members.Sum(one => one.SharedBytes()));
    }

    /// <summary>Each tmpfs of a container is also mounted at a numbered folder.</summary>
    long TmpfsBytes()
    {
        const string folder = $"{LaunchPlan.Stage}/{LaunchPlan.SharedMemory}";
        if (plan is not { IsStrict: true, IsIsolated: true, Container: not { IsExec: true } })
            return 0;
        try
        {
            var mounts = plan.Container is null ? [folder]
                : Directory.GetDirectories(folder).Where(path => Path.GetFileName(path).All(char.IsAsciiDigit));
            return mounts.Select(FileTree.DiskOf).Sum(disk => disk.Total - disk.Free);
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            // The sandbox has ended, and the node has deleted its folder.
            return 0;
        }
    }

    void MeasureDisk(List<ProcessTable.Entry> members)
    {
        var began = _clock.Elapsed;
        _freeBytes = FreeBytes();
        var deleted = members.SelectMany(one => one.DeletedFiles(IsInVolume)).DistinctBy(file => file.Inode)
            .Sum(file => file.Bytes);
        var (total, largest) = (0L, (Bytes: deleted, Place: "deleted files that are still open"));
        foreach (var (root, path) in plan.Writable.Zip(plan.WritablePaths))
        {
            total += FileTree.Size(root, (folder, bytes) =>
            {
                if (bytes > largest.Bytes)
                    largest = (bytes, Path.GetFullPath(Path.GetRelativePath(root, folder), path));
            });
        }
        var written = Math.Max(0, total - _initialBytes) + deleted;
        _diskBytesMax = DiskLimits.Now(plan.DiskBytes, written, _diskBytes, (_freeBytes, _totalBytes));
        _diskBytes = written;
        _diskWarning = _diskBytes < _diskBytesMax / 100 * WarningPercent ? null
            : $"has written {_diskBytes >> 20} MiB outside volumes, and is killed at {_diskBytesMax >> 20} MiB; "
                + $"the largest part is in {FileTree.Printable(largest.Place)}; log to standard output, use a volume, "
                + (plan.DiskBytes < DiskLimits.Unlimited ? "or raise limits.disk or quil.apps.disk" : "or free space");
        _diskDue = began + (_clock.Elapsed - began) * RestFactor;
    }

    /// <summary>A volume has its own limit, and asking it could block.</summary>
    bool IsInVolume(string path) => plan.VolumeBinds.Values.Any(mount => FileTree.Contains(mount.Path, path))
        || plan.Container?.Mounts.Any(mount => FileTree.Contains(mount.Path, path)) == true;

    long FreeBytes()
    {
        try
        {
            return FileTree.FreeBytes(plan.Writable[0]);
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            // The sandbox has ended, and the node has deleted its folder.
            return _freeBytes;
        }
    }
}
