namespace QuilActors.Host.Apps;

static class MachineMemory
{
    /// <summary>What further processes could use without swapping, within the limit of the node's container. It is
    /// unlimited if Linux does not tell.</summary>
    public static long Available()
    {
        var fields = ReadLines("/proc/meminfo").Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        var machine = fields.FirstOrDefault(line => line is ["MemAvailable:", _, "kB"]) is { } found
            && long.TryParse(found[1], out var kibibytes) ? kibibytes << 10 : long.MaxValue;
        return ReadLines("/sys/fs/cgroup/memory.max") is [var text] && long.TryParse(text, out var container)
            ? Math.Min(machine, container) : machine;
    }

    static string[] ReadLines(string path) => File.Exists(path) ? File.ReadAllLines(path) : [];
}
