using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using QuilActors.Host.Setup;

namespace QuilActors.Bench.Objects;

/// <summary>The process of one node, which is killed when this is disposed.</summary>
sealed class MeasuredNode : IDisposable
{
    const double Mebibyte = 1 << 20;

    static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(45), PollEvery = TimeSpan.FromSeconds(1);

    readonly HttpClient _admin = new(new SocketsHttpHandler { UseProxy = false });
    readonly Process _process;

    public MeasuredNode(NodeLayout node)
    {
        _admin.BaseAddress = new Uri(node.AdminUrl);
        _admin.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            "Bearer", File.ReadAllText(Path.Combine(node.Folder, "admin.token")).Trim());
        var quil = Path.Combine(AppContext.BaseDirectory, "quil.dll");
        _process = Process.Start(new ProcessStartInfo(
            Environment.ProcessPath!, [quil, "run", "--config", node.ConfigFile, "--exit-with-parent"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            // As under `quil up`.
            Environment = { ["MALLOC_ARENA_MAX"] = "2" },
        })!;
        _process.BeginOutputReadLine();
    }

    public double ResidentMebibytes => Current.WorkingSet64 / Mebibyte;

    public double PeakMebibytes => Current.PeakWorkingSet64 / Mebibyte;

    public TimeSpan Processor => Current.TotalProcessorTime;

    Process Current
    {
        get
        {
            _process.Refresh();
            return _process;
        }
    }

    /// <summary>Waits until the chain has committed the shards with this many bytes of blocks.</summary>
    public void AwaitCommitted(long bytes) => Await(() =>
    {
        var shards = JsonNode.Parse(Blocking.Get(_admin.GetStringAsync("/api/v1/shards")))!;
        return shards["items"]!.AsArray().Sum(shard => (long?)shard!["bytes"]) == bytes;
    });

    /// <summary>Polls a condition, which may throw while the node is starting.</summary>
    public void Await(Func<bool> isMet)
    {
        Exception? last = null;
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < WaitMax && !_process.HasExited; Thread.Sleep(PollEvery))
        {
            try
            {
                if (isMet())
                    return;
            }
            catch (Exception e) when (e is HttpRequestException or InvalidOperationException)
            {
                last = e;
            }
        }
        throw new InvalidOperationException("the benchmark is void: the node did not become ready", last);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _admin.Dispose();
    }
}
