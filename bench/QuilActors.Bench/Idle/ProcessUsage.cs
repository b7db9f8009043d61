using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using System.Text.RegularExpressions;

namespace QuilActors.Bench.Idle;

/// <summary>The kernel's counters for one process.</summary>
/// <param name="SentBytes">On its open TCP connections, with the headers of all segments.</param>
/// <param name="ReadBytes">Including reads that the page cache served.</param>
sealed record ProcessUsage(long SentBytes, long WrittenBytes, long ReadBytes, TimeSpan Processor, long ResidentBytes)
{
    /// <summary>Ethernet, IPv4, and TCP with timestamps.</summary>
    const int HeaderBytes = 14 + 20 + 32;

    public static ProcessUsage Of(int id)
    {
        using var process = Process.GetProcessById(id);
        var io = File.ReadAllText($"/proc/{id}/io");
        var sent = LinesOf("ss", "-tinpHO").Where(line => line.Contains($"pid={id},", StringComparison.Ordinal))
            .Sum(line => Counter(line, "bytes_sent") + HeaderBytes * Counter(line, "segs_out"));
        return sent == 0 ? throw new InvalidOperationException($"ss reports no traffic for process {id}") : new(
            sent, Counter(io, "write_bytes"), Counter(io, "rchar"), process.TotalProcessorTime, process.WorkingSet64);
    }

    /// <summary>Resident memory without mapped files, which processes share and the kernel can evict. The runtime's
    /// compiled code counts as shared memory.</summary>
    public static long PrivateBytesOf(int id)
    {
        var status = File.ReadAllText($"/proc/{id}/status");
        return (Counter(status, "RssAnon") + Counter(status, "RssShmem")) << 10;
    }

    public static int[] ChildrenOf(int id)
        => [.. LinesOf("pgrep", $"-P {id}").Select(line => int.Parse(line, CultureInfo.InvariantCulture))];

    /// <summary>Includes the traffic of all other programs on this machine.</summary>
    public static long LoopbackBytes() => NetworkInterface.GetAllNetworkInterfaces()
        .First(one => one.NetworkInterfaceType == NetworkInterfaceType.Loopback).GetIPStatistics().BytesSent;

    static long Counter(string text, string name)
        => Regex.Match(text, $@"\b{name}:\s*(\d+)") is { Success: true } found
            ? long.Parse(found.Groups[1].Value, CultureInfo.InvariantCulture) : 0;

    static string[] LinesOf(string program, string arguments)
    {
        using var tool = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        return tool.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
