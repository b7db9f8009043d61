using System.Runtime.Versioning;

namespace QuilActors.Sandbox;

/// <summary>One sandbox's child of the operator's cgroup (v2). The kernel then enforces the limits on memory and
/// threads, and shares the processors equally between sandboxes.</summary>
sealed class Cgroup(string parent, string sandboxId)
{
    readonly string _folder = Path.Join(parent, $"quil-{sandboxId}");

    public bool RanOutOfMemory => HasEvent("oom_kill");

    /// <summary>False if the kernel has killed it for the limit of all apps, or of the machine.</summary>
    public bool ReachedOwnLimit => HasEvent("oom");

    public static bool LimitsProcessors(string? parent) => parent is not null
        && File.Exists($"{parent}/cgroup.controllers")
        && File.ReadAllText($"{parent}/cgroup.controllers").Split().Contains("cpu");

    /// <summary>What its limit leaves, if the kernel drops its caches. It is unlimited without one.</summary>
    public static long FreeBytesOf(string? parent)
    {
        if (parent is null || !File.Exists($"{parent}/memory.max")
            || !long.TryParse(File.ReadAllText($"{parent}/memory.max"), out var limit)
            || !long.TryParse(File.ReadAllText($"{parent}/memory.current"), out var used))
            return long.MaxValue;
        return limit - used + File.ReadLines($"{parent}/memory.stat").Sum(line
            => line.Split(' ') is ["active_file" or "inactive_file" or "slab_reclaimable", var text]
                && long.TryParse(text, out var bytes) ? bytes : 0);
    }

    /// <summary>Creates the cgroup, and returns a plan whose command joins it first.</summary>
    /// <exception cref="Refusal">The parent is not usable.</exception>
    [SupportedOSPlatform("linux")]
    public LaunchPlan Apply(LaunchPlan plan, bool isBackground = false)
    {
        try
        {
            var available = File.ReadAllText($"{parent}/cgroup.controllers").Split();
            if (!available.Contains("memory"))
                throw new IOException("it has no memory controller");
            File.WriteAllText($"{parent}/cgroup.subtree_control",
                string.Join(' ', available.Intersect(["cpu", "memory", "pids"]).Select(name => $"+{name}")));
            Directory.CreateDirectory(_folder);
            File.WriteAllText($"{_folder}/memory.max", $"{plan.MemoryBytes + UncountedBytes(plan)}");
            var threads = plan.OwnThreads ?? plan.Threads;
            if (available.Contains("pids"))
                File.WriteAllText($"{_folder}/pids.max", $"{threads + BubblewrapPlan.SpareThreads}");
            if (plan.Quota() is { } quota && available.Contains("cpu"))
                File.WriteAllText($"{_folder}/cpu.max", $"{quota} {LaunchPlan.PeriodMicroseconds}");
            File.WriteAllText($"{_folder}/memory.oom.group", "1");
            if (plan.Nesting is not null)
                File.WriteAllText($"{_folder}/cgroup.max.descendants", "0");
            if (isBackground && available.Contains("cpu"))
                File.WriteAllText($"{_folder}/cpu.weight", "1");
            if (File.Exists($"{_folder}/memory.swap.max"))
                File.WriteAllText($"{_folder}/memory.swap.max", "0");
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            throw new Refusal(Refusal.Unavailable, $"cannot use {parent} ({fault.Message}); quil.apps.cgroup must "
                + "name a cgroup (v2) that is delegated to the node's user and has no processes of its own");
        }
        var join = AppProcess.Shell("""echo 0 > "$0/cgroup.procs" && exec "$@" """);
        if (plan.Container is null)
            return plan with { Command = [.. join, _folder, .. plan.Command] };
        // A container reads its limits there. While runc runs, the usual path is read-only.
        Directory.CreateDirectory(Path.Join(plan.Folder, LaunchPlan.Cgroup));
        File.SetUnixFileMode(_folder, ArchiveEntry.Executable);
        return plan with
        {
            Binds = new(plan.Binds) { [LaunchPlan.Cgroup] = _folder },
            Command = [.. join, $"{LaunchPlan.Stage}/{LaunchPlan.Cgroup}", .. plan.Command],
        };
    }

    public void Delete()
    {
        try
        {
            Directory.Delete(_folder);
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            // It was never created, or went with its parent.
        }
    }

    /// <summary>The kernel counts every tmpfs, but without strict isolation none is part of the limit.</summary>
    static long UncountedBytes(LaunchPlan plan) => plan.IsStrict ? 0 : plan.Container?.Mounts
        .Where(mount => mount.Kind == MountKind.Tmpfs).Sum(mount => mount.SizeBytes ?? plan.MemoryBytes)
        ?? ContainerSpec.DefaultSharedMemoryBytes;

    bool HasEvent(string kind) => File.Exists($"{_folder}/memory.events") && File.ReadLines($"{_folder}/memory.events")
        .Any(line => line.Split(' ') is [var name, not "0"] && name == kind);
}
