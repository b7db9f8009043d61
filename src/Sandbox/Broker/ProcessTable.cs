using System.Diagnostics;
using System.Globalization;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>A snapshot of <c>/proc</c>. Whatever cannot be read, as for a process that has ended, counts as zero.
/// </summary>
sealed class ProcessTable
{
    /// <summary>Measurements use the node's share of the processors, so a snapshot lasts this many times as long as it
    /// took. Otherwise an app with thousands of processes could starve the node.</summary>
    const int RestFactor = 10;

    static readonly TimeSpan AgeMax = TimeSpan.FromMilliseconds(500);
    static readonly Lock Reading = new();
    static ProcessTable? _latest;
    static TimeSpan _rest;

    readonly long _taken = Stopwatch.GetTimestamp();
    readonly ILookup<int, Entry> _byParent, _byGroup;

    ProcessTable(List<Entry> all)
        => (_byParent, _byGroup) = (all.ToLookup(one => one.Parent), all.ToLookup(one => one.Group));

    /// <summary>A snapshot that all sandboxes share. Only one of them reads the next, however long that takes.
    /// </summary>
    public static ProcessTable Recent()
    {
        lock (Reading)
        {
            if (_latest is { } latest && Stopwatch.GetElapsedTime(latest._taken) < AgeMax + _rest)
                return latest;
            var began = Environment.CpuUsage.TotalTime;
            var table = Read();
            _rest = (Environment.CpuUsage.TotalTime - began) * RestFactor;
            return table;
        }
    }

    public static ProcessTable Read()
        => _latest = new([.. Directory.EnumerateDirectories("/proc").Select(Parse).OfType<Entry>()]);

    /// <summary>The processes of a group, and their descendants.</summary>
    public List<Entry> Of(int group)
    {
        var members = _byGroup[group].ToList();
        for (var at = 0; at < members.Count; at++)
            members.AddRange(_byParent[members[at].Id].Where(child => child.Group != group));
        return members;
    }

    static Entry? Parse(string folder)
    {
        const int millisecondsPerTick = 10;
        if (!int.TryParse(Path.GetFileName(folder), out var id) || Text($"{folder}/stat") is not { Length: > 0 } stat)
            return null;
        // The name in parentheses may contain anything.
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        return new(id, Parent: (int)Field(4), Group: (int)Field(5), Threads: (int)Field(20),
            TimeSpan.FromMilliseconds((Field(14) + Field(15) + Field(16) + Field(17)) * millisecondsPerTick),
            Started: Field(22), IsZombie: fields[0] == "Z" && Field(20) <= 1);

        // Numbered as in proc_pid_stat(5).
        long Field(int number) => long.Parse(fields[number - 3], CultureInfo.InvariantCulture);
    }

    static string Text(string path) => Try(() => File.ReadAllText(path), "");

    static T Try<T>(Func<T> read, T otherwise)
    {
        try
        {
            return read();
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            return otherwise;
        }
    }

    public sealed record Entry(
        int Id, int Parent, int Group, int Threads, TimeSpan ProcessorTime, long Started, bool IsZombie)
    {
        /// <summary>The memory that no file backs. Pages that forked processes share count for each of them.</summary>
        public long ResidentBytes() => SumBytes("status", "RssAnon:", "RssShmem:", "VmSwap:");

        /// <summary>Divides shared pages among their users, which takes much longer.</summary>
        public long ProportionalBytes()
            => SumBytes("smaps_rollup", "Pss_Anon:", "Pss_Shmem:", "SwapPss:") is > 0 and var bytes
                ? bytes : ResidentBytes();

        /// <summary>The part of <see cref="ProportionalBytes"/> that may be mapped from a tmpfs.</summary>
        public long SharedBytes() => SumBytes("smaps_rollup", "Pss_Shmem:");

        /// <summary>The files that still take space only because they are open.</summary>
        public IEnumerable<(long Inode, long Bytes)> DeletedFiles(Func<string, bool> isIgnored) =>
            from path in Try(() => Directory.GetFileSystemEntries($"/proc/{Id}/fd"), [])
            let target = Try(() => new FileInfo(path).LinkTarget, null)
            where target is not null && target.EndsWith(" (deleted)", StringComparison.Ordinal) && !isIgnored(target)
            select Inodes.Allocation(path);

        long SumBytes(string file, params string[] names) => Text($"/proc/{Id}/{file}").Split('\n')
            .Where(line => names.Any(name => line.StartsWith(name, StringComparison.Ordinal)))
            .Sum(line => long.Parse(line.Split(' ', '\t')[^2], CultureInfo.InvariantCulture) << 10);
    }
}
