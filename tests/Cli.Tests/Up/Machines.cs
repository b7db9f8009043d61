using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

/// <summary>Emulates machines on one switch with network namespaces and a bridge. The bridge has its own namespace, so
/// the host's network is unchanged. Disposing deletes them.</summary>
sealed class Machines : IDisposable
{
    const string Prefix = "quil-test";
    const string Table = "inet quil";

    static readonly Lazy<string?> Missing = new(FindMissing), MissingFilter = new(FindMissingFilter);

    static int _lastNumber;

    readonly string _switch;
    readonly string[] _names;

    public Machines(int count)
    {
        var own = $"{Prefix}-{Environment.ProcessId}-{Interlocked.Increment(ref _lastNumber)}";
        _switch = $"{own}-0";
        _names = [.. Enumerable.Range(1, count).Select(i => $"{own}-{i}")];
        Hosts = [.. Enumerable.Range(1, count).Select(i => new IPAddress([10, 213, 0, (byte)i]))];
        try
        {
            Build();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The skip reason, or null if namespaces can be created.</summary>
    public static string? SkipReason => Missing.Value;

    /// <summary>The skip reason, or null if packets can also be dropped.</summary>
    public static string? FaultsSkipReason => SkipReason ?? MissingFilter.Value;

    public IReadOnlyList<IPAddress> Hosts { get; }

    /// <summary>The command that runs a program on a machine.</summary>
    public IReadOnlyList<string> On(int machine) => ["ip", "netns", "exec", _names[machine]];

    /// <summary>Every machine drops this percentage of incoming packets.</summary>
    public void Lose(int percent)
    {
        foreach (var name in _names)
            Drop(name, $"numgen random mod 100 < {percent.ToString(CultureInfo.InvariantCulture)}");
    }

    /// <summary>Drops a machine's outgoing packets; it still receives.</summary>
    public void Silence(int machine)
    {
        foreach (var name in _names.Where((_, i) => i != machine))
            Drop(name, $"ip saddr {Hosts[machine]}");
    }

    /// <summary>Partitions the two groups from each other.</summary>
    public void Cut(IReadOnlyList<int> some, IReadOnlyList<int> others)
    {
        foreach (var (side, far) in ((IReadOnlyList<int>, IReadOnlyList<int>)[])[(some, others), (others, some)])
        {
            foreach (var machine in side)
                Drop(_names[machine], $"ip saddr {{ {string.Join(", ", far.Select(one => Hosts[one]))} }}");
        }
    }

    public void Heal()
    {
        foreach (var name in _names)
            Run("ip", "netns", "exec", name, "nft", "flush ruleset");
    }

    public void Dispose()
    {
        foreach (var name in _names.Append(_switch))
            TryRun("ip", "netns", "del", name);
    }

    void Build()
    {
        Run("ip", "netns", "add", _switch);
        Run("ip", "-n", _switch, "link", "add", "bridge0", "type", "bridge");
        Run("ip", "-n", _switch, "link", "set", "bridge0", "up");
        for (var i = 0; i < _names.Length; i++)
        {
            var (name, port) = (_names[i], $"port{i}");
            Run("ip", "netns", "add", name);
            Run("ip", "-n", _switch, "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", name);
            Run("ip", "-n", _switch, "link", "set", port, "master", "bridge0", "up");
            Run("ip", "-n", name, "addr", "add", $"{Hosts[i]}/24", "dev", "eth0");
            Run("ip", "-n", name, "link", "set", "eth0", "up");
            Run("ip", "-n", name, "link", "set", "lo", "up");
        }
    }

    static void Drop(string name, string what) => Run("ip", "netns", "exec", name, "nft",
        $"add table {Table}; add chain {Table} in {{ type filter hook input priority 0; }}; "
        + $"add rule {Table} in iifname eth0 {what} drop");

    static string? FindMissing()
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
            return "creating network namespaces needs root on Linux";
        return Try(name => null);
    }

    static string? FindMissingFilter()
        => TryRun("nft", "--version") is not null
            ? "nft is not installed; install the package nftables"
            : Try(name => TryRun("ip", "netns", "exec", name, "nft", $"add table {Table}"));

    /// <summary>Runs a probe in a temporary namespace.</summary>
    static string? Try(Func<string, string?> run)
    {
        var name = $"{Prefix}-{Environment.ProcessId.ToString(CultureInfo.InvariantCulture)}-try";
        try
        {
            return TryRun("ip", "netns", "add", name) ?? run(name);
        }
        finally
        {
            TryRun("ip", "netns", "del", name);
        }
    }

    static void Run(params string[] command)
    {
        if (TryRun(command) is { } fault)
            throw new InvalidOperationException($"{string.Join(' ', command)}: {fault}");
    }

    /// <summary>Returns the error, or null on success.</summary>
    static string? TryRun(params string[] command)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            process.StandardOutput.ReadToEnd();
            var error = process.StandardError.ReadToEnd().Trim();
            process.WaitForExit();
            return process.ExitCode == 0 ? null : error.Length > 0 ? error : $"exit code {process.ExitCode}";
        }
        catch (Win32Exception e)
        {
            return e.Message;
        }
    }
}

/// <summary>A soak test that needs network namespaces and packet filters.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class MachinesTheoryAttribute : TheoryAttribute
{
    public MachinesTheoryAttribute() => Skip = SoakFactAttribute.SkipReason ?? Machines.FaultsSkipReason;
}

/// <summary>A test that needs network namespaces.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class MachinesFactAttribute : FactAttribute
{
    public MachinesFactAttribute() => Skip = Machines.SkipReason;
}

/// <summary>A soak test that needs network namespaces.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class MachinesSoakFactAttribute : FactAttribute
{
    public MachinesSoakFactAttribute() => Skip = SoakFactAttribute.SkipReason ?? Machines.SkipReason;
}

/// <summary>A long test that runs only in <c>./quil test --soak</c>.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class SoakFactAttribute : FactAttribute
{
    public SoakFactAttribute() => Skip = SkipReason;

    /// <param name="probe">A shell command that must succeed too.</param>
    public SoakFactAttribute(string probe) => Skip = SkipReason ?? Os.ClientFactAttribute.SkipReason(probe);

    public static string? SkipReason => Tier.IsSoak
        ? null
        : "takes minutes of real time; ./quil test --soak runs it";
}
