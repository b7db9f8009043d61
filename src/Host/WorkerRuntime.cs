using System.Runtime.Versioning;
using QuilActors.Actors;
using QuilActors.Host.Apps;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Sandbox;

namespace QuilActors.Host;

/// <summary>The sandbox and the runner of a holder that sells cores. Both start with its first task.</summary>
sealed class WorkerRuntime : IAsyncDisposable
{
    /// <summary>Within the data folder. It holds only compiled code and temporary files.</summary>
    const string Folder = "worker";

    readonly ProcessSandbox _sandbox;
    readonly RunnerClient _runner;
    readonly ComputeOffer _offer;

    [SupportedOSPlatform("linux")]
    WorkerRuntime(NodeSettings node, Action<string> warn)
    {
        var folder = Path.Combine(node.Node.Data, Folder);
        _sandbox = new ProcessSandbox(new SandboxSettings(Path.Combine(folder, "sandbox"))
        {
            Cgroup = node.Apps.Processes?.Cgroup,
            PrivateFolders = NodeSandbox.PrivateFolders(node),
        });
        _runner = RunnerClient.Isolated(_sandbox, Path.Combine(folder, "code"), node.Holder.Cores, warn);
        _offer = new((ushort)node.Holder.Cores, _runner.Tasks.Engine, node.Holder.FuelPrice);
    }

    /// <summary>Starts and stops a runner, since only a trial tells whether this machine can isolate one.</summary>
    /// <returns>Neither of the two if the operator has set no cores.</returns>
    public static async Task<(WorkerRuntime? Host, string? Problem)> TryCreateAsync(
        NodeSettings node, Action<string> warn, CancellationToken stop)
    {
        if (node.Holder.Cores == 0)
            return default;
        if (!OperatingSystem.IsLinux())
            return (null, "no cores are offered, because the sandbox needs Linux; set quil.holder.cores = 0");
        await using var trial = new WorkerRuntime(node, warn: static _ => { });
        return await trial._runner.TryStartAsync().WaitAsync(stop) is not { } cause
            ? (new WorkerRuntime(node, warn), null)
            : (null, $"no cores are offered: {cause}; tasks need bubblewrap and user namespaces, as process apps do; "
                + "restart the holder when it has them, or set quil.holder.cores = 0");
    }

    public HolderSale AddTo(HolderSale sale) => sale with { Compute = () => _offer, Runner = _runner.Tasks };

    public async ValueTask DisposeAsync()
    {
        await _runner.DisposeAsync();
        if (OperatingSystem.IsLinux())
            await _sandbox.DisposeAsync();
    }
}
