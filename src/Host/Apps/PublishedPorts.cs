using System.Net;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Tunnels;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Apps;

/// <summary>Listens on the TCP ports of the live apps. It keeps trying a port that is taken, so of several nodes on one
/// machine, another takes over when the listening one stops. Thread-safe.</summary>
sealed class PublishedPorts(
    AppTcpSettings settings, AppDirectory directory, TcpConnections connections, TimeProvider time,
    Action<string> warn) : IAsyncDisposable
{
    public static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    static readonly Lazy<string> Machine = new(IdentifyMachine);

    readonly Lock _gate = new();
    readonly BackgroundWork _work = new();
    readonly Dictionary<Listing, BackgroundWork> _open = [];
    Func<AppTunnels>? _tunnels;

    /// <summary>Call it once the node's own ports are open, so that no app can displace one.</summary>
    public void Start(Func<AppTunnels> tunnels)
    {
        _tunnels = tunnels;
        directory.Changed += Update;
        foreach (var app in directory.All())
            Update(app.Name);
    }

    /// <summary>Checks the ports that no app has yet. The registry finds conflicts between apps.</summary>
    /// <exception cref="Refusal">This node could not listen on one.</exception>
    public void RequireUsable(AppManifest manifest)
    {
        var claimed = directory.All().SelectMany(static app => NumbersOf(app.Manifest));
        foreach (var port in NumbersOf(manifest).Except(claimed))
        {
            using var probe = TryListen(port, out var problem);
            if (probe is null)
                throw new Refusal(AppCalls.Conflict, $"this node cannot publish tcp.{port}: {problem}");
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _work.Stop();
            foreach (var port in _open.Values)
                port.Stop();
        }
        return _work.DisposeAsync();
    }

    static IEnumerable<int> NumbersOf(AppManifest manifest) => manifest.Process?.Tcp?.Select(one => one.Port) ?? [];

    /// <summary>Cloned machines may have one name, and containers share a kernel but not their ports.</summary>
    static string IdentifyMachine()
    {
        const string BootId = "/proc/sys/kernel/random/boot_id";
        return !File.Exists(BootId) ? Environment.MachineName
            : $"{File.ReadAllText(BootId).Trim()} {new FileInfo("/proc/self/ns/net").LinkTarget}";
    }

    void Update(string name)
    {
        lock (_gate)
        {
            List<Listing> wanted = !_work.IsStopped
                && directory.Find(name) is { IsDisabled: false, Manifest.Process.Tcp: { } ports } app
                ? [.. ports.Select(one => new Listing(name, app.Serial, one.Port))] : [];
            foreach (var gone in _open.Keys.Where(one => one.App == name).Except(wanted).ToList())
            {
                _open[gone].Stop();
                _open.Remove(gone);
            }
            foreach (var listing in wanted.Where(one => !_open.ContainsKey(one)))
            {
                var work = _open[listing] = new(_work) { OnFault = fault => warn($"port {listing.Port}: {fault}") };
                work.Run(() => ListenAsync(listing, work));
            }
        }
    }

    async Task ListenAsync(Listing listing, BackgroundWork work)
    {
        var isAllowed = settings.Allows(listing.Port);
        using var counter = connections.Add(new(listing.App, listing.Port)
        {
            Address = isAllowed ? $"{new IPEndPoint(settings.Address, listing.Port)}" : null,
            Machine = Machine.Value,
        });
        while (true)
        {
            using var listener = TryListen(listing.Port, out var problem);
            counter.SetProblem(problem);
            if (listener is not null)
                await listener.RunAsync(work, client => counter.ServeAsync(() => ServeAsync(client, listing, work)));
            await Task.Delay(isAllowed ? RetryPause : Timeout.InfiniteTimeSpan, time, work.Stopping);
        }
    }

    async Task ServeAsync(ITunnelEnd client, Listing listing, BackgroundWork work)
    {
        if (directory.Find(listing.App) is { Manifest.Process.Tcp: { } ports } app
            && ports.FirstOrDefault(one => one.Port == listing.Port) is { } published)
            await _tunnels!().ServeAsync(client, app, published.Target, work.Stopping);
    }

    TunnelListener? TryListen(int port, out string? problem)
    {
        if (settings.Allows(port))
            return TunnelListener.TryOpen(new(settings.Address, port), out problem);
        problem = $"quil.apps.tcp-ports is [{string.Join(", ", settings.Ports)}]; the operator must add {port}";
        return null;
    }

    readonly record struct Listing(string App, long Serial, int Port);
}
