using System.Diagnostics;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using QuilActors.Host.Setup;

namespace QuilActors.Bench.S3;

/// <summary>The nodes of <c>quil up</c> on free ports, with a temporary folder that goes when they go.</summary>
sealed class LocalNetwork : IDisposable
{
    // Below the ephemeral ports, which any outgoing connection could take.
    const int FirstPort = 13_000, PortsEach = 200;
    static readonly TimeSpan StartMax = TimeSpan.FromMinutes(6), StopMax = TimeSpan.FromSeconds(10);

    readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("quil-bench-");
    readonly Lock _ending = new();
    readonly PosixSignalRegistration[] _signals;
    readonly DevnetLayout _layout;
    readonly Process _up;

    public LocalNetwork(int nodes = 3, params string[] upOptions)
    {
        var taken = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(at => at.Port).ToList();
        _layout = Enumerable.Range(0, 100)
            .Select(i => new DevnetLayout(_home.FullName, nodes, FirstPort + i * PortsEach))
            .First(layout => !layout.Nodes.SelectMany(node => node.Ports).Any(taken.Contains));
        // Should this process be killed, the nodes end after an hour.
        _up = Quil(["up", "--nodes", $"{nodes}", "--base-port", $"{_layout.BasePort}", "--for", "1h", "-o", "jsonl",
            .. upOptions]);
        _signals = [.. ((PosixSignal[])[PosixSignal.SIGINT, PosixSignal.SIGTERM])
            .Select(signal => PosixSignalRegistration.Create(signal, _ => Dispose()))];
        var (haveMet, isDecided) = (false, new ManualResetEventSlim());
        // All nodes answer when the first line comes; they serve when each has met the others.
        _up.OutputDataReceived += (_, line) =>
        {
            haveMet |= line.Data is { } status
                && JsonNode.Parse(status)?["peers"] is JsonArray peers && peers.All(met => (int)met! >= nodes - 1);
            if (haveMet || line.Data is null)
                isDecided.Set();
        };
        _up.BeginOutputReadLine();
        if (!isDecided.Wait(StartMax) || !haveMet)
        {
            Dispose();
            throw new InvalidOperationException("the local network did not start");
        }
    }

    /// <summary>For files on the disk of the nodes.</summary>
    public string Folder => _home.FullName;

    public IReadOnlyList<NodeLayout> Nodes => _layout.Nodes;

    public NodeLayout FirstNode => Nodes[0];

    public AccessKey Key => AccessKey.Read(_layout.AccessKeyFile);

    /// <summary>The parent of the nodes' processes.</summary>
    public int ProcessId => _up.Id;

    /// <summary>A client of the first node, or of another server that gets the same requests.</summary>
    public S3Client Connect(string? server = null, string service = "s3")
        => new(new Uri(server ?? FirstNode.GatewayUrl), Key, service);

    /// <summary>Stops the nodes and keeps their data.</summary>
    public void Stop()
    {
        if (_up.HasExited)
            return;
        using (var stop = Quil("stop"))
            stop.WaitForExit();
        if (!_up.WaitForExit(StopMax))
            _up.Kill(entireProcessTree: true);
        _up.WaitForExit();
    }

    /// <summary>Stops the nodes and deletes the folder; also called when this process is told to end.</summary>
    public void Dispose()
    {
        lock (_ending)
        {
            if (!Directory.Exists(Folder))
                return;
            Stop();
            _home.Delete(recursive: true);
        }
    }

    /// <summary>Runs a command and returns the first JSON value that it prints.</summary>
    public JsonNode Ask(params string[] words) => AskIn(Folder, words);

    public static JsonNode AskIn(string home, params string[] words)
    {
        using var quil = Start(home, [.. words, "-o", "jsonl"]);
        return JsonNode.Parse(quil.StandardOutput.ReadLine()
            ?? throw new InvalidOperationException($"quil {string.Join(' ', words)} failed"))!;
    }

    public static void RunIn(string home, params string[] words)
    {
        using var quil = Start(home, [.. words, "--quiet"]);
        quil.WaitForExit();
        if (quil.ExitCode != 0)
            throw new InvalidOperationException($"quil {string.Join(' ', words)} failed");
    }

    public Process Quil(params string[] words) => Start(Folder, words);

    static Process Start(string home, string[] words) => Process.Start(new ProcessStartInfo(
        Environment.ProcessPath!, [Path.Combine(AppContext.BaseDirectory, "quil.dll"), .. words, "--home", home])
    { RedirectStandardOutput = true })!;
}
