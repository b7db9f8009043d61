namespace QuilActors.Sandbox;

/// <summary>One sandbox's child of the operator's cgroup (v2). The kernel then enforces the memory limit, and shares
/// the processors equally between sandboxes.</summary>
sealed class Cgroup(string parent, string sandboxId)
{
    readonly string _folder = Path.Join(parent, $"quil-{sandboxId}");

    public bool RanOutOfMemory => File.Exists($"{_folder}/memory.events")
        && File.ReadLines($"{_folder}/memory.events").Any(line => line.Split(' ') is ["oom_kill", not "0"]);

    /// <summary>Creates the cgroup, and returns a plan whose command joins it first.</summary>
    /// <exception cref="Refusal">The parent is not usable.</exception>
    public LaunchPlan Apply(LaunchPlan plan, bool isBackground = false)
    {
        try
        {
            var available = File.ReadAllText($"{parent}/cgroup.controllers").Split();
            if (!available.Contains("memory"))
                throw new IOException("it has no memory controller");
            File.WriteAllText($"{parent}/cgroup.subtree_control",
                available.Contains("cpu") ? "+memory +cpu" : "+memory");
            Directory.CreateDirectory(_folder);
            File.WriteAllText($"{_folder}/memory.max", $"{plan.MemoryBytes}");
            File.WriteAllText($"{_folder}/memory.oom.group", "1");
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
        return plan with { Command = [.. join, _folder, .. plan.Command] };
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
}
