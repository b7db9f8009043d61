using System.Runtime.Versioning;

namespace QuilActors.Sandbox;

/// <summary>Shows its limits to a container that has no cgroup, in the files of both versions of cgroups.</summary>
[SupportedOSPlatform("linux")]
static class LimitFiles
{
    public const string Path = "/sys/fs/cgroup";

    /// <summary>In the sandbox's folder.</summary>
    public const string Folder = $"{LaunchPlan.SharedMemory}/limits";

    public static void Write(LaunchPlan plan)
    {
        var (tree, memory) = (new TreeWriter(Folder, owner: null), $"{plan.MemoryBytes}");
        var (threads, period) = ($"{plan.OwnThreads ?? plan.Threads}", $"{LaunchPlan.PeriodMicroseconds}");
        (string Name, string Value)[] files =
        [
            ("cgroup.controllers", "cpuset cpu io memory pids"),
            ("cpu.max", plan.Quota() is { } quota ? $"{quota} {period}" : $"max {period}"),
            ("memory.max", memory), ("memory.high", "max"), ("memory.swap.max", "0"), ("pids.max", threads),
            ("memory/memory.limit_in_bytes", memory), ("memory/memory.soft_limit_in_bytes", memory),
            ("pids/pids.max", threads), ("cpu/cpu.cfs_quota_us", $"{plan.Quota() ?? -1}"),
            ("cpu/cpu.cfs_period_us", period),
        ];
        foreach (var folder in (string[])["", "cpu", "memory", "pids"])
            tree.Add(new(folder, EntryKind.Directory, ArchiveEntry.Executable, default));
        foreach (var (name, value) in files)
            tree.AddFile(name, value + '\n');
    }
}
